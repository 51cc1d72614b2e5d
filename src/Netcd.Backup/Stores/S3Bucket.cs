namespace Netcd.Backup.Stores;

/// <summary>The address of a bucket, and the headers that new objects in it need.</summary>
/// <param name="Url">The URL of the bucket, without a trailing slash.</param>
/// <param name="UploadHeaders">The headers that request server-side encryption.</param>
internal sealed record S3Bucket(string Url, (string Name, string Value)[] UploadHeaders)
{
    private const string Style = "NETCD_S3_ADDRESSING_STYLE";
    private const string Encryption = "NETCD_S3_SSE";
    private const string EncryptionKey = "NETCD_S3_SSE_KMS_KEY_ID";
    private const string EncryptionHeader = "x-amz-server-side-encryption";

    /// <summary>Describes a bucket.</summary>
    /// <exception cref="IOException">A setting is invalid.</exception>
    public static S3Bucket Of(string name, AwsSettings settings) => new(UrlOf(name, settings), HeadersOf(settings));

    private static string UrlOf(string name, AwsSettings settings)
    {
        var endpoints = new AwsEndpoints(settings);
        string? custom = endpoints.Custom("S3");
        Uri server = AwsHttp.Url(custom ?? endpoints.AmazonS3(), "AWS_ENDPOINT_URL");
        bool isVirtual = settings.Get(Style, "s3.addressing_style")?.ToLowerInvariant() switch
        {
            // Amazon's certificates do not cover the host names of buckets with dots.
            null or "auto" => custom is null && !name.Contains('.'),
            "virtual" => true,
            "path" => false,
            var other => throw new IOException($"{Style} is \"{other}\": write auto, path or virtual"),
        };
        string path = server.AbsolutePath.TrimEnd('/');
        return !isVirtual ? $"{server.Scheme}://{server.Authority}{path}/{name}"
            : server.HostNameType == UriHostNameType.Dns ? $"{server.Scheme}://{name}.{server.Authority}{path}"
            : throw new IOException($"the virtual style needs a host name in AWS_ENDPOINT_URL, not {server.Host}");
    }

    private static (string, string)[] HeadersOf(AwsSettings settings)
    {
        string? key = settings.Variable(EncryptionKey);
        return (settings.Variable(Encryption) ?? (key is null ? null : "aws:kms"), key) switch
        {
            (null, _) => [],
            ("AES256" or "aws:kms" or "aws:kms:dsse", null) and var (kind, _) => [(EncryptionHeader, kind!)],
            ("aws:kms" or "aws:kms:dsse", _) and var (kind, _) =>
                [(EncryptionHeader, kind!), (EncryptionHeader + "-aws-kms-key-id", key!)],
            _ => throw new IOException(
                $"{Encryption} must be AES256, aws:kms or aws:kms:dsse, and only the last two take {EncryptionKey}"),
        };
    }
}
