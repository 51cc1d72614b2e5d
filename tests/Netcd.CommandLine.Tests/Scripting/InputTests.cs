using System.Text;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

/// <summary>Values, transactions and IDs are used whole, or refused with the cause.</summary>
[Collection(nameof(SharedServer))]
public sealed class InputTests(SharedServer server)
{
    private const string Decimal = "7587872275964665866";
    private const string Hex = "694d89a1f9e8a00a";

    [LinuxTheory]
    [InlineData("version(\"KEY\") = \"0\"\n\nput KEY v\n")]
    [InlineData("\nput KEY v")]
    [InlineData("version(\"KEY\") = \"1\"\n\n\nput KEY v")]
    [InlineData("\uFEFFversion(\"KEY\") = \"0\"\r\n\r\nput KEY v\r\n")]
    public async Task A_transaction_runs_as_an_editor_saves_it(string text)
    {
        string key = $"{Guid.NewGuid()}";
        Assert.Equal(0, (await RunAsync(Encoding.UTF8.GetBytes(text.Replace("KEY", key)), "txn")).ExitCode);
        Assert.Equal($"{key}\nv\n", (await RunAsync([], "get", key)).Output);
    }

    [LinuxTheory]
    [InlineData("", "put quotes around it", "put", "name", "Anna", "Smith")]
    [InlineData("\nput name Anna Smith\n\n\n", "put quotes around it", "txn")]
    [InlineData("\nput name \"Anna\n\n\n", "a quote is not closed", "txn")]
    [InlineData("\nput name\nput other v\n", "needs 1 argument", "txn")]
    [InlineData("put name Anna\n", "begin it with an empty line", "txn")]
    [InlineData("value(\"name\") = \"Anna\"\n", "with an empty line", "txn")]
    [InlineData($"lease(\"k\") = \"{Decimal}\"\n\nput name v\n", Hex, "txn")]
    [InlineData("", Hex, "put", "name", "v", "--lease", Decimal)]
    [InlineData("", Hex, "lease", "revoke", Decimal)]
    [InlineData("", Hex, "member", "remove", Decimal)]
    [InlineData("", Hex, "move-leader", Decimal)]
    [InlineData("\nput name v\u00a0\n\n\n", "U+00A0", "txn")]
    [InlineData("\nput \"na\"me\n\n\n", "after a closing quote", "txn")]
    [InlineData("\nput name v --help\n\n\n", "invalid txn request", "txn")]
    [InlineData("ver(\"name\") = \"0\" && ver(\"b\") = \"9\"\n\nput name v\n", "a line of its own", "txn")]
    [InlineData("\nput name v\n\n\nput other v\n", "after the third empty line", "txn")]
    [InlineData("", "--ignore-lease=false", "put", "name", "v", "--ignore-lease", "false")]
    [InlineData("", "--prev-kv=true", "put", "--prev-kv", "true", "name", "true")]
    [InlineData("", "--prev-kv=true", "del", "name", "--prev-kv", "true")]
    [InlineData("", "--prev-kv=true", "del", "name", "--prev-kv", "yes")]
    [InlineData("", "--keys-only=true", "get", "name", "--keys-only", "True")]
    [InlineData("", "--prev-kv=true", "watch", "name", "--prev-kv", "true")]
    [InlineData("", "--debug=true", "role", "grant-permission", "r", "read", "name", "--debug", "true")]
    [InlineData("", "surplus argument", "get", "name", "b", "c")]
    [InlineData("", "surplus argument", "watch", "name", "b", "c")]
    [InlineData("", "--endpoints", "endpoint", "health", "127.0.0.1:1")]
    public async Task Bad_input_is_explained_and_stores_nothing(string input, string cause, params string[] words)
    {
        ToolRun run = await RunAsync(Encoding.UTF8.GetBytes(input), words);
        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains(cause, run.Error);
        Assert.Equal("", (await RunAsync([], "get", "name")).Output);
    }

    [LinuxFact]
    public async Task A_transaction_in_UTF16_is_refused() =>
        Assert.Contains("UTF-16", (await RunAsync(Encoding.Unicode.GetBytes("\uFEFF\nput a b\n"), "txn")).Error);

    [LinuxTheory]
    [InlineData("put", "switch", "v", "--prev-kv", "true")]
    [InlineData("put", "switch", "--prev-kv", "false")]
    [InlineData("del", "--prev-kv", "true")]
    [InlineData("del", "--range", "--", "tr", "true")]
    [InlineData("get", "--keys-only", "0", "1")]
    [InlineData("member", "list", "--hex", "true")]
    [InlineData("endpoint", "health", "")]
    public async Task Words_that_only_resemble_a_slip_are_accepted(params string[] words) =>
        Assert.Equal(0, (await RunAsync([], words)).ExitCode);

    [LinuxTheory]
    [InlineData("a\u3000z")]
    [InlineData("a\u00a0z")]
    [InlineData("a\vz")]
    public async Task Only_ASCII_blanks_separate_the_words_of_a_transaction(string name)
    {
        string key = $"{Guid.NewGuid()}/";
        await RunAsync(Encoding.UTF8.GetBytes($"\nput {key}{name} 1\nput {key}b 2\n"), "txn");

        ToolRun run = await RunAsync(Encoding.UTF8.GetBytes($"\ndel {key}{name}\n"), "txn");

        Assert.Equal("SUCCESS\n\n1\n", run.Output);
        Assert.Equal($"{key}b\n2\n", (await RunAsync([], "get", "--prefix", key)).Output);
    }

    [LinuxTheory]
    [InlineData("old", "set KEY new --swap-with-value wrong")]
    [InlineData("old", "set KEY new -swap-with-index=1")]
    [InlineData("old", "set KEY new --swap-with-valeu wrong")]
    [InlineData("old", "set KEY new --swap-with-value=")]
    [InlineData("old", "set KEY new --ttl=-1")]
    [InlineData("old", "rm KEY --with-value wrong")]
    [InlineData("old", "rm KEY /other")]
    [InlineData("new", "set KEY new --swap-with-value old")]
    [InlineData("-5", "set KEY -5")]
    [InlineData("--ttl", "set KEY -- --ttl")]
    public async Task A_v2_write_keeps_its_condition_in_any_position(string value, string line)
    {
        string key = $"/{Guid.NewGuid()}";
        await RunV2Async($"set {key} old");

        ToolRun run = await RunV2Async(line.Replace("KEY", key));

        Assert.Equal(value == "old", run.ExitCode != 0);
        Assert.Equal(value + "\n", (await RunV2Async($"get {key}")).Output);

        Task<ToolRun> RunV2Async(string words) => new ToolRun { Environment = { ["ETCDCTL_API"] = "2" } }.RunAsync(
            ["etcdctl", server.Flags[0], "--timeout=30s", "--total-timeout=30s", .. words.Split(' ')]);
    }

    private Task<ToolRun> RunAsync(byte[] input, params string[] words) =>
        new ToolRun { Input = input }.RunAsync(["etcdctl", .. server.Flags, .. words]);
}
