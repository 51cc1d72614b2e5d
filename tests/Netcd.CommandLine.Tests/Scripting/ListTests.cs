using System.Text.Json;
using Netcd.CommandLine.Tests.Transfer;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

[Collection(nameof(TransferServer))]
public sealed class ListTests(TransferServer server)
{
    [LinuxTheory]
    [InlineData("ls/", "ls/ ls/Api ls/api ls/api/ ls/web-1/ ls/web-2 ls/x[1]")]
    [InlineData("ls/a", "ls/api ls/api/")]
    [InlineData("ls/api/", "ls/api/a/ ls/api/b")]
    [InlineData("ls/ --match=api", "ls/api ls/api/")]
    [InlineData("ls/w --match=web-?", "ls/web-1/ ls/web-2")]
    [InlineData("ls/ --match=*/", "ls/api/ ls/web-1/")]
    [InlineData(@"ls/ --match=x\[*", "ls/x[1]")]
    [InlineData("ls/none/", "")]
    public async Task One_level_is_listed(string arguments, string expected)
    {
        foreach (string key in "/ /Api /api /api/a/deep /api/b /web-1/a /web-2 /x[1]".Split(' '))
        {
            await server.Client.Kv.PutAsync("ls" + key, "v");
        }

        ToolRun run = await server.RunAsync(["ls", .. arguments.Split(' ')]);

        Assert.Equal((0, expected), (run.ExitCode, run.Output.Replace('\n', ' ').Trim()));
    }

    [LinuxFact]
    public async Task A_level_of_several_pages_is_complete()
    {
        string[] level = [.. Enumerable.Range(1000, 1300).Select(static n => $"pages/{n}{(n % 3 == 0 ? "/" : "")}")];
        await server.ImportAsync(TransferServer.Lines(level.SelectMany(static name => name.EndsWith('/')
            ? Enumerable.Range(0, 10).Select(n => $"{name}{n}=v")
            : [$"{name}=v"])));

        using var json = JsonDocument.Parse((await server.RunAsync("ls", "pages/", "-w", "json")).Output);

        Assert.Equal(
            level,
            json.RootElement.GetProperty("entries").EnumerateArray()
                .Select(static e => "pages/" + e.GetProperty("name")));
    }

    [LinuxTheory]
    [InlineData("--match=[ab]*", "supports only * and ?")]
    [InlineData("--match=a/b", "one level")]
    [InlineData("--match=", "needs a pattern")]
    public async Task A_pattern_that_would_silently_miss_keys_is_refused(string flag, string error) =>
        Assert.Contains(error, (await server.RunAsync("ls", flag)).Error);
}
