namespace Netcd.Backup.Stores;

/// <summary>How a bucket is addressed, and how new objects in it are encrypted.</summary>
/// <param name="Name">The name of the bucket.</param>
/// <param name="Endpoint">The server.</param>
/// <param name="UsesPathStyle">Whether the name goes into the path even if it could be a part of the host name.</param>
/// <param name="IsAccelerated">Whether requests use Amazon's transfer acceleration.</param>
/// <param name="Encryption">The kind of server-side encryption, or null for the bucket's default.</param>
/// <param name="KmsKey">The KMS key, or null.</param>
internal sealed record S3Bucket(
    string Name, AwsEndpoint Endpoint, bool UsesPathStyle, bool IsAccelerated, string? Encryption, string? KmsKey)
{
    private const string StyleVariable = "NETCD_S3_ADDRESSING_STYLE";
    private const string EncryptionVariable = "NETCD_S3_SSE";
    private const string KeyVariable = "NETCD_S3_SSE_KMS_KEY_ID";

    /// <summary>Describes a bucket.</summary>
    /// <exception cref="IOException">A setting is invalid.</exception>
    public static S3Bucket Of(string name, AwsSettings settings)
    {
        AwsEndpoint endpoint = AwsEndpoint.Of("S3", settings);
        bool usesPathStyle = settings.Get(StyleVariable, "s3.addressing_style")?.ToLowerInvariant() switch
        {
            null or "auto" => endpoint.Url is not null,
            "virtual" => false,
            "path" => true,
            var other => throw new IOException($"{StyleVariable} is \"{other}\": write auto, path or virtual"),
        };
        bool isAccelerated = endpoint.Url is null && settings.IsOn(null, "s3.use_accelerate_endpoint");
        string? key = settings.Variable(KeyVariable);
        string? encryption = settings.Variable(EncryptionVariable) ?? (key is null ? null : "aws:kms");
        return (encryption, key) is (null or "AES256", null) or ("aws:kms" or "aws:kms:dsse", _)
            ? new(name, endpoint, usesPathStyle, isAccelerated, encryption, key)
            : throw new IOException(
                $"{EncryptionVariable} must be AES256, aws:kms or aws:kms:dsse, and only the last two take "
                + KeyVariable);
    }
}
