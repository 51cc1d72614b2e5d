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
    [InlineData(
        """{"kind":"A","metadata":{"uid":"1"}}""", """{"kind":"A","metadata":{"uid":"1","deletionTimestamp":"2"}}""")]
    public async Task An_object_returns_as_it_was_before_it_was_Terminating(string active, string marked)
    {
        string key = $"/marked{active.Length}/namespaces/shop";
        foreach (string value in (string[])[active, marked, marked])
        {
            await server.Client.Kv.PutAsync(key, value);
        }

        await server.Client.Kv.DeleteAsync(key);
        ToolRun run = await server.RunAsync("undelete", key);

        Assert.Equal((0, "=" + active), (run.ExitCode, await server.ContentAsync(key)));
    }

    [LinuxFact]
    public async Task JSON_that_only_resembles_an_object_is_an_ordinary_value()
    {
        const string Value = """{"kind":"A","metadata":{"deletionTimestamp":"2026"}}""";
        await server.Client.Kv.PutAsync("/registry/lookalike/a", Value);
        await server.Client.Kv.DeleteAsync("/registry/lookalike/a");

        Assert.Equal(0, (await server.RunAsync("undelete", "--prefix", "/registry/lookalike/")).ExitCode);
        Assert.Equal("a=" + Value, await server.ContentAsync("/registry/lookalike/"));
    }

    [LinuxFact]
    public async Task Overwrite_returns_changed_keys_to_the_moment_and_keeps_newer_ones()
    {
        await server.ImportAsync(Lines("edited/a=1", "edited/b=1", "edited/c=1"));
        long first = (await server.Client.Kv.PutAsync("edited/a", "2")).Header.Revision;
        await server.Client.Kv.PutAsync("edited/a", "3");
        await server.Client.Kv.DeleteAsync("edited/b");
        await server.Client.Kv.PutAsync("edited/d", "new");

        ToolRun ambiguous = await server.RunAsync("undelete", "--prefix", "edited/", "--overwrite");
        Assert.Matches($"(?s)--since={first + 2} .*1 deleted.*--since={first} .*Nothing was", ambiguous.Error);
        Assert.Equal(0, (await server.RunAsync("undelete", "edited/a", "--overwrite")).ExitCode);
        Assert.Equal("a=2 c=1 d=new", await server.ContentAsync("edited/"));

        ToolRun run = await server.RunAsync("undelete", "--prefix", "edited/", "--overwrite", $"--since={first}");
        Assert.Equal((0, "a=1 b=1 c=1 d=new"), (run.ExitCode, await server.ContentAsync("edited/")));
        await FollowAdviceAsync(run);
        Assert.Equal("a=2 c=1 d=new", await server.ContentAsync("edited/"));
    }

    [LinuxTheory]
    [InlineData("10m")]
    [InlineData("2 days ago")]
    [InlineData("2020-03-01 10:05")]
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
