using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Failover;

/// <summary>Does what an operator does to take three members back to an earlier state, at the same addresses.</summary>
internal sealed class RestoredCluster(
    ProcessCluster cluster, RestoreWay way, string[] flags, string[] login, TempFolder folder)
{
    private readonly Dictionary<ClusterMember, string> _ids =
        cluster.Members.ToDictionary(static member => member, static member => $"{member.Id:x}");

    private string[] _source = [];

    private ClusterMember First => cluster.Members[0];

    private bool IsInPlace => way is RestoreWay.Force or RestoreWay.Takeover;

    /// <summary>Keeps the current state. All restores from files return to the first one that was kept.</summary>
    /// <param name="write">Writes a key, and returns its revision.</param>
    public async Task KeepAsync(Func<Task<long>> write)
    {
        if (IsInPlace)
        {
            await GrowAsync();
            await write();
            Ctl("get", "any");
            await First.Process.TerminateAsync();
        }
        else if (_source.Length == 0)
        {
            await SaveAsync(write);
        }
    }

    /// <summary>Kills all members, and continues from the state that was kept.</summary>
    /// <param name="more">More flags for a restore from files.</param>
    public async Task RestoreAsync(string[] more)
    {
        await Task.WhenAll(cluster.Running.Select(static member => member.Process.KillAsync()));
        if (IsInPlace)
        {
            string lost = string.Join(',', cluster.Members.Skip(1).Select(member => _ids[member]));
            await StartAsync(First, way == RestoreWay.Force
                ? ["--force-new-cluster"]
                : [$"--take-over-from={lost}", "--take-over-accept-loss"]);
            return;
        }

        // The last member is restored only after the others serve.
        await Task.WhenAll(cluster.Members.SkipLast(1).Select(member => RestoreAsync(member, more)));
        await RestoreAsync(cluster.Members[^1], more);
    }

    private static string Require(CommandResult result)
    {
        Assert.True(result.ExitCode == 0, result.StderrText);
        return result.StdoutText;
    }

    private static string InitialCluster(IEnumerable<ClusterMember> members) =>
        "--initial-cluster=" + string.Join(',', members.Select(static m => $"{m.Name}={m.Process.PeerUrl}"));

    // A read also makes sure that the first member has every write so far.
    private string Ctl(params string[] words) =>
        Require(OwnCtl.RunHere([.. words, .. login, "--command-timeout=30s"], null, First.Process.Endpoint, "3"));

    private Task StartAsync(ClusterMember member, params string[] more) =>
        member.Process.RestartAsync(arguments: [.. flags, .. more]);

    private async Task SaveAsync(Func<Task<long>> write)
    {
        string saved = folder["saved"];
        if (way == RestoreWay.Backup)
        {
            await StartAsync(First, $"--backup-to={saved}");
            await Poll.UntilAsync(
                "a full copy", ProcessCluster.Patience,
                () => Task.FromResult(OwnUtl.Run("backup", "verify", saved).ExitCode == 0));
        }

        long revision = await write();
        Ctl(way == RestoreWay.Snapshot ? ["snapshot", "save", saved] : ["get", "any"]);
        if (way != RestoreWay.Snapshot)
        {
            await First.Process.TerminateAsync();
            string[] copy = ["-a", First.Process.DataDirectory, folder["copy"]];
            Assert.Equal(0, ProcessRunner.Run("/bin/cp", copy, ProcessCluster.Patience).ExitCode);
            await StartAsync(First);
        }

        _source = way switch
        {
            RestoreWay.Snapshot => ["snapshot", "restore", saved],
            RestoreWay.Database => ["snapshot", "restore", folder["copy/member/snap/db"], "--skip-hash-check"],
            RestoreWay.Recover => ["recover", folder["copy"]],
            _ => ["restore", saved, $"--revision={revision}"],
        };
    }

    private Task RestoreAsync(ClusterMember member, string[] more)
    {
        Directory.Delete(member.Process.DataDirectory, recursive: true);
        Require(OwnUtl.Run([
            .. _source, $"--name={member.Name}", $"--data-dir={member.Process.DataDirectory}",
            $"--initial-advertise-peer-urls={member.Process.PeerUrl}", InitialCluster(cluster.Members), .. more,
        ]));
        return StartAsync(member);
    }

    private async Task GrowAsync()
    {
        // The flag of the last recovery must not stay.
        await (cluster.Running.Count() == 1 ? StartAsync(First) : Task.CompletedTask);
        foreach (ClusterMember member in cluster.Members.Where(static member => !member.IsRunning))
        {
            Directory.Delete(member.Process.DataDirectory, recursive: true);
            string added = Ctl("member", "add", member.Name, $"--peer-urls={member.Process.PeerUrl}");
            _ids[member] = added.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
            await StartAsync(member, InitialCluster([.. cluster.Running, member]), "--initial-cluster-state=existing");
        }
    }
}
