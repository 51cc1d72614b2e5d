using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Netcd.Backup.Tests;

/// <summary>Verifies requests by the rules of AWS Signature Version 4, as the S3 API reference states them.</summary>
internal static partial class AwsSignature
{
    /// <summary>The secret of every access key that the tests use.</summary>
    public const string Secret = "s";

    /// <summary>Returns the error code with which Amazon would refuse a request, or null.</summary>
    /// <param name="head">The request line and the headers, one on each line.</param>
    /// <param name="body">The content.</param>
    public static string? Refusal(string head, byte[] body)
    {
        string[] lines = head.ReplaceLineEndings("\n").TrimEnd().Split('\n');
        Dictionary<string, string> headers = lines.Skip(1).Select(static line => line.Split(':', 2))
            .ToDictionary(static pair => pair[0].ToLowerInvariant(), static pair => pair[1].Trim());
        Match claim = Authorization().Match(headers.GetValueOrDefault("authorization", ""));
        string[] signed = claim.Groups["names"].Value.Split(';');
        if (!claim.Success || headers.Keys.Except(signed).Any(MustBeSigned))
        {
            return "AccessDenied";
        }

        string scope = claim.Groups["scope"].Value;
        string bodyHash = Hash(body);
        if (scope.Contains("/s3/") && headers.GetValueOrDefault("x-amz-content-sha256") != bodyHash)
        {
            return "XAmzContentSHA256Mismatch";
        }

        if (headers.TryGetValue("content-md5", out string? digest)
            && digest != Convert.ToBase64String(MD5.HashData(body)))
        {
            return "BadDigest";
        }

        string[] start = lines[0].Split(' ');
        string[] target = (start[1] + "?").Split('?');
        IEnumerable<string> query = target[1].Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(static pair => (pair + "=").Split('='))
            .OrderBy(static pair => Encode(pair[0]), StringComparer.Ordinal)
            .Select(static pair => $"{Encode(pair[0])}={Encode(pair[1])}");
        string canonical = string.Join(
            '\n', start[0], string.Join('/', target[0].Split('/').Select(Encode)), string.Join('&', query),
            string.Concat(signed.Select(name => $"{name}:{headers.GetValueOrDefault(name)}\n")),
            string.Join(';', signed), bodyHash);
        string text = $"AWS4-HMAC-SHA256\n{headers["x-amz-date"]}\n{scope}\n{Hash(Encoding.UTF8.GetBytes(canonical))}";
        byte[] signature = scope.Split('/').Append(text).Aggregate(
            Encoding.UTF8.GetBytes("AWS4" + Secret),
            static (key, word) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(word)));
        return Convert.ToHexStringLower(signature) == claim.Groups["signature"].Value ? null : "SignatureDoesNotMatch";
    }

    private static bool MustBeSigned(string name) =>
        name is "host" or "content-md5" || name.StartsWith("x-amz-", StringComparison.Ordinal);

    private static string Encode(string text) => Uri.EscapeDataString(Uri.UnescapeDataString(text));

    private static string Hash(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    [GeneratedRegex(@"Credential=[^/]+/(?<scope>[^,]+), ?SignedHeaders=(?<names>[^,]+), ?Signature=(?<signature>\w+)")]
    private static partial Regex Authorization();
}
