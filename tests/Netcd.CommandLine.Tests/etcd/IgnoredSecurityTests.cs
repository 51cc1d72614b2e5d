using Netcd.Etcd.Tests.Support;

namespace Netcd.Etcd.Tests;

public sealed class IgnoredSecurityTests
{
    private const string Warning = "an ignored setting asks for security";

    [Theory]
    [InlineData("ETCD_CA_FILE=ca", "--name=a", "--trusted-ca-file and --client-cert-auth")]
    [InlineData("ETCD_PEER_CA_FILE=ca", "--name=a", "--peer-trusted-ca-file and --peer-client-cert-auth")]
    [InlineData("ETCD_CLIENT_CERTS_AUTH=true", "--name=a", "--client-cert-auth")]
    [InlineData("ETCD_ROOT_PASSWORD=secret", "--name=a", "etcdctl auth enable")]
    [InlineData("ETCD_CLIENT_CERTS_AUTH=false", "--name=a", null)]
    [InlineData("ETCD_CA_FILE=ca", "--trusted-ca-file=ca", null)]
    [InlineData("ETCD_CERT_FILE=crt", "--name=a", null)]
    [InlineData("ETCD_SERVICE_PORT=2379", "--name=a", null)]
    public void A_variable_gets_its_replacement_unless_that_is_set(string variable, string flag, string? replacement)
    {
        var environment = new Dictionary<string, string> { [variable.Split('=')[0]] = variable.Split('=')[1] };

        Check(Start.With(environment, flag), replacement);
    }

    [Theory]
    [InlineData("ca-file: ca", "--name=a", "client-transport-security.trusted-ca-file")]
    [InlineData("peer-transport-security:\n  ca-file: ca", "--name=a", "peer-transport-security.trusted-ca-file")]
    [InlineData("name: a", "--client-cert-auth", "client-transport-security.client-cert-auth")]
    [InlineData("client-transport-security:\n  client-cert-auth: true", "--client-cert-auth", null)]
    public void With_a_file_the_replacement_is_a_key(string lines, string flag, string? replacement) =>
        Check(Start.WithFile(lines, flag), replacement);

    private static void Check(Start start, string? replacement)
    {
        string[] warnings = [.. start.Error.Split('\n').Where(static line => line.Contains(Warning))];

        Assert.Equal(replacement is null ? 0 : 1, warnings.Length);
        Assert.All(warnings, line => Assert.Contains(replacement!, line));
    }
}
