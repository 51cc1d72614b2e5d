using Netcd.Client.Kv;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.TestSupport;
using static Netcd.CommandLine.Tests.Transfer.TransferServer;

namespace Netcd.CommandLine.Tests.Transfer;

[Collection(nameof(TransferServer))]
public sealed class UndeleteTests(TransferServer server)
{
    [LinuxFact]
    public async Task A_compaction_during_the_writes_loses_no_value()
    {
        string before = await FillAndDeleteAsync("racing/", valueBytes: 40_000);
        long deleted = await server.RevisionAsync();

        // The command listens for signals from the moment at which it starts to write.
        var run = new ToolRun { OnListening = () => server.Client.Kv.CompactAsync(deleted).Wait() };
        await server.RunAsync(run, "undelete", "--prefix", "racing/");

        Assert.Contains("compacted", (await server.RunAsync("export", "racing/", $"--rev={deleted - 1}")).Error);
        Assert.Equal((0, before), (run.ExitCode, (await server.RunAsync("export", "racing/")).Output));
    }

    [LinuxFact]
    public async Task An_interrupted_undelete_saves_the_remaining_values()
    {
        string before = await FillAndDeleteAsync("saved/", valueBytes: 1);

        ToolRun run = await server.RunAsync(new ToolRun { InterruptAt = "saved/" }, "undelete", "--prefix", "saved/");
        await server.Client.Kv.CompactAsync(await server.RevisionAsync());
        await FollowAdviceAsync(run);

        File.Delete(run.Error.Split('\n')[^3].Split(' ')[^1]);
        Assert.Equal((130, before), (run.ExitCode, (await server.RunAsync("export", "saved/")).Output));
    }

    [LinuxTheory]
    [InlineData("k8s\0\u0012\u0005\n\u0003\n\u0001a", "k8s\0\u0012\t\n\u0007\n\u0001aJ\u0002\b\u0001")]
    [InlineData("""{"metadata":{"deletionTimestamp":null}}""", """{"metadata":{"deletionTimestamp":"2026"}}""")]
    public async Task A_terminating_object_comes_with_the_command_for_its_earlier_value(string active, string marked)
    {
        const string Key = "/registry/namespaces/shop";
        foreach (string value in (string[])[active, marked, marked])
        {
            await server.Client.Kv.PutAsync(Key, value);
        }

        await server.Client.Kv.DeleteAsync(Key);
        ToolRun run = await server.RunAsync("undelete", Key);

        Assert.Contains("is Terminating", run.Error);
        await FollowAdviceAsync(run);
        Assert.Equal("=" + active, await server.ContentAsync(Key));
        await server.Client.Kv.DeleteAsync(Key);
        Assert.Equal("", (await server.RunAsync("undelete", Key)).Error);
    }

    [LinuxTheory]
    [InlineData("10m")]
    [InlineData("2 days ago")]
    public async Task Since_takes_an_age_and_keys_that_exist_again_are_named(string age)
    {
        await server.ImportAsync(Lines($"{age}/a=1", $"{age}/b=2"));
        await server.Client.Kv.DeleteAsync(KeyRange.Prefix($"{age}/"));
        await server.Client.Kv.PutAsync($"{age}/b", "3");

        ToolRun run = await server.RunAsync("undelete", "--prefix", $"{age}/", "--since", age);

        Assert.Equal((0, "a=1 b=3"), (run.ExitCode, await server.ContentAsync($"{age}/")));
        Assert.Contains($"Skipped {age}/b: it exists again", run.Error);
    }

    /// <summary>The keys are long, so that their list fills the output buffer before the last batch.</summary>
    private async Task<string> FillAndDeleteAsync(string prefix, int valueBytes)
    {
        await server.ImportAsync(
            Lines(Enumerable.Range(100, 300).Select(i => $"{prefix}{i,1000}={$"{i}".PadLeft(valueBytes)}")));
        string export = (await server.RunAsync("export", prefix)).Output;
        await server.Client.Kv.DeleteAsync(KeyRange.Prefix(prefix));
        return export;
    }
}
