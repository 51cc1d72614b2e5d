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

    [LinuxFact]
    public async Task Operations_after_the_third_section_cause_a_warning() =>
        Assert.Contains("ignoring the input", (await RunAsync("\n\n\nput a b\n"u8.ToArray(), "txn")).Error);

    [LinuxFact]
    public async Task A_word_after_a_switch_is_not_a_part_of_the_value() =>
        Assert.Equal(0, (await RunAsync([], "put", "switch", "v", "--prev-kv", "true")).ExitCode);

    private Task<ToolRun> RunAsync(byte[] input, params string[] words) =>
        new ToolRun { Input = input }.RunAsync(["etcdctl", .. server.Flags, .. words]);
}
