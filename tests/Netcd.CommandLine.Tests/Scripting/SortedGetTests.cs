using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

[Collection(nameof(SharedServer))]
public sealed class SortedGetTests(SharedServer server)
{
    [LinuxTheory]
    [InlineData("CREATE")]
    [InlineData("MODIFY")]
    [InlineData("VALUE")]
    public async Task A_limit_applies_after_sorting_also_without_an_order(string target)
    {
        string prefix = $"/{Guid.NewGuid():N}/";
        foreach ((int index, char key) in "fedcba".Index())
        {
            await RunAsync("put", prefix + key, $"{index}");
        }

        ToolRun run = await RunAsync("get", prefix, "--prefix", "--keys-only", "--limit=2", $"--sort-by={target}");

        Assert.Equal($"{prefix}f\n\n{prefix}e\n\n", run.Output);
    }

    private Task<ToolRun> RunAsync(params string[] words) =>
        new ToolRun().RunAsync(["etcdctl", .. server.Flags, .. words]);
}
