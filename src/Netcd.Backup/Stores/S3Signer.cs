using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Backup.Stores;

/// <summary>Signs requests to S3 with AWS Signature Version 4. Thread-safe.</summary>
internal sealed class S3Signer(string region, TimeProvider clock)
{
    private const string Algorithm = "AWS4-HMAC-SHA256";

    /// <summary>Adds the headers. Path and query must be canonical already: escaped, and parameters sorted by name.</summary>
    public void Sign(
        HttpRequestMessage request, ReadOnlySpan<byte> body, AwsCredentials keys, (string, string)[] extraHeaders)
    {
        Uri url = request.RequestUri!;
        string time = clock.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        string bodyHash = Hash(body);
        List<(string Name, string Value)> headers = [("host", url.Authority), ("x-amz-content-sha256", bodyHash), ("x-amz-date", time)];
        if (keys.SessionToken is { Length: > 0 } sessionToken)
        {
            headers.Add(("x-amz-security-token", sessionToken));
        }

        if (request.Content?.Headers.ContentMD5 is { } checksum)
        {
            // Amazon refuses a request in which this header is not signed.
            headers.Add(("content-md5", Convert.ToBase64String(checksum)));
        }

        headers.AddRange(extraHeaders);
        headers.Sort(static (a, b) => string.CompareOrdinal(a.Name, b.Name));
        string names = string.Join(';', headers.Select(static header => header.Name));
        string lines = string.Concat(headers.Select(static header => $"{header.Name}:{header.Value}\n"));
        string canonical = string.Join('\n', request.Method.Method, url.AbsolutePath, url.Query.TrimStart('?'), lines, names, bodyHash);
        string scope = $"{time[..8]}/{region}/s3/aws4_request";
        byte[] key = scope.Split('/').Aggregate(Encoding.UTF8.GetBytes("AWS4" + keys.Secret), Hmac);
        byte[] signature = Hmac(key, string.Join('\n', Algorithm, time, scope, Hash(Encoding.UTF8.GetBytes(canonical))));
        headers.Add(("authorization", $"{Algorithm} Credential={keys.KeyId}/{scope}, SignedHeaders={names}, Signature={Convert.ToHexStringLower(signature)}"));
        headers.RemoveAll(static header => header.Name == "content-md5");
        headers.ForEach(header => request.Headers.TryAddWithoutValidation(header.Name, header.Value));
    }

    private static string Hash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private static byte[] Hmac(byte[] key, string text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text));
}
