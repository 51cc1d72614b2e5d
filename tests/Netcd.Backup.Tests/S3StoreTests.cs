using System.Security.Cryptography;
using Netcd.Backup.Stores;
using Netcd.Storage.Disk.Memory;
using static Netcd.Backup.Tests.ScriptedServer;

namespace Netcd.Backup.Tests;

/// <summary>The S3 client against a server on loopback that sends scripted responses.</summary>
public sealed class S3StoreTests : IDisposable
{
    private readonly ScriptedServer _server = new();
    private readonly InstantClock _clock = new();
    private readonly IBackupStore _store;

    public S3StoreTests()
    {
        Dictionary<string, string> variables = new()
        {
            ["AWS_ENDPOINT_URL"] = _server.Url,
            ["AWS_ACCESS_KEY_ID"] = "id",
            ["AWS_SECRET_ACCESS_KEY"] = "secret",
        };
        _store = BackupLocation.Open("s3://bucket", variables.GetValueOrDefault, new MemoryDisk(), _clock);
    }

    public void Dispose() => _server.Dispose();

    [Theory]
    [InlineData(503, "SlowDown")]
    [InlineData(429, "")]
    [InlineData(400, "RequestTimeout")]
    public void A_transient_error_is_retried_with_growing_pauses(int status, string code)
    {
        _server.Script([.. Enumerable.Repeat(Error(status, code), 5), (206, "x")]);
        Assert.Equal(1, _store.Read("t/f", 0, new byte[1]));
        Assert.Equal(_clock.Pauses.Order(), _clock.Pauses);
        Assert.InRange(_clock.Pauses.Sum(static pause => pause.TotalSeconds), 1.9, 3.9);
    }

    [Fact]
    public void A_permanent_error_is_not_retried_and_shows_the_reason()
    {
        _server.Script(Error(403, "AccessDenied"));
        Assert.Contains("the reason", Assert.Throws<IOException>(() => _store.List("")).Message);
        Assert.Single(_server.Requests);
    }

    [Fact]
    public void An_upload_has_a_signed_checksum()
    {
        _server.Script((200, ""));
        _store.Write("t/f", ["content"u8.ToArray()]);
        string checksum = Convert.ToBase64String(MD5.HashData("content"u8));
        Assert.Contains($"Content-MD5: {checksum}", Assert.Single(_server.Requests));
        Assert.Contains("SignedHeaders=content-md5;host;", Assert.Single(_server.Requests));
    }

    [Fact]
    public void An_error_inside_a_200_repeats_only_the_completion()
    {
        _server.Script(
            (200, "<UploadId>u</UploadId>"), (200, ""), Error(200, "InternalError"), (200, "<ETag>1</ETag>"));
        _store.Write("t/f", [new byte[16 << 20]]);
        Assert.Equal(["POST", "PUT", "POST", "POST"], _server.Requests.Select(static request => request.Split(' ')[0]));
    }

    [Fact]
    public void Deleting_a_file_that_is_gone_succeeds()
    {
        _server.Script(Error(404, "NoSuchKey"));
        _store.Delete("t/f");

        Assert.StartsWith("DELETE /bucket/t/f ", Assert.Single(_server.Requests));
    }
}
