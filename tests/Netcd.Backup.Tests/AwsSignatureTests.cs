using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Netcd.Backup.Tests;

/// <summary>Checks the mock against requests that were recorded from aws-cli 1.45.11, without its User-Agent.</summary>
public sealed class AwsSignatureTests
{
    private static readonly string[] Recorded = File
        .ReadAllText(Path.Join(AppContext.BaseDirectory, "testdata", "aws-cli-requests.txt"))
        .ReplaceLineEndings("\n").TrimEnd('\n').Split("\n---\n");

    [Fact]
    public async Task Mock_accepts_the_requests_of_the_AWS_CLI()
    {
        Assert.Equal(4, Recorded.Length);
        foreach (string request in Recorded)
        {
            Assert.EndsWith("accepted", await SendAsync(request));
        }
    }

    [Theory]
    [InlineData("=content-md5;", "=", "AccessDenied")]
    [InlineData("Expect:", "x-amz-acl:", "AccessDenied")]
    [InlineData("Authorization:", "Other:", "AccessDenied")]
    [InlineData("\n\ncontent", "\n\nCONTENT", "XAmzContentSHA256Mismatch")]
    [InlineData("MD5: m", "MD5: n", "BadDigest")]
    [InlineData("/f HTTP", "/g HTTP", "SignatureDoesNotMatch")]
    [InlineData("AES256", "aws:kms", "SignatureDoesNotMatch")]
    public async Task Mock_refuses_an_altered_upload(string original, string replacement, string code) =>
        Assert.Contains($"<Code>{code}</Code>", await SendAsync(Recorded[0].Replace(original, replacement)));

    private static async Task<string> SendAsync(string request)
    {
        using var server = new ScriptedServer { ChecksSignatures = true };
        server.Script((200, "accepted"));
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, new Uri(server.Url).Port);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request.ReplaceLineEndings("\r\n")));
        using var response = new StreamReader(client.GetStream());
        return await response.ReadToEndAsync();
    }
}
