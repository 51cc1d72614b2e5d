using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

/// <summary>What saving and restoring a snapshot do with default flags.</summary>
public sealed class SafeSnapshotTests : IDisposable
{
    private readonly TempFolder _files = new();

    public void Dispose() => _files.Dispose();

    [ExtendedFact]
    public async Task Save_keeps_a_newer_file_and_warns_at_a_member_that_may_be_outdated()
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path);
        await using EtcdProcess empty = await EtcdProcess.StartAsync(NetcdServer.Path);
        await File.WriteAllTextAsync(_files["db"], "no snapshot");
        foreach (string value in (string[])["1", "2"])
        {
            Ctl(server, "put", "k", value);
            Assert.Equal(0, Ctl(server, "snapshot", "save", _files["db"]).ExitCode);
        }

        Assert.Equal([_files["db"]], Directory.GetFiles(_files.Path));
        Assert.Contains(_files["db.revision-3"], Ctl(empty, "snapshot", "save", _files["db"]).StderrText);
        Assert.Equal((1, 3), (RevisionOf(_files["db"]), RevisionOf(_files["db.revision-3"])));

        // A second voter that never starts costs the quorum.
        Ctl(server, "member", "add", "b", $"--peer-urls=http://127.0.0.1:{FreePorts.Take(1)[0]}");
        CommandResult stale = OwnCtl.RunHere(["snapshot", "save", _files["stale"]], null, server.Endpoint, "3");
        Assert.Equal((0, 3), (stale.ExitCode, RevisionOf(_files["stale"])));
        Assert.Contains("may be outdated", stale.StderrText);
        CommandResult accepted = Ctl(server, "snapshot", "save", "--consistency=s", _files["stale"]);
        Assert.Equal((0, false), (accepted.ExitCode, accepted.StderrText.Contains("outdated")));
    }

    [ExtendedFact]
    public async Task Save_at_a_cut_off_member_fails_only_while_another_one_shows_that_it_is_ahead()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(
            new ClusterOptions { Kinds = [.. Enumerable.Repeat(NetcdServer.Tools, 3)], HasRelays = true });
        await cluster.HealthyAsync();
        ClusterMember leader = await cluster.LeaderAsync();
        ClusterMember cutOff = cluster.Members.First(member => member != leader);
        cluster.Network.Isolate(cutOff.Name);
        Assert.Equal(0, Ctl(leader.Process, "put", "k", "v").ExitCode);

        CommandResult behind = Save();
        await Task.WhenAll(cluster.Members.Where(m => m != cutOff).Select(static m => m.Process.KillAsync()));

        Assert.Equal((5, true), (behind.ExitCode, behind.StderrText.Contains("has a higher revision")));
        Assert.Equal(0, Save().ExitCode);

        CommandResult Save() => OwnCtl.RunHere(["snapshot", "save", _files["db"]], null, cutOff.Process.Endpoint, "3");
    }

    [ExtendedFact]
    public async Task A_restore_from_the_database_of_a_killed_member_includes_its_WAL()
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(
            NetcdServer.Path, new EtcdOptions { Arguments = ["--backend-batch-interval=1h"] });
        Ctl(server, "put", "k", "acknowledged");
        await server.KillAsync();
        string database = server.DataDirectory + "/member/snap/db";
        File.Copy(database, _files["copy"]);
        string[] before = DirectoryDigest.Of(server.DataDirectory);

        string replayed = Restore(database, "replayed", "--skip-hash-check");

        Assert.Equal(1_000_000_002, RevisionOf(_files["replayed/member/snap/db"]));
        Assert.Equal(before, DirectoryDigest.Of(server.DataDirectory));
        Assert.Equal(replayed, Restore(_files["copy"], "alone", "--skip-hash-check"));
        Assert.Equal(1_000_000_000, RevisionOf(_files["alone/member/snap/db"]));
    }

    [ExtendedFact]
    public async Task A_restore_raises_the_revision_of_any_data()
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path);
        Ctl(server, "put", "/app/a", "v");
        Ctl(server, "snapshot", "save", _files["db"]);

        string byDefault = Restore(_files["db"], "default");
        string kept = Restore(_files["db"], "kept", "--bump-revision=0");

        Assert.Equal(1_000_000_002, RevisionOf(_files["default/member/snap/db"]));
        Assert.Equal(2, RevisionOf(_files["kept/member/snap/db"]));
        Assert.Equal(kept, byDefault);
        Assert.Equal(kept, Restore(_files["db"], "other", "--bump-revision=5", "--mark-compacted"));
    }

    private static CommandResult Ctl(EtcdProcess server, params string[] words) =>
        OwnCtl.RunHere([.. words, "--command-timeout=20s"], null, server.Endpoint, "3");

    private static long RevisionOf(string path) => long.Parse(
        OwnCtl.RunHere(["export", "--from", path], null, "unused", "3").StderrText.Split(' ')[^1].TrimEnd('.', '\n'));

    /// <summary>Returns the cluster ID.</summary>
    private string Restore(string path, string name, params string[] flags)
    {
        CommandResult result = OwnUtl.Run(["snapshot", "restore", path, "--data-dir", _files[name], .. flags]);
        Assert.True(result.ExitCode == 0, result.StderrText);
        return $"{OwnCheck.Run(_files[name]).GetProperty("clusterID")}";
    }
}
