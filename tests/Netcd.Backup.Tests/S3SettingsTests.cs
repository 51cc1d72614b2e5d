using System.Text;
using Netcd.Backup.Stores;
using Netcd.Rpc.Connections;
using Netcd.Storage.Disk.Memory;
using static Netcd.Backup.Tests.ScriptedServer;

namespace Netcd.Backup.Tests;

/// <summary>Credentials, addressing and encryption. Every request goes to a server on loopback.</summary>
public sealed class S3SettingsTests : IDisposable
{
    private static readonly (int, string) Ok = (200, "");

    private readonly ScriptedServer _bucket = new();
    private readonly ScriptedServer _issuer = new();
    private readonly InstantClock _clock = new();
    private readonly MemoryDisk _disk = new();
    private readonly Dictionary<string, string> _variables = [];

    public S3SettingsTests() => _variables["AWS_ENDPOINT_URL"] = _bucket.Url;

    private string LastRequest => _bucket.Requests.Last();

    public void Dispose()
    {
        _bucket.Dispose();
        _issuer.Dispose();
    }

    [Fact]
    public void Web_identity_is_renewed_with_the_current_token_before_it_expires()
    {
        IBackupStore store = OpenWithWebIdentity();
        _issuer.Script(Role("first", hours: 1), Role("second", hours: 2));

        Assert.Equal("first", KeyUsedAfter(store, minutes: 0));
        Assert.Equal("first", KeyUsedAfter(store, minutes: 40));
        Write("/token", "rotated\n");
        Assert.Equal("second", KeyUsedAfter(store, minutes: 10));

        Assert.EndsWith("&WebIdentityToken=rotated", _issuer.Requests.Last());
        Assert.Contains("x-amz-security-token: session", LastRequest);
    }

    [Fact]
    public void Credentials_outlast_a_failed_renewal_until_they_expire()
    {
        IBackupStore store = OpenWithWebIdentity();
        _issuer.Script(Error(400, "IDPCommunicationError"), Role("first", hours: 1));

        Assert.Equal("first", KeyUsedAfter(store, minutes: 0));
        Assert.Equal("first", KeyUsedAfter(store, minutes: 50));
        IOException error = Assert.Throws<IOException>(() => KeyUsedAfter(store, minutes: 11));
        Assert.StartsWith("cannot assume the role arn:role", error.Message);
    }

    [Fact]
    public void Rejected_token_is_replaced_immediately()
    {
        IBackupStore store = OpenWithWebIdentity();
        _issuer.Script(Role("first", hours: 1), Role("second", hours: 1));
        _bucket.Script(Error(400, "ExpiredToken"));

        Assert.Equal("second", KeyUsedAfter(store, minutes: 0));
    }

    [Fact]
    public void Container_endpoint_gets_the_token_from_its_file()
    {
        Write("/token", "secret\n");
        _issuer.Script((200, """{"AccessKeyId":"pod","SecretAccessKey":"s","Token":"t"}"""));
        IBackupStore store = Open(
            $"AWS_CONTAINER_CREDENTIALS_FULL_URI={_issuer.Url}/v1", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=/token");

        Assert.Equal("pod", KeyUsedAfter(store, minutes: 0));
        Assert.Contains("Authorization: secret", Assert.Single(_issuer.Requests));
    }

    [Fact]
    public void Profile_supplies_keys_and_region_and_is_read_again()
    {
        Write("/config", "[default]\nregion=wrong\n[profile  prod] # comment\r\nregion = eu-west-1 ; comment\r\n");
        Write("/keys", "[prod]\naws_access_key_id = old\naws_secret_access_key = s\n");
        IBackupStore store = Open("AWS_PROFILE=prod", "AWS_CONFIG_FILE=/config", "AWS_SHARED_CREDENTIALS_FILE=/keys");

        Assert.Equal("old", KeyUsedAfter(store, minutes: 0));
        Write("/keys", "[prod]\naws_access_key_id = new\naws_secret_access_key = s\n");
        Assert.Equal("new", KeyUsedAfter(store, minutes: 2));
        Assert.Contains("/eu-west-1/s3/", LastRequest);
    }

    [Theory]
    [InlineData("HOME=/nowhere", "needs credentials")]
    [InlineData("AWS_PROFILE=missing", "names the profile missing")]
    [InlineData("AWS_CONFIG_FILE=/config", "uses credential_process")]
    [InlineData("AWS_WEB_IDENTITY_TOKEN_FILE=/token", "set AWS_ROLE_ARN")]
    [InlineData("AWS_CA_BUNDLE=/config", "has no certificate")]
    [InlineData("NETCD_S3_SSE=yes", "must be AES256")]
    [InlineData("NETCD_S3_ADDRESSING_STYLE=virtual", "needs a host name")]
    public void Unusable_setting_is_refused_at_startup(string variable, string error)
    {
        Write("/config", "[default]\ncredential_process = program\n");
        Assert.Contains(error, Assert.Throws<IOException>(() => Open(variable)).Message);
    }

    [Fact]
    public void Encryption_is_requested_and_signed_where_an_object_is_created()
    {
        IBackupStore store = Open("AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=s", "NETCD_S3_SSE_KMS_KEY_ID=key");
        _bucket.Script(Ok, (200, "<UploadId>u</UploadId>"), Ok, (200, "<ETag>1</ETag>"));

        store.Write("t/small", [new byte[1]]);
        store.Write("t/large", [new byte[16 << 20]]);

        Assert.Equal(
            [true, true, false, false],
            _bucket.Requests.Select(static request => request.Contains("x-amz-server-side-encryption: aws:kms")
                && request.Contains("date;x-amz-server-side-encryption;x-amz-server-side-encryption-aws-kms-key-id,")));
    }

    [Theory]
    [InlineData("virtual", "https://bucket.s3.test:9000")]
    [InlineData("auto", "https://s3.test:9000/bucket")]
    public void Addressing_style_of_the_profile_decides_the_url(string style, string url)
    {
        Write("/config", $"[default]\ns3 =\n  addressing_style = {style}\nendpoint_url = https://s3.test:9000/\n");
        var settings = new AwsSettings(static name => name == "AWS_CONFIG_FILE" ? "/config" : null, _disk);

        Assert.Equal(url, S3Bucket.Of("bucket", settings).Url);
    }

    [Theory]
    [InlineData("*", "https://s3.test", true)]
    [InlineData("a.test, S3.test", "https://bucket.s3.test", true)]
    [InlineData("s3.test", "https://mys3.test", false)]
    [InlineData(".s3.test", "https://s3.test", false)]
    [InlineData("*.s3.test", "https://bucket.s3.test", true)]
    [InlineData("s3.test:443", "https://s3.test", true)]
    [InlineData("s3.test:9000", "https://s3.test", false)]
    [InlineData("192.0.2.1/25", "https://192.0.2.127", true)]
    [InlineData("192.0.2.0/25", "https://192.0.2.128", false)]
    [InlineData("2001:db8::1", "https://[2001:db8::1]:9000", true)]
    [InlineData("[2001:db8::1]:9000", "https://[2001:db8::1]:9000", true)]
    [InlineData("other.test", "https://127.0.0.1", true)]
    public void No_proxy_is_read_as_go_reads_it(string exceptions, string url, bool isDirect)
    {
        Dictionary<string, string> variables = new() { ["https_proxy"] = "127.0.0.1:3128", ["NO_PROXY"] = exceptions };

        Assert.Equal(isDirect, new EnvironmentProxy(variables.GetValueOrDefault).IsBypassed(new Uri(url)));
    }

    [Fact]
    public void Files_are_fetched_concurrently_and_a_failure_waits_for_its_turn()
    {
        IBackupStore store = Open("AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=s");
        var allArrived = new TaskCompletionSource();
        _bucket.Respond = async request =>
        {
            _ = _bucket.Requests.Count == 3 && allArrived.TrySetResult();
            await allArrived.Task;
            return request.Contains("/gone ") ? Error(404, "NoSuchKey") : (206, request.Split(' ')[1]);
        };
        var contents = new List<string>();

        Assert.Throws<FileNotFoundException>(() => contents.AddRange(
            ReadAhead.Of(store, ["a", "b", "gone"]).Select(static file => Encoding.ASCII.GetString(file.Head))));

        Assert.Equal(["/bucket/a", "/bucket/b"], contents);
    }

    private (int, string) Role(string key, int hours) => (200, $"""
        <AccessKeyId>{key}</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>session</SessionToken>
        <Expiration>{_clock.Now.AddHours(hours):O}</Expiration>
        """);

    private void Write(string path, string text) => _disk.WriteFile(path, Encoding.UTF8.GetBytes(text));

    private IBackupStore Open(params string[] variables)
    {
        Array.ForEach(variables, variable => _variables[variable.Split('=')[0]] = variable.Split('=')[1]);
        return BackupLocation.Open("s3://bucket", _variables.GetValueOrDefault, _disk, _clock);
    }

    private IBackupStore OpenWithWebIdentity()
    {
        Write("/token", "initial");
        return Open(
            "AWS_WEB_IDENTITY_TOKEN_FILE=/token", "AWS_ROLE_ARN=arn:role", $"AWS_ENDPOINT_URL_STS={_issuer.Url}");
    }

    private string KeyUsedAfter(IBackupStore store, int minutes)
    {
        _clock.Now += TimeSpan.FromMinutes(minutes);
        _bucket.Script(Ok);
        store.Delete("t/f");
        return LastRequest.Split("Credential=")[1].Split('/')[0];
    }
}
