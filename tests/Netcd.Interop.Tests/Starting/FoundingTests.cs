using Netcd.Backup.Catalog;
using Netcd.Backup.Stores;
using Netcd.Interop.Tests.Drills;
using Netcd.Interop.Tests.Support;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Starting;

/// <summary>A member bootstraps no empty or separate cluster in sight of the real one, and the check agrees.</summary>
public sealed class FoundingTests : IAsyncLifetime
{
    private readonly TempFolder _files = new();
    private readonly int[] _ports = FreePorts.Take(6);
    private readonly List<EtcdProcess> _servers = [];

    private string[] Backup => [$"--backup-to={_files["backup"]}", "--backup-interval=50ms"];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_servers.Select(static server => server.DisposeAsync().AsTask()));
        _files.Dispose();
    }

    [ExtendedFact]
    public async Task A_lost_volume_is_refused_beside_its_backup_until_it_is_restored()
    {
        EtcdProcess server = await StartAsync(Member(0, 1, Backup));
        await BackUpAsync(server);
        await server.KillAsync();
        Directory.Delete(server.DataDirectory, recursive: true);

        string refusal = await RefusalAsync(Member(0, 1, Backup));
        Assert.Contains("refusing to bootstrap", Errors(Member(0, 1, [.. Backup, "--initial-cluster-token=other"])));
        Assert.Equal("", Errors(Member(0, 1, ["--backup-to", _files["other"]])));
        Assert.Equal(0, OwnUtl.Run(Advice.CommandIn(refusal, "restore").Split(' ')[1..]).ExitCode);

        Assert.Equal("k\nv\n", Run(await StartAsync(Member(0, 1, Backup)), "get", "k"));
    }

    [ExtendedFact]
    public async Task A_late_initial_member_joins_a_cluster_that_has_backups()
    {
        EtcdProcess[] first = await Task.WhenAll(StartAsync(Member(0, 3, Backup)), StartAsync(Member(1, 3, Backup)));
        await BackUpAsync(first[0]);

        Assert.Equal("", Errors(Member(2, 3, Backup)));
        Assert.Equal("k\nv\n", Run(await StartAsync(Member(2, 3, Backup)), "get", "k"));
    }

    [ExtendedFact]
    public async Task Data_that_is_one_directory_level_off_is_named()
    {
        EtcdProcess server = await StartAsync(Member(0, 1));
        Assert.Equal("", Errors(Member(1, 2) with { DataDirectory = _files["n0/beside-a-running-server"] }));
        Run(server, "put", "k", "v");
        await server.TerminateAsync();

        foreach (string wrong in (string[])[_files.Path, _files["n0/member"], _files["n0/data"]])
        {
            string refusal = await RefusalAsync(Member(0, 1) with { DataDirectory = wrong });
            Assert.Contains($"--data-dir={_files["n0"]}", refusal);
        }

        Assert.Equal("", Errors(Member(1, 2)));
        Directory.CreateDirectory(_files["n0/data/member"]);
        await StartAsync(Member(0, 1) with { DataDirectory = _files["n0/data"] });
    }

    [ExtendedFact]
    public async Task Of_members_that_were_restored_separately_only_the_first_serves()
    {
        EtcdProcess original = await StartAsync(Member(2, 3) with { InitialCluster = null });
        Run(original, "snapshot", "save", _files["db"]);
        await original.KillAsync();
        foreach (string name in (string[])["n0", "n1"])
        {
            Assert.Equal(0, OwnUtl.Run("snapshot", "restore", _files["db"], "--data-dir", _files[name]).ExitCode);
        }

        EtcdProcess first = await StartAsync(Member(0, 3));
        Assert.Contains(first.PeerUrl, await RefusalAsync(Member(1, 3)));

        // The second must not take the place of the first, which may have accepted writes.
        await first.KillAsync();
        await RefusalAsync(Member(1, 3));
        await first.RestartAsync();
        await StartAsync(Member(1, 3) with { InitialCluster = null });
    }

    private static string Run(EtcdProcess server, params string[] words)
    {
        CommandResult result = OwnCtl.RunHere([.. words, "--command-timeout=20s"], null, server.Endpoint, "3");
        Assert.True(result.ExitCode == 0, result.StderrText);
        return result.StdoutText;
    }

    private static string Errors(EtcdOptions member) => OwnCheck.Errors(
        member.DataDirectory!,
        [
            $"--name={member.Name}", $"--initial-cluster={member.InitialCluster}",
            $"--initial-advertise-peer-urls=http://127.0.0.1:{member.Ports!.Value.Peer}", .. member.Arguments,
        ]);

    private EtcdOptions Member(int number, int of, params string[] flags) => new()
    {
        Name = $"n{number}",
        DataDirectory = _files[$"n{number}"],
        Ports = (_ports[number], _ports[3 + number]),
        InitialCluster =
            string.Join(',', Enumerable.Range(0, of).Select(i => $"n{i}=http://127.0.0.1:{_ports[3 + i]}")),
        Arguments = flags,
    };

    private async Task<EtcdProcess> StartAsync(EtcdOptions member)
    {
        _servers.Add(EtcdProcess.Prepare(NetcdServer.Path, member));
        EtcdProcess server = _servers[^1];
        await server.RestartAsync();
        return server;
    }

    /// <summary>Returns the error of a start that must fail, and that the check must then report too.</summary>
    private async Task<string> RefusalAsync(EtcdOptions member)
    {
        await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(member));
        string logged = Advice.Parse(await _servers[^1].Log.LineAsync("\"level\":\"fatal\"")).Text;
        string predicted = Errors(member);
        Assert.NotEqual("", predicted);
        Assert.Contains(predicted, logged);
        return predicted;
    }

    private Task BackUpAsync(EtcdProcess server)
    {
        Run(server, "put", "k", "v");
        return Soon.TrueAsync(
            () => Chain.AllIn(new FolderStore(new LocalDisk(), _files["backup"])).Any(static c => c.LastRevision == 2));
    }
}
