using Netcd.Processes;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Runs;
using Netcd.TestSupport;

namespace Netcd.Simulation.Tests.Processes;

/// <summary>Tests the refusals of <c>--endpoints</c>. The guide's test covers TLS, users and repeated runs.</summary>
public sealed class EndpointTests
{
    [ExtendedFact]
    public async Task A_cluster_that_has_keys_is_refused_and_keeps_its_history()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new() { Kinds = [NetcdServer.Tools] });
        ClusterMember member = cluster.Members[0];
        await member.CallAsync("KV/Put", new PutRequest { Key = Client.Bytes("mine") }, PutResponse.Parser);

        string error = Refusal("--endpoints", member.Process.ClientUrl);

        Assert.Contains("is not empty (keys: 1, leases: 0)", error);
        var oldest = new RangeRequest { Key = Client.Bytes("mine"), Revision = 1 };
        Assert.Equal(2, (await member.CallAsync("KV/Range", oldest, RangeResponse.Parser)).Header.Revision);
    }

    [ExtendedFact]
    public async Task A_fault_command_that_fails_ends_the_check_without_a_verdict()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new() { Kinds = [NetcdServer.Tools] });

        string error = Refusal(
            "--endpoints", cluster.Members[0].Process.ClientUrl, "--fault-command", "exit $((MEMBER + 6))");

        Assert.Contains("exited with status 7", error);
    }

    [ExtendedFact]
    public async Task A_server_certificate_may_have_the_subject_of_its_CA()
    {
        using var files = new TempFolder();
        const string Script = """
            cd "$0" && new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=same'
            $new -keyout ca.key -out ca.crt
            $new -keyout key -out crt -CA ca.crt -CAkey ca.key -addext subjectAltName=IP:127.0.0.1 \
              -addext basicConstraints=CA:FALSE -addext authorityKeyIdentifier=none
            """;
        Assert.Equal(0, ProcessRunner.Run("sh", ["-ec", Script, files.Path], Ctl.Timeout).ExitCode);
        await using EtcdProcess server = await EtcdProcess.StartAsync(
            NetcdServer.Path,
            new() { HasClientTls = true, Arguments = ["--cert-file", files["crt"], "--key-file", files["key"]] });
        new Ctl(NetcdServer.Tools.Etcdctl, server.ClientUrl).Run("--cacert", files["ca.crt"], "put", "k", "v");

        // Only a checker that has connected can count the keys.
        Assert.Contains("is not empty", Refusal("--endpoints", server.ClientUrl, "--cacert", files["ca.crt"]));
    }

    [Theory]
    [InlineData("need --endpoints", "--user", "root:secret")]
    [InlineData("does not apply", "--endpoints", "127.0.0.1:0", "--server", "3.5")]
    [InlineData("is not an endpoint", "--endpoints", "ftp://127.0.0.1:0")]
    [InlineData("NAME:PASSWORD.", "--endpoints", "127.0.0.1:0", "--user", "root")]
    [InlineData("does not use TLS", "--endpoints", "http://127.0.0.1:0", "--cacert", "missing.crt")]
    [InlineData("given together", "--endpoints", "127.0.0.1:0", "--cert", "missing.crt")]
    [InlineData("missing.crt", "--endpoints", "127.0.0.1:0", "--cacert", "missing.crt")]
    public void Wrong_options_are_refused_before_any_connection(string message, params string[] args) =>
        Assert.Contains(message, Refusal(args));

    private static string Refusal(params string[] args)
    {
        var errors = new StringWriter();
        Assert.Equal(2, CommandLine.Run(args, new StringWriter(), errors));
        return errors.ToString();
    }
}
