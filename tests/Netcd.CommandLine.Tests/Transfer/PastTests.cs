using System.Text.Json;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Client.Kv;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.Etcdctl.Past;
using Netcd.Protocol.Mvcc;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Transfer;

/// <summary>history, diff and undelete by time and from a backup.</summary>
public sealed class PastTests
{
    [LinuxFact]
    public async Task The_cluster_and_then_its_backup_answer_by_time()
    {
        await using BackedUpServer server = await BackedUpServer.StartAsync();
        await server.PutAsync("app/limit", "ten");
        await server.PutAsync("app/owner", "billing");
        string first = await server.RecordedTimeAsync();
        await server.PutAsync("app/limit", "twenty");
        await server.Client.Kv.DeleteAsync("app/owner");
        string second = await server.RecordedTimeAsync();
        await server.PutAsync("app/later", "new");

        using var json = JsonDocument.Parse((await server.RunAsync("history", "app/limit", "-w=json")).Output);
        var at = DateTimeOffset.FromUnixTimeMilliseconds(
            json.RootElement.GetProperty("changes")[0].GetProperty("at").GetInt64());
        Assert.InRange(at, DateTimeOffset.Parse(first).AddSeconds(-1), DateTimeOffset.Now);
        Assert.Contains("+ twenty", (await server.RunAsync("diff", "app/", "--from=1 day ago")).Output);

        await server.CompactAsync();
        foreach (string command in (string[])["history app/owner", "diff --from=3", "undelete app/owner"])
        {
            Assert.Contains("--backup", (await server.RunAsync(command.Split(' '))).Error);
        }

        ToolRun history = await server.RunAsync(["history", "app/owner", .. server.Backup]);
        Assert.Equal((0, "5 T deleted\n3 T created billing\n"), (history.ExitCode, WithoutTimes(history)));
        ToolRun diff = await server.RunAsync(["diff", "app/", "--from", first, "--to", second, .. server.Backup]);
        Assert.Equal(
            (1, "changed app/limit\n- ten\n+ twenty\ndeleted app/owner\n- billing\n"), (diff.ExitCode, diff.Output));
        ToolRun reversed = await server.RunAsync(["diff", "app/o", "--from=5", "--to=3", .. server.Backup]);
        Assert.Equal("created app/owner\n+ billing\n", reversed.Output);
        foreach (string outside in (string[])["2001-01-01", "2999-01-01"])
        {
            ToolRun refused = await server.RunAsync(["diff", "--from", outside, .. server.Backup]);
            Assert.Equal((2, true), (refused.ExitCode, refused.Error.Contains("does not cover")));
        }

        Assert.Contains("is encrypted", (await server.RunAsync("history", "a", "--backup", server.Location)).Error);
        Assert.Equal("app/owner\n", (await server.RunAsync(["undelete", "app/owner", .. server.Backup])).Output);
        Assert.Equal("app/owner\nbilling\n", (await server.RunAsync("get", "app/owner")).Output);
    }

    [LinuxFact]
    public async Task Undelete_continues_the_backup_with_the_cluster_and_overwrites_nothing()
    {
        await using BackedUpServer server = await BackedUpServer.StartAsync();
        await server.PutAsync("app/a", "old");
        await server.PutAsync("app/b", "old");
        await server.CompactAsync();
        await server.Process.RestartAsync(arguments: []);
        await server.PutAsync("app/a", "last");
        await server.Client.Kv.DeleteAsync(KeyRange.Prefix("app/"));
        await server.PutAsync("app/b", "new");

        ToolRun run = await server.RunAsync(["undelete", "--prefix", "app/", .. server.Backup]);

        Assert.Equal((0, "app/a\n"), (run.ExitCode, run.Output));
        Assert.Equal("app/a\nlast\napp/b\nnew\n", (await server.RunAsync("get", "--prefix", "app/")).Output);
    }

    [LinuxFact]
    public async Task A_gap_is_reported_unless_a_full_copy_bridges_it()
    {
        await using BackedUpServer server = await BackedUpServer.StartAsync();
        foreach (string value in (string[])["a", "b", "c"])
        {
            await server.PutAsync("key", value);
            await server.RecordedAsync();
        }

        await server.Process.RestartAsync();
        await Soon.TrueAsync(() => server.Chains.Length == 2);
        await server.PutAsync("key", "d");
        await server.RecordedAsync();
        await server.CompactAsync();
        string[] history = ["history", "key", .. server.Backup];
        Assert.Equal(
            "5 T changed d\n4 T changed c\n3 T changed b\n2 T created a\n",
            WithoutTimes(await server.RunAsync(history)));

        Lose(server, revision: 3);
        ToolRun bridged = await server.RunAsync(history);
        Assert.Equal(
            (0, "5 T changed d\n4 - changed c\n3 - changed b\n2 T created a\n"),
            (bridged.ExitCode, WithoutTimes(bridged)));

        await server.Process.KillAsync();
        Lose(server, revision: 5);
        ToolRun cut = await server.RunAsync(history);
        Assert.Equal(
            (1, true, false), (cut.ExitCode, cut.Error.Contains("has a gap"), cut.Output.Contains("changed d")));
        Assert.Contains("has a gap", (await server.RunAsync(["diff", "--from=2", .. server.Backup])).Error);
    }

    [LinuxFact]
    public async Task Changes_that_were_compacted_while_nothing_recorded_them_are_a_gap()
    {
        await using BackedUpServer server = await BackedUpServer.StartAsync();
        await server.PutAsync("gone", "v");
        await server.PutAsync("key", "a");
        await server.RecordedAsync();
        await server.PutAsync("key", "b");
        await server.Client.Kv.DeleteAsync("gone");
        await server.CompactAsync();
        await server.Process.RestartAsync();
        await Soon.TrueAsync(() => server.Chains.Length == 2);
        await server.PutAsync("key", "c");
        await server.RecordedAsync();
        Lose(server, revision: 4);

        ToolRun history = await server.RunAsync(["history", "key", .. server.Backup]);

        Assert.Equal((1, true), (history.ExitCode, history.Error.Contains("from revision 4 to 6")));
        Assert.Contains("has a gap", (await server.RunAsync(["undelete", "gone", .. server.Backup])).Error);
        Assert.Equal(
            "deleted gone\n- v\n", (await server.RunAsync(["diff", "g", "--from=3", .. server.Backup])).Output);
    }

    [LinuxFact]
    public async Task Undelete_reads_older_files_only_for_an_older_deletion()
    {
        await using BackedUpServer server = await BackedUpServer.StartAsync();
        await server.PutAsync("old", "v");
        await server.Client.Kv.DeleteAsync("old");
        await server.PutAsync("new", "v");
        await server.CompactAsync();
        await server.Process.RestartAsync();
        await Soon.TrueAsync(() => server.Chains.Length == 2);
        long deleted = (await server.Client.Kv.DeleteAsync("new")).Header.Revision;
        await server.CompactAsync();
        Assert.Equal("old\n", (await server.RunAsync(["undelete", "old", "--dry-run", .. server.Backup])).Output);

        // A read of this file would cause a warning.
        Chain first = server.Chains[0];
        File.WriteAllText(Path.Join(server.Location, first.Timeline.PathOf(first.Copy.Name)), "damaged");
        foreach (string[] words in (string[][])[["new"], ["--prefix", "n", $"--since={deleted}"]])
        {
            ToolRun run = await server.RunAsync(["undelete", "--dry-run", .. words, .. server.Backup]);
            Assert.Equal((0, "new\n", false), (run.ExitCode, run.Output, run.Error.Contains("damaged")));
        }
    }

    [LinuxFact]
    public async Task Undelete_refuses_the_backup_of_another_cluster()
    {
        await using BackedUpServer other = await BackedUpServer.StartAsync();
        await using BackedUpServer server = await BackedUpServer.StartAsync();
        await other.PutAsync("key", "theirs");
        await other.Client.Kv.DeleteAsync("key");
        await other.RecordedAsync();

        ToolRun run = await server.RunAsync(["undelete", "key", .. other.Backup]);

        Assert.Equal((1, true), (run.ExitCode, run.Error.Contains("not that of this cluster")));
        Assert.Equal("", (await server.RunAsync("get", "key")).Output);
    }

    [LinuxFact]
    public async Task A_backup_that_had_a_revision_before_the_member_started_is_that_of_a_twin()
    {
        await using BackedUpServer server = await BackedUpServer.StartAsync();
        await server.PutAsync("key", "v");
        await server.RecordedAsync();
        Chain own = server.Chains[^1];
        TimeSpan hour = TimeSpan.FromHours(1);
        Chain twin = own with
        {
            Copy = own.Copy with { Time = own.Copy.Time - hour },
            Segments = [.. own.Segments.Select(segment => segment with { To = segment.To - hour })],
        };
        var check = new BackupClockCheck(server.Client);

        Assert.Null(await check.FindMismatchAsync(own, (2, own.End), hasWitness: true));
        Assert.NotNull(await check.FindMismatchAsync(twin, null, hasWitness: false));
        Assert.NotNull(await check.FindMismatchAsync(own, (2, own.End + hour), hasWitness: true));
    }

    [Fact]
    public void Versions_that_exceed_the_memory_are_merged_by_key()
    {
        using var versions = new KeyVersions(runBytes: 40_000);
        var random = new Random(1);
        string AnyKey() => $"{random.Next(900)}";
        KeyValue[] pairs =
        [
            .. Enumerable.Range(1, 5000).Select(i =>
                new KeyValue { Key = ByteString.CopyFromUtf8(AnyKey()), ModRevision = i, Version = i % 3 }),
        ];
        Array.ForEach(pairs, versions.Add);

        Assert.Equal(
            pairs.GroupBy(static pair => pair.Key.ToStringUtf8()).OrderBy(static key => key.Key, StringComparer.Ordinal)
                .Select(static key => (key.LastOrDefault(static p => p.Version == 0)?.ModRevision, key.Last())),
            versions.LastOfEachKey(static v => v.IsDeletion, static _ => true)
                .Select(last => (last.First?.Revision, versions.Load(last.Second!.Value))));
    }

    private static string WithoutTimes(ToolRun run) => Regex.Replace(run.Output, @"\S+T\S+Z", "T");

    private static void Lose(BackedUpServer server, long revision)
    {
        Chain chain = server.Chains.First(chain => chain.Copy.Revision < revision && revision <= chain.LastRevision);
        string name = chain.Segments.First(segment => segment.Revision >= revision).Name;
        File.Delete(Path.Join(server.Location, chain.Timeline.PathOf(name)));
    }
}
