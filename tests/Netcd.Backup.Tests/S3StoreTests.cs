using System.Security.Cryptography;
using System.Text;
using Netcd.Backup.Stores;
using Netcd.Storage.Disk.Memory;
using Netcd.TestSupport;
using static Netcd.Backup.Tests.ScriptedServer;

namespace Netcd.Backup.Tests;

/// <summary>The S3 client against a server on loopback that sends scripted responses.</summary>
public sealed class S3StoreTests : SdkTest, IDisposable
{
    private readonly ScriptedServer _server = new() { ChecksSignatures = true };
    private readonly InstantClock _clock = new();
    private readonly IBackupStore _store;

    public S3StoreTests()
    {
        Dictionary<string, string> variables = new()
        {
            ["AWS_ENDPOINT_URL"] = _server.Url,
            ["AWS_ACCESS_KEY_ID"] = "id",
            ["AWS_SECRET_ACCESS_KEY"] = AwsSignature.Secret,
        };
        _store = BackupLocation.Open("s3://bucket", variables.GetValueOrDefault, new MemoryDisk(), _clock);
    }

    private IEnumerable<string> Methods => _server.Requests.Select(static request => request.Split(' ')[0]);

    public void Dispose() => _server.Dispose();

    [ExtendedTheory]
    [InlineData(503, "SlowDown")]
    [InlineData(429, "")]
    [InlineData(400, "RequestTimeout")]
    [InlineData(408, "")]
    [InlineData(520, "")]
    [InlineData(409, "OperationAborted")]
    public void A_transient_error_is_retried_with_growing_pauses(int status, string code)
    {
        _server.Script([.. Enumerable.Repeat(Error(status, code), 5), (206, "x")]);
        Assert.Equal(1, _store.Read("t/f", 0, new byte[1]));
        Assert.Equal(_clock.Pauses.Order(), _clock.Pauses);
        Assert.InRange(_clock.Pauses.Sum(static pause => pause.TotalSeconds), 1.9, 3.9);
    }

    [ExtendedFact]
    public void A_permanent_error_is_not_retried_and_shows_the_reason()
    {
        _server.Script(Error(403, "AccessDenied"));
        Assert.Contains("the reason", Assert.Throws<IOException>(() => _store.List("")).Message);
        Assert.Single(_server.Requests);
    }

    [ExtendedTheory]
    [InlineData(403, "InvalidObjectState", nameof(FailureCause.Archived))]
    [InlineData(403, "QuotaExceeded", nameof(FailureCause.Space))]
    [InlineData(403, "AccessDenied", nameof(FailureCause.Denied))]
    [InlineData(403, "InvalidAccessKeyId", nameof(FailureCause.Credentials))]
    [InlineData(400, "InvalidRequest", nameof(FailureCause.Unknown))]
    public void The_code_of_an_error_decides_its_cause(int status, string code, string cause)
    {
        _server.Script(Error(status, code));
        Assert.Equal(cause, Assert.Throws<IOException>(() => _store.Read("t/f", 0, new byte[1])).Cause().ToString());
    }

    [ExtendedFact]
    public void An_upload_has_a_signed_checksum()
    {
        _server.Script((200, ""));
        _store.Write("t/f", ["content"u8.ToArray()]);
        string checksum = Convert.ToBase64String(MD5.HashData("content"u8));
        Assert.Contains($"Content-MD5: {checksum}", Assert.Single(_server.Requests));
        Assert.DoesNotMatch("(?i)x-amz-(checksum|trailer)|chunked|expect:", Assert.Single(_server.Requests));
    }

    [ExtendedFact]
    public void An_error_inside_a_200_repeats_only_the_completion()
    {
        _server.Script(UploadCreated, (200, ""), Error(200, "InternalError"), UploadCompleted);
        _store.Write("t/f", [new byte[16 << 20]]);
        Assert.Equal(["POST", "PUT", "POST", "POST"], Methods);
    }

    [ExtendedFact]
    public void A_failed_part_is_sent_again_and_a_failed_upload_is_aborted()
    {
        _server.Script(UploadCreated, Error(400, "BadDigest"), (200, ""), (200, "<html></html>"), (204, ""));

        Assert.Throws<IOException>(() => _store.Write("a b+c=ü/f", [new byte[16 << 20]]));

        Assert.Equal(["POST", "PUT", "PUT", "POST", "DELETE"], Methods);
        Assert.Contains("Content-MD5: ", _server.Requests.ElementAt(2));
        Assert.All(_server.Requests.Skip(1), static request => Assert.Contains("uploadId=u%2B%2F%3D", request));
    }

    [ExtendedFact]
    public void A_list_continues_with_the_token_of_the_server()
    {
        const string More = "<IsTruncated>true</IsTruncated><NextContinuationToken>n+/=</NextContinuationToken>";
        _server.Script(
            (200, $"<List>{More}<Contents><Key>t/b&amp;</Key></Contents></List>"),
            (200, "<List><Contents><Key>t/c</Key></Contents></List>"));

        Assert.Equal(["b&", "c"], _store.ListAfter("t", "a +"));

        Assert.Contains("start-after=t%2Fa%20%2B", _server.Requests.First());
        Assert.Contains("continuation-token=n%2B%2F%3D", _server.Requests.Last());
        Assert.DoesNotContain("start-after", _server.Requests.Last());
    }

    [ExtendedTheory]
    [InlineData("", 1)]
    [InlineData("same", 2)]
    public void A_list_that_makes_no_progress_fails(string token, int requests)
    {
        string more = $"<IsTruncated>true</IsTruncated><NextContinuationToken>{token}</NextContinuationToken>";
        _server.Respond = _ => Task.FromResult((200, $"<List>{more}</List>"));

        Assert.Contains("continuation token", Assert.Throws<IOException>(() => _store.List("")).Message);
        Assert.Equal(requests, _server.Requests.Count());
    }

    [ExtendedFact]
    public void A_request_is_tried_seven_times_with_the_pause_that_the_server_asks_for()
    {
        _server.Headers = "Retry-After: 9\r\nContent-Type: text/plain\r\n";
        _server.Respond = static _ => Task.FromResult(Error(503, "SlowDown"));

        Assert.Contains("SlowDown (HTTP 503)", Assert.Throws<IOException>(() => _store.List("")).Message);

        Assert.Equal(Enumerable.Repeat(TimeSpan.FromSeconds(9), 6), _clock.Pauses);
    }

    [ExtendedTheory]
    [InlineData(200, "<html><body>Welcome</body></html>")]
    [InlineData(200, "Welcome")]
    [InlineData(200, "")]
    [InlineData(404, "Not found")]
    [InlineData(307, "")]
    public void Another_kind_of_server_is_not_taken_for_an_empty_bucket(int status, string body)
    {
        using var elsewhere = new ScriptedServer();
        _server.Headers = $"Location: {elsewhere.Url}\r\n";
        _server.Respond = _ => Task.FromResult((status, body));

        Assert.Contains("check AWS_ENDPOINT_URL", Assert.Throws<IOException>(() => _store.List("")).Message);
        Assert.Empty(elsewhere.Requests);
    }

    [ExtendedFact]
    public void A_read_notices_the_end_of_the_file_and_an_ignored_range()
    {
        _server.Script((416, ""), (200, "whole"));

        Assert.Equal(0, _store.Read("t/f", 5, new byte[1]));
        Assert.Contains("Range", Assert.Throws<IOException>(() => _store.Read("t/f", 1, new byte[1])).Message);
    }

    [ExtendedFact]
    public void Files_are_fetched_concurrently_and_a_failure_waits_for_its_turn()
    {
        var allArrived = new TaskCompletionSource();
        _server.Respond = async request =>
        {
            _ = _server.Requests.Count == 3 && allArrived.TrySetResult();
            await allArrived.Task;
            return request.Contains("/gone ") ? Error(404, "NoSuchKey") : (206, request.Split(' ')[1]);
        };
        var contents = new List<string>();

        Assert.Throws<FileNotFoundException>(() => contents.AddRange(
            ReadAhead.Of(_store, ["a", "b", "gone"]).Select(static file => Encoding.ASCII.GetString(file.Head))));

        Assert.Equal(["/bucket/a", "/bucket/b"], contents);
    }

    [ExtendedFact]
    public void Deleting_a_file_that_is_gone_succeeds()
    {
        _server.Script(Error(404, "NoSuchKey"));
        _store.Delete("t/f");

        Assert.StartsWith("DELETE /bucket/t/f ", Assert.Single(_server.Requests));
    }
}
