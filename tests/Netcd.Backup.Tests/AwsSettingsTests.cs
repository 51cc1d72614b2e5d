using System.Text;
using Netcd.Backup.Stores;
using Netcd.Rpc.Connections;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Backup.Tests;

/// <summary>Checks how settings are read. Nothing here runs the AWS SDK or makes a request.</summary>
public sealed class AwsSettingsTests
{
    private const string Keys = "AWS_ACCESS_KEY_ID=id AWS_SECRET_ACCESS_KEY=s ";
    private const string Relative = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI=";
    private const string Full = " AWS_CONTAINER_CREDENTIALS_FULL_URI=";

    private readonly MemoryDisk _disk = new();

    [Theory]
    [InlineData("", "", "needs credentials")]
    [InlineData("AWS_PROFILE=missing", "", "names the profile missing")]
    [InlineData("AWS_WEB_IDENTITY_TOKEN_FILE=/token", "", "set AWS_ROLE_ARN")]
    [InlineData("AWS_CA_BUNDLE=/user/.aws/config", "", "has no certificate")]
    [InlineData("NETCD_S3_SSE=yes", "", "must be AES256")]
    [InlineData("NETCD_S3_INSTANCE_ROLE=yes", "", "NETCD_S3_INSTANCE_ROLE is \"yes\"")]
    [InlineData("AWS_USE_FIPS_ENDPOINT=true", "endpoint_url = https://s3.test", "cannot be combined")]
    [InlineData("AWS_USE_FIPS_ENDPOINT=yes", "", "write true or false")]
    [InlineData("AWS_REGION=auto", "", "not an AWS region")]
    [InlineData("AWS_REGION=eu-west-1.test", "", "not an AWS region")]
    [InlineData("", "services = missing", "needs [services missing]")]
    [InlineData("", "endpoint_url https://s3.test", "line 2 of")]
    [InlineData("AWS_PROFILE=default AWS_DEFAULT_PROFILE=b", "", "different profiles")]
    [InlineData("AWS_ACCESS_KEY=id", "aws_access_key_id = other", "rename them")]
    [InlineData("AWS_ROLE_ARN=role", "aws_access_key_id = other", "needs a web identity")]
    [InlineData("", "sso_session = work", "needs a login")]
    [InlineData("", "role_arn = r\nsource_profile = p\nmfa_serial = m", "needs a login")]
    [InlineData("", "source_profile = p", "add the role_arn")]
    [InlineData("", "role_arn = r", "add either")]
    [InlineData("", "role_arn = r\nsource_profile = p", "source_profile names the profile p")]
    [InlineData("", "role_arn = r\nsource_profile = default", "its own source_profile")]
    [InlineData("", "role_arn = r\ncredential_source = EcsContainer", "provides no credentials")]
    [InlineData(Full + "http://agent.test/", "", "must use https")]
    public void Setting_that_cannot_be_followed_is_refused(string variables, string profile, string error) =>
        Assert.Contains(error, Assert.Throws<IOException>(() => Check(Configure(variables, profile))).Message);

    [Theory]
    [InlineData(Relative + "/v2/id", "http://169.254.170.2/v2/id")]
    [InlineData(Relative + "@agent.test/id", "http://169.254.170.2/@agent.test/id")]
    [InlineData(Relative + "/v2/id" + Full + "http://127.0.0.1/other", "http://169.254.170.2/v2/id")]
    [InlineData(Relative + "/v2/id" + Full + "http://127.0.0.1/v2/id", "http://127.0.0.1/v2/id")]
    public void Container_settings_select_the_agent(string variables, string url) =>
        Assert.Equal(url, ContainerCredentials.UrlOf(Configure(variables, ""))!.AbsoluteUri);

    [Fact]
    public void Default_profile_supplies_only_the_region_if_the_environment_has_keys_and_server()
    {
        AwsSettings settings =
            Configure(Keys + "AWS_ENDPOINT_URL=https://s3.test", "region = eu-west-1\nuse_fips_endpoint = true");

        Assert.Equal(new AwsEndpoint("https://s3.test", "eu-west-1", false, false), AwsEndpoint.Of("S3", settings));
    }

    [Theory]
    [InlineData("\"/opt/my tools/keys\" --name \"a b\"")]
    [InlineData("sh -c 'login ; keys'")]
    public void Credential_process_is_read_as_written(string command) =>
        Assert.Equal(command, Configure("", "credential_process = " + command).Profile["credential_process"]);

    [Fact]
    public void Profile_may_be_saved_as_UTF16()
    {
        _disk.WriteFile("/wide", Encoding.Unicode.GetBytes("\uFEFF[default]\r\nregion = eu-west-1\r\n"));
        Assert.Equal("eu-west-1", Configure("AWS_CONFIG_FILE=/wide", "").Region);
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

    private static void Check(AwsSettings settings)
    {
        S3Bucket.Of("bucket", settings);
        using HttpClient http = AwsHttp.Create(settings);
        new CredentialSources("s3://bucket", settings, http).Choose();
    }

    private AwsSettings Configure(string variables, string profile) =>
        new(AwsHome.Configure(_disk, variables, profile), _disk);
}
