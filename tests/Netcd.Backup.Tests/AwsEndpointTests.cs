using System.Net;
using System.Net.Security;
using Amazon.SecurityToken.Model;
using Netcd.Backup.Stores;
using Netcd.Rpc.Certificates;
using Netcd.Server.Tests.Tls;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

/// <summary>Checks which server the settings select. The URLs are only computed, and never requested.</summary>
public sealed class AwsEndpointTests : SdkTest
{
    private const string Fips = "AWS_USE_FIPS_ENDPOINT=True ";
    private const string DualStack = "AWS_USE_DUALSTACK_ENDPOINT=true ";
    private const string Keys = "AWS_ACCESS_KEY_ID=id AWS_SECRET_ACCESS_KEY=s ";
    private const string Services =
        "endpoint_url = https://all.test\nservices = own\n[services own]\ns3 =\n  endpoint_url = https://s3.test";

    private readonly MemoryDisk _disk = new();

    [ExtendedTheory]
    [InlineData(Fips, "", "bucket.s3-fips.us-east-1.amazonaws.com")]
    [InlineData(Fips + DualStack, "", "bucket.s3-fips.dualstack.us-east-1.amazonaws.com")]
    [InlineData("", "s3 =\n use_dualstack_endpoint = true", "bucket.s3.dualstack.us-east-1.amazonaws.com")]
    [InlineData("AWS_REGION=eusc-de-east-1", "", "bucket.s3.eusc-de-east-1.amazonaws.eu")]
    [InlineData("AWS_REGION=us-isob-east-1", "", "bucket.s3.us-isob-east-1.sc2s.sgov.gov")]
    [InlineData("", Services, "s3.test/bucket")]
    [InlineData("AWS_ENDPOINT_URL=https://variable.test", Services, "variable.test/bucket")]
    [InlineData("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true", Services, "bucket.s3.us-east-1.amazonaws.com")]
    [InlineData("AWS_DEFAULT_PROFILE=p", "[profile \"p\"]\rendpoint_url: \"https://p.test\"", "p.test/bucket")]
    [InlineData(Keys, "region = eu-west-1", "bucket.s3.eu-west-1.amazonaws.com")]
    [InlineData(Keys, Services, "s3.test/bucket")]
    [InlineData("AWS_DEFAULT_REGION=cn-north-1", "", "bucket.s3.cn-north-1.amazonaws.com.cn")]
    [InlineData("AWS_REGION=us-east-1-fips", "", "bucket.s3-fips.us-east-1.amazonaws.com")]
    [InlineData("", "s3 =\n use_accelerate_endpoint = true", "bucket.s3-accelerate.amazonaws.com")]
    [InlineData("", "s3 =\n endpoint_url = https://s3.test", "s3.test/bucket")]
    [InlineData("", "s3 =\n addressing_style = virtual\nendpoint_url = https://s3.test:90/", "bucket.s3.test:90")]
    [InlineData("NETCD_S3_ADDRESSING_STYLE=path", "", "s3.us-east-1.amazonaws.com/bucket")]
    public void Settings_select_the_S3_server(string variables, string profile, string expected) =>
        Assert.Equal("https://" + expected, UrlOf("bucket", variables, profile));

    [ExtendedTheory]
    [InlineData("Backups")]
    [InlineData("etcd.backups")]
    [InlineData("etcd_backups")]
    public void Bucket_name_that_is_not_a_host_name_goes_into_the_path(string name) =>
        Assert.Equal("https://s3.us-east-1.amazonaws.com/" + name, UrlOf(name, "", ""));

    [ExtendedTheory]
    [InlineData(Fips, "sts-fips.us-east-1.amazonaws.com")]
    [InlineData(Fips + "AWS_REGION=us-gov-west-1", "sts.us-gov-west-1.amazonaws.com")]
    [InlineData(DualStack, "sts.us-east-1.api.aws")]
    [InlineData("AWS_STS_REGIONAL_ENDPOINTS=legacy", "sts.amazonaws.com")]
    public void Settings_select_the_STS_server(string variables, string expected)
    {
        var settings = new AwsSettings(Configure(variables, ""), _disk);
        string url = SdkConfig.ForSts(settings, AwsEndpoint.Of("STS", settings), AwsHttp.Direct)
            .DetermineServiceOperationEndpoint(new(new AssumeRoleRequest())).URL;

        Assert.Equal($"https://{expected}/", url);
    }

    [ExtendedFact]
    public void Endpoint_that_does_not_exist_is_refused_at_startup() => Assert.Contains(
        "FIPS", Assert.Throws<IOException>(() => Open(Keys + Fips + "AWS_REGION=cn-north-1", "")).Message);

    [ExtendedTheory]
    [InlineData(true, "127.0.0.1", null)]
    [InlineData(true, "127.0.0.2", "not 127.0.0.1")]
    [InlineData(false, "127.0.0.1", "unknown authority")]
    public void CA_bundle_may_hold_only_the_issuing_intermediate(bool holdsIssuer, string address, string? error)
    {
        using var root = new TestAuthority("root");
        using TestAuthority issuer = root.Intermediate("issuer"), sibling = root.Intermediate("sibling");
        issuer.Issue("s3", address: IPAddress.Parse(address));
        _disk.WriteFile("/ca", File.ReadAllBytes((holdsIssuer ? issuer : sibling).CaFile));
        SslStreamCertificateContext certificate =
            new CertificateSource(issuer.CertFile("s3"), issuer.KeyFile("s3"), NullLog.Instance).Current;
        using var server = new ScriptedServer { Certificate = certificate };
        server.Script((200, ""));
        IBackupStore store = Open($"{Keys} AWS_CA_BUNDLE=/ca AWS_ENDPOINT_URL={server.Url}", "");

        Exception? failure = Record.Exception(() => store.Delete("t/f"));

        Assert.Contains(error ?? "accepted", failure?.Message ?? "accepted");
        Assert.Equal(error is null ? 1 : 0, server.Requests.Count);
    }

    private IBackupStore Open(string variables, string profile) =>
        BackupLocation.Open("s3://b", Configure(variables, profile), _disk, new InstantClock());

    private string UrlOf(string name, string variables, string profile)
    {
        S3Bucket bucket = S3Bucket.Of(name, new(Configure(variables, profile), _disk));
        var unused = new Stores.CredentialCache(static () => throw new IOException(), TimeProvider.System);
        return new S3Client("s3://" + name, bucket, AwsHttp.Direct, unused, TimeProvider.System).Url;
    }

    private Func<string, string?> Configure(string variables, string profile) =>
        AwsHome.Configure(_disk, variables, profile);
}
