using System.Diagnostics;
using Netcd.Backup.Catalog;
using Netcd.Backup.Stores;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Interop.Tests.Cluster;
using Netcd.Interop.Tests.Support;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

/// <summary>Continuous backups of real processes; real etcd judges what is restored.</summary>
public sealed class BackupTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public BackupTests() => File.WriteAllText(Key, "q3JbVn0m1o8Zk5yH2tWc7uXe9dLs4aPf6gRi+/TN0vM=\n");

    private string Backup => _folder["backup"];

    private string Key => _folder["key"];

    public void Dispose() => _folder.Dispose();

    [ExtendedFact]
    public async Task After_a_kill_a_time_comes_back_with_its_keys_leases_users_and_hash()
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { Arguments = ["--backup-to", Backup, "--backup-key-file", Key, "--backup-interval=50ms"] });
        await ReachAsync(1);
        await using var client = new EtcdClient(server.Endpoint);
        long revision = await WriteAsync(client);
        await client.Kv.CompactAsync(revision - 1);
        Run(server, "user", "add", "app", "--no-password");
        string before = StateOf(server);
        string moment = $"{DateTimeOffset.UtcNow:O}";
        Run(server, "user", "delete", "app");
        await client.Kv.DeleteAsync(KeyRange.All);
        await ReachAsync(revision + 1);
        DateTimeOffset deleted = DateTimeOffset.UtcNow;
        await Soon.TrueAsync(() => Chains()[0].End > deleted);
        await server.KillAsync();

        Assert.Contains("is encrypted", OwnUtl.Run("restore", Backup, "--data-dir", _folder["new"]).StderrText);
        Assert.False(Path.Exists(_folder["new"]));
        Assert.Contains($"use `--revision {revision + 1} --timeline", OwnUtl.Run("restore", Backup, "--initial-cluster=default=http://localhost:2380,b=http://b:2380").StderrText);
        Assert.Equal(before, await RestoredStateAsync(RealEtcd.V35, "--at", moment));

        Assert.Equal(0, OwnUtl.Run("backup", "verify", Backup, "--key-file", Key).ExitCode);
        File.WriteAllText(Path.Join(Backup, Chains()[0].Timeline.PathOf(Chains()[0].Segments[^1].Name)), "rot");
        Assert.Equal(1, OwnUtl.Run("backup", "verify", Backup, "--key-file", Key).ExitCode);
    }

    [ExtendedTheory]
    [InlineData("3.4")]
    [InlineData("3.5")]
    public async Task Etcdctl_backs_real_etcd_up(string kind)
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(Subject.Named(kind).Etcd);
        await using var client = new EtcdClient(server.Endpoint);
        using Process backup = Process.Start(
            new ProcessStartInfo(OwnCtl.Path, ["--endpoints", server.Endpoint, "backup", Backup, "--key-file", Key, "--interval=50ms"]) { RedirectStandardError = true })!;
        try
        {
            await ReachAsync(1);
            long revision = await WriteAsync(client);
            string before = StateOf(server);
            await client.Kv.DeleteAsync(KeyRange.All);
            await ReachAsync(revision + 1);
            Assert.Equal(before, await RestoredStateAsync(Subject.Named(kind), $"--revision={revision}"));
        }
        finally
        {
            backup.Kill();
            await backup.WaitForExitAsync();
        }
    }

    private static async Task<long> WriteAsync(EtcdClient client)
    {
        await client.Leases.GrantAsync(600, id: 7);
        await client.Kv.PutAsync("leased", "v", lease: 7);
        await Task.WhenAll(Enumerable.Range(0, 100).Select(i => client.Kv.PutAsync($"k{i % 20}", $"{i}")));
        await client.Kv.DeleteAsync(KeyRange.Prefix("k1"));
        return (await client.Kv.Txn().Then(Operation.Put("empty", ""), Operation.Delete("k2"), Operation.Put("b", "2")).CommitAsync()).Header.Revision;
    }

    private static string StateOf(EtcdProcess server) =>
        Run(server, "get", "", "--prefix") + Run(server, "user", "list") + Run(server, "lease", "list") + Run(server, "endpoint", "hashkv").Split(", ")[1];

    private static string Run(EtcdProcess server, params string[] arguments)
    {
        CommandResult result = OwnCtl.RunHere(arguments, null, server.Endpoint, "3");
        Assert.True(result.ExitCode == 0, result.StderrText);
        return result.StdoutText;
    }

    private Chain[] Chains() => Chain.AllIn(new FolderStore(new LocalDisk(), Backup));

    private Task ReachAsync(long revision) => Soon.TrueAsync(() => Chains().Any(chain => chain.LastRevision >= revision));

    private async Task<string> RestoredStateAsync(Toolset kind, params string[] moment)
    {
        CommandResult restored = OwnUtl.Run(
            ["restore", Backup, "--key-file", Key, "--data-dir", _folder["new"], "--bump-revision=0", .. moment]);
        Assert.True(restored.ExitCode == 0, restored.StderrText);
        await using EtcdProcess server = await EtcdProcess.StartAsync(kind.Etcd, new EtcdOptions { DataDirectory = _folder["new"] });
        return StateOf(server);
    }
}
