using Netcd.CommandLine.Tests.Scripting;
using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Transfer;

[Collection(nameof(TransferServer))]
public sealed class SlipHintTests(TransferServer server)
{
    [LinuxTheory]
    [InlineData("delete a", "Did you mean this?\n\tdel\n\n")]
    [InlineData("list /", "Did you mean this?\n\tls PREFIX\n\n")]
    [InlineData("put a b --ttl=60", "`etcdctl lease grant SECONDS`")]
    [InlineData("undelete /app/", "begin with \"/app/\", add --prefix")]
    [InlineData("undelete a --since=soon", "an age such as 10m")]
    [InlineData("member add n0 --learner --peer-urls=http://127.0.0.1:1", "already has the name \"n0\"")]
    [InlineData("export a --prefix=b", "at most one prefix")]
    [InlineData("import - --force", "use --overwrite")]
    [InlineData("import -", "not valid base64: this form encodes all keys and values. For plain text")]
    public async Task A_mistake_gets_the_right_hint(string command, string hint)
    {
        ToolRun run = await server.RunAsync("""{"kvs":[{"key":"a","value":"b"}]}"""u8.ToArray(), command.Split(' '));

        Assert.Contains(hint, run.Error);
        Assert.NotEqual(0, run.ExitCode);
    }

    [LinuxTheory]
    [InlineData("kv/put", """{"key":"hello"}""")]
    [InlineData("kv/txn", """{"success":[{"request_put":{"key":"YQ==","value":"a b"}}]}""")]
    public async Task The_gateway_says_that_keys_are_base64(string call, string body)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var content = new StringContent(body);

        using var response = await http.PostAsync($"{server.Client.Options.Endpoints[0]}/v3/{call}", content);

        Assert.Contains("\"hint\":\"Keys and values must be base64", await response.Content.ReadAsStringAsync());
    }

    [LinuxFact]
    public async Task The_help_begins_with_examples() =>
        Assert.Matches("(?s)EXAMPLES:\n\tetcdctl put .*COMMANDS:", (await server.RunAsync("--help")).Output);

    [LinuxFact]
    public async Task Adding_a_voter_to_a_single_member_names_the_way_back()
    {
        await using EtcdProcess single = await EtcdProcess.StartAsync(NetcdServer.Path);
        using var peer = new DeadPort();

        ToolRun run = await new ToolRun().RunAsync(
            "etcdctl", $"--endpoints={single.ClientUrl}", "--command-timeout=60s", "member", "add", "b",
            $"--peer-urls=http://{peer.Endpoint}");

        string id = run.Output.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
        Assert.Matches($"(?s)^Warning: the cluster has no quorum.*--take-over-from={id} ", run.Error);
    }
}
