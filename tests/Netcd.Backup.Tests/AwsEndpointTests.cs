using System.Net;
using System.Net.Security;
using System.Text;
using Netcd.Backup.Stores;
using Netcd.Rpc.Certificates;
using Netcd.Server.Tests.Tls;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Tests;

/// <summary>Checks which server the settings select. The URLs are only computed, and never requested.</summary>
public sealed class AwsEndpointTests
{
    private const string Fips = "AWS_USE_FIPS_ENDPOINT=True ";
    private const string DualStack = "AWS_USE_DUALSTACK_ENDPOINT=true ";
    private const string Keys = "AWS_ACCESS_KEY_ID=id AWS_SECRET_ACCESS_KEY=s ";
    private const string Services =
        "endpoint_url = https://all.test\nservices = own\n[services own]\ns3 =\n  endpoint_url = https://s3.test";

    private readonly MemoryDisk _disk = new();

    [Theory]
    [InlineData(Fips, "", "b.s3-fips.us-east-1.amazonaws.com")]
    [InlineData(Fips + DualStack, "", "b.s3-fips.dualstack.us-east-1.amazonaws.com")]
    [InlineData("", "s3 =\n use_dualstack_endpoint = true", "b.s3.dualstack.us-east-1.amazonaws.com")]
    [InlineData("AWS_REGION=eusc-de-east-1", "", "b.s3.eusc-de-east-1.amazonaws.eu")]
    [InlineData("AWS_REGION=us-isob-east-1", "", "b.s3.us-isob-east-1.sc2s.sgov.gov")]
    [InlineData("", Services, "s3.test/b")]
    [InlineData("AWS_ENDPOINT_URL=https://variable.test", Services, "variable.test/b")]
    [InlineData("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true", Services, "b.s3.us-east-1.amazonaws.com")]
    [InlineData("AWS_DEFAULT_PROFILE=p", "[profile \"p\"]\rendpoint_url: \"https://p.test\"", "p.test/b")]
    [InlineData(Keys, "region = eu-west-1", "b.s3.us-east-1.amazonaws.com")]
    public void Settings_select_the_S3_server(string variables, string profile, string expected) =>
        Assert.Equal("https://" + expected, S3Bucket.Of("b", new(Configure(variables, profile), _disk)).Url);

    [Theory]
    [InlineData(Fips, "sts-fips.us-east-1.amazonaws.com")]
    [InlineData(Fips + "AWS_REGION=us-gov-west-1", "sts.us-gov-west-1.amazonaws.com")]
    [InlineData(DualStack, "sts.us-east-1.api.aws")]
    [InlineData("AWS_STS_REGIONAL_ENDPOINTS=legacy", "sts.amazonaws.com")]
    public void Settings_select_the_STS_server(string variables, string expected) =>
        Assert.Equal("https://" + expected, new AwsEndpoints(new(Configure(variables, ""), _disk)).AmazonSts());

    [Theory]
    [InlineData(Fips, Services, "cannot be combined")]
    [InlineData(Fips + "AWS_REGION=cn-north-1", "", "no such endpoint")]
    [InlineData("AWS_USE_FIPS_ENDPOINT=yes", "", "write true or false")]
    [InlineData("AWS_REGION=us-east-1-fips", "", "not an AWS region")]
    [InlineData(Keys, Services, "set AWS_PROFILE=default")]
    [InlineData("", "services = missing", "needs [services missing]")]
    [InlineData("", "s3 =\n use_accelerate_endpoint = true", "does not support")]
    [InlineData("", "endpoint_url https://s3.test", "line 2 of")]
    [InlineData("AWS_PROFILE=default AWS_DEFAULT_PROFILE=b", "", "different profiles")]
    [InlineData("AWS_ACCESS_KEY=id", "aws_access_key_id = other", "rename them")]
    [InlineData("AWS_ROLE_ARN=role", "aws_access_key_id = other", "needs a web identity")]
    [InlineData("AWS_ROLE_ARN=role AWS_WEB_IDENTITY_TOKEN_FILE=/t", "source_profile = p", "uses source_profile")]
    public void Setting_that_cannot_be_followed_is_refused(string variables, string profile, string error) =>
        Assert.Contains(error, Assert.Throws<IOException>(() => Open(variables, profile)).Message);

    [Fact]
    public void Profile_may_be_saved_as_UTF16()
    {
        _disk.WriteFile("/wide", Encoding.Unicode.GetBytes("\uFEFF[default]\r\nregion = eu-west-1\r\n"));
        Assert.Equal("eu-west-1", new AwsSettings(Configure("AWS_CONFIG_FILE=/wide", ""), _disk).Region);
    }

    [Theory]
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

    private Func<string, string?> Configure(string variables, string profile)
    {
        _disk.WriteFile("/user/.aws/config", Encoding.UTF8.GetBytes("[default]\n" + profile));
        return $"HOME=/user {variables}".Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .ToDictionary(static pair => pair.Split('=')[0], static pair => pair.Split('=')[1]).GetValueOrDefault;
    }
}
