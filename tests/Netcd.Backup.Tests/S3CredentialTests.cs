using System.Text;
using Netcd.Backup.Stores;
using Netcd.Storage.Disk.Memory;
using Netcd.TestSupport;
using static Netcd.Backup.Tests.ScriptedServer;

namespace Netcd.Backup.Tests;

/// <summary>Credentials and encryption. Every request goes to a server on loopback.</summary>
public sealed class S3CredentialTests : SdkTest, IDisposable
{
    private static readonly (int, string) Ok = (200, "");

    private readonly ScriptedServer _bucket = new() { ChecksSignatures = true };
    private readonly ScriptedServer _issuer = new();
    private readonly InstantClock _clock = new();
    private readonly MemoryDisk _disk = new();
    private readonly Dictionary<string, string> _variables = [];

    public S3CredentialTests() => _variables["AWS_ENDPOINT_URL"] = _bucket.Url;

    private string LastRequest => _bucket.Requests.Last();

    public void Dispose()
    {
        _bucket.Dispose();
        _issuer.Dispose();
    }

    [ExtendedFact]
    public void Web_identity_is_renewed_with_the_current_token_before_it_expires()
    {
        IBackupStore store = OpenWithWebIdentity();
        _issuer.Script(Role("first", hours: 1), Role("second", hours: 2));

        Assert.Equal("first", KeyUsedAfter(store, minutes: 0));
        Assert.Equal("first", KeyUsedAfter(store, minutes: 40));
        Write("/token", "rotated\n");
        Assert.Equal("second", KeyUsedAfter(store, minutes: 10));

        Assert.Matches("&WebIdentityToken=rotated($|&)", _issuer.Requests.Last());
        Assert.Contains("x-amz-security-token: session", LastRequest);
    }

    [ExtendedFact]
    public void Credentials_outlast_a_failed_renewal_until_they_expire()
    {
        IBackupStore store = OpenWithWebIdentity();
        _issuer.Script(StsError("IDPCommunicationError"), StsError("InvalidIdentityToken"), Role("first", hours: 1));

        Assert.Equal("first", KeyUsedAfter(store, minutes: 0));
        Assert.Equal("first", KeyUsedAfter(store, minutes: 50));
        IOException error = Assert.Throws<IOException>(() => KeyUsedAfter(store, minutes: 11));
        Assert.StartsWith("cannot assume the role arn:role", error.Message);
    }

    [ExtendedFact]
    public void Rejected_token_is_replaced_immediately()
    {
        IBackupStore store = OpenWithWebIdentity();
        _issuer.Script(Role("first", hours: 1), Role("second", hours: 1));
        _bucket.Script(Error(400, "ExpiredToken"));

        Assert.Equal("second", KeyUsedAfter(store, minutes: 0));
    }

    [ExtendedFact]
    public void Container_endpoint_gets_the_token_from_its_file()
    {
        Write("/token", "secret\n");
        _issuer.Script((200, """{"AccessKeyId":"pod","SecretAccessKey":"s","Token":"t"}"""));
        IBackupStore store = Open(
            $"AWS_CONTAINER_CREDENTIALS_FULL_URI={_issuer.Url}/v1", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=/token");

        Assert.Equal("pod", KeyUsedAfter(store, minutes: 0));
        Assert.Contains("Authorization: secret", Assert.Single(_issuer.Requests));
    }

    [ExtendedFact]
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

    [ExtendedFact]
    public void Roles_are_assumed_along_a_chain_of_profiles()
    {
        using var sts = new ScriptedServer { ChecksSignatures = true };
        sts.Script(Role("middle", hours: 1, "AssumeRole"), Role("last", hours: 1, "AssumeRole"));
        Write("/config", """
            [default]
            role_arn = arn:last
            source_profile = middle
            external_id = shared
            duration_seconds = 900
            role_session_name = backups
            [profile middle]
            role_arn = arn:middle
            source_profile = base
            [profile base]
            aws_access_key_id = base
            aws_secret_access_key = s
            """);

        Assert.Equal("last", KeyUsedAfter(Open("AWS_CONFIG_FILE=/config", $"AWS_ENDPOINT_URL_STS={sts.Url}"), 0));

        Assert.Matches("(?s)Credential=base/.*RoleArn=arn%3Amiddle", sts.Requests.First());
        Assert.All(
            ["Credential=middle/", "ExternalId=shared", "DurationSeconds=900", "RoleSessionName=backups"],
            part => Assert.Contains(part, sts.Requests.Last()));
    }

    [ExtendedFact]
    public void Container_credentials_can_assume_a_role()
    {
        Write("/config", "[default]\nrole_arn = arn:role\ncredential_source = EcsContainer\n");
        _issuer.Script(
            (500, ""), (200, """{"AccessKeyId":"task","SecretAccessKey":"s"}"""), Role("role", 1, "AssumeRole"));
        IBackupStore store = Open(
            "AWS_CONFIG_FILE=/config", $"AWS_ENDPOINT_URL_STS={_issuer.Url}",
            $"AWS_CONTAINER_CREDENTIALS_FULL_URI={_issuer.Url}", "AWS_CONTAINER_AUTHORIZATION_TOKEN=secret");

        Assert.Equal("role", KeyUsedAfter(store, minutes: 0));
        Assert.Contains("Authorization: secret", _issuer.Requests.First());
        Assert.Contains("Credential=task/", _issuer.Requests.Last());
    }

    [ExtendedTheory]
    [InlineData("", "first")]
    [InlineData(""","Expiration":"2030-01-01T01:00:00Z" """, "second")]
    public void Credential_process_runs_again_only_if_its_keys_expire(string expiration, string later)
    {
        using var folder = new TempFolder();
        string json = $$"""{"Version":1,"AccessKeyId":"first","SecretAccessKey":"s"{{expiration}}}""";
        File.WriteAllText(folder["the keys"], json);
        Write("/config", $"[default]\ncredential_process = cat \"{folder["the keys"]}\"\n");
        IBackupStore store = Open("AWS_CONFIG_FILE=/config");

        Assert.Equal("first", KeyUsedAfter(store, minutes: 0));
        File.WriteAllText(folder["the keys"], json.Replace("first", "second"));
        Assert.Equal(later, KeyUsedAfter(store, minutes: 50));
    }

    [ExtendedTheory]
    [InlineData("auto")]
    [InlineData("RegionOne")]
    [InlineData("home_lab")]
    public void Region_of_another_server_is_signed_as_written(string region)
    {
        IBackupStore store = Open(
            "AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=s", "AWS_SESSION_TOKEN=t", $"AWS_REGION={region}",
            $"AWS_ENDPOINT_URL_S3={_bucket.Url}/base/");

        Assert.Equal("id", KeyUsedAfter(store, minutes: 0));
        Assert.StartsWith("DELETE /base/bucket/t/f ", LastRequest);
        Assert.Contains($"/{region}/s3/", LastRequest);
    }

    [ExtendedFact]
    public void Encryption_is_requested_and_signed_where_an_object_is_created()
    {
        IBackupStore store = Open("AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=s", "NETCD_S3_SSE_KMS_KEY_ID=key");
        _bucket.Script(Ok, UploadCreated, Ok, UploadCompleted);

        store.Write("t/small", [new byte[1]]);
        store.Write("t/large", [new byte[16 << 20]]);

        Assert.Equal(
            [true, true, false, false],
            _bucket.Requests.Select(static request => request.Contains("x-amz-server-side-encryption: aws:kms")
                && request.Contains("x-amz-server-side-encryption-aws-kms-key-id: key")));
    }

    private static (int, string) StsError(string code) =>
        (400, $"<ErrorResponse>{Error(400, code).Item2}</ErrorResponse>");

    private (int, string) Role(string key, int hours, string action = "AssumeRoleWithWebIdentity") => (200, $"""
        <{action}Response><{action}Result><Credentials>
        <AccessKeyId>{key}</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>session</SessionToken>
        <Expiration>{_clock.Now.AddHours(hours):O}</Expiration>
        </Credentials></{action}Result></{action}Response>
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
