using Netcd.Processes;
using Netcd.TestSupport;
using static Netcd.Backup.Tests.ScriptedServer;

namespace Netcd.Backup.Tests;

/// <summary>
/// Runs etcdutl against a mock of the instance metadata service. These tests need processes, because the SDK reads the
/// address of that service, and its other fallbacks, once from the real environment.
/// </summary>
public sealed class InstanceRoleTests : SdkTest, IDisposable
{
    private const string Keys = "AWS_ACCESS_KEY_ID=id AWS_SECRET_ACCESS_KEY=s ";
    private const string Role = "role_arn = arn:aws:iam::123456789012:role/backup\n";
    private const string Xml = """
        <R><IsTruncated>false</IsTruncated><AssumeRoleResult><Credentials><AccessKeyId>assumed</AccessKeyId>
        <SecretAccessKey>s</SecretAccessKey></Credentials></AssumeRoleResult></R>
        """;

    private const string Json = """
        {"Code":"Success","AccessKeyId":"instance","SecretAccessKey":"s","Token":"t",
        "Expiration":"2099-01-01T00:00:00Z"}
        """;

    private readonly TempFolder _home = new();
    private readonly ScriptedServer _proxy = new() { Respond = static _ => Task.FromResult(Error(403, "Proxy")) };
    private readonly ScriptedServer _aws = new()
    {
        ChecksSignatures = true,
        Respond = static _ => Task.FromResult((200, Xml)),
    };

    private readonly ScriptedServer _metadata = new()
    {
        Respond = static request => Task.FromResult(
            request.StartsWith("PUT /latest/api/token ") ? (200, "session")
            : !request.Contains("x-aws-ec2-metadata-token: session") ? (401, "")
            : request.Contains("/security-credentials/ ") ? (200, "role")
            : (200, Json)),
    };

    public void Dispose() =>
        Array.ForEach<IDisposable>([_home, _proxy, _aws, _metadata], static part => part.Dispose());

    [ExtendedTheory]
    [InlineData("", "", "needs credentials")]
    [InlineData("AWS_EC2_METADATA_DISABLED=false NETCD_S3_INSTANCE_ROLE=false", "", "needs credentials")]
    [InlineData("AWS_EC2_METADATA_DISABLED=true NETCD_S3_INSTANCE_ROLE=true", "", "unset AWS_EC2_METADATA_DISABLED")]
    [InlineData("NETCD_S3_INSTANCE_ROLE=true", "credential_process = exit 3", "exit value 3")]
    [InlineData(Keys + "NETCD_S3_INSTANCE_ROLE=true", "", null)]
    [InlineData(Keys, "a line that no parser accepts\n[", null)]
    [InlineData("", "aws_access_key_id: id\naws_secret_access_key: s\nretry_mode = legacy", null)]
    [InlineData("", Role + "source_profile = default\naws_access_key_id = id\naws_secret_access_key = s", null)]
    public void Metadata_service_is_not_asked_by_default(string variables, string profile, string? error)
    {
        CommandResult result = List(variables, profile);

        Assert.Empty(_metadata.Requests);
        Assert.Contains(error ?? "there is no backup", result.StderrText);
    }

    [ExtendedFact]
    public void Metadata_service_is_not_asked_for_the_region_of_a_bucket_at_Amazon()
    {
        // The mock acts as the proxy for a URL of Amazon, and rejects the request as S3 does for a wrong region.
        _proxy.Respond = static _ => Task.FromResult(Error(400, "AuthorizationHeaderMalformed"));
        CommandResult result = List(Keys + "AWS_ENDPOINT_URL=http://s3.eu-west-1.amazonaws.com", "");

        Assert.Empty(_metadata.Requests);
        Assert.Contains("set AWS_REGION", result.StderrText);
        Assert.Single(_proxy.Requests);
    }

    [ExtendedTheory]
    [InlineData("NETCD_S3_INSTANCE_ROLE=true", "", "instance")]
    [InlineData("", Role + "credential_source = Ec2InstanceMetadata", "assumed")]
    public void Instance_role_is_used_on_request_and_without_the_proxy(string variables, string profile, string key)
    {
        Assert.Contains("there is no backup", List(variables, profile).StderrText);

        Assert.Contains("Credential=instance/", _aws.Requests.First());
        Assert.Contains($"Credential={key}/", _aws.Requests.Last());
        Assert.Empty(_proxy.Requests);
    }

    private CommandResult List(string variables, string profile)
    {
        File.WriteAllText(Directory.CreateDirectory(_home[".aws"]) + "/config", $"[default]\n{profile}\n");
        return ProcessRunner.Run(
            "env",
            [
                "-u", "AWS_CONTAINER_CREDENTIALS_FULL_URI", "-u", "NO_PROXY", "-u", "no_proxy", $"HOME={_home.Path}",
                $"AWS_EC2_METADATA_SERVICE_ENDPOINT={_metadata.Url}", $"AWS_ENDPOINT_URL={_aws.Url}",
                $"HTTP_PROXY={_proxy.Url}", $"http_proxy={_proxy.Url}", "AWS_DEFAULTS_MODE=auto",
                .. variables.Split(' ', StringSplitOptions.RemoveEmptyEntries),
                NetcdServer.Tools.Etcdutl!, "backup", "list", "s3://bucket/p",
            ],
            Ctl.Timeout);
    }
}
