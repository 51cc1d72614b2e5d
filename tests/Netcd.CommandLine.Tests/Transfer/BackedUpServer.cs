using Netcd.Backup.Catalog;
using Netcd.Backup.Stores;
using Netcd.Client;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.Processes;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Transfer;

/// <summary>A server of one test, with an encrypted continuous backup.</summary>
internal sealed class BackedUpServer : IAsyncDisposable
{
    private readonly TempFolder _files = new();

    public EtcdProcess Process { get; private set; } = null!;

    public EtcdClient Client { get; private set; } = null!;

    public string Location => _files["backup"];

    /// <summary>The flags that name the backup.</summary>
    public string[] Backup => ["--backup", Location, "--key-file", _files["key"]];

    public Chain[] Chains => Chain.AllIn(new FolderStore(new LocalDisk(), Location));

    public static async Task<BackedUpServer> StartAsync()
    {
        var server = new BackedUpServer();
        await File.WriteAllTextAsync(server._files["key"], new string('k', 32));
        string[] flags =
            [$"--backup-to={server.Location}", $"--backup-key-file={server._files["key"]}", "--backup-interval=20ms"];
        server.Process = await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { Arguments = flags });
        server.Client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [server.Process.ClientUrl], RequestTimeout = TimeSpan.FromMinutes(1) });
        await server.RecordedAsync();
        return server;
    }

    public Task<ToolRun> RunAsync(params string[] words) =>
        new ToolRun().RunAsync(["etcdctl", $"--endpoints={Process.ClientUrl}", "--command-timeout=60s", .. words]);

    public async Task<long> PutAsync(string key, string value) =>
        (await Client.Kv.PutAsync(key, value)).Header.Revision;

    /// <summary>Waits until the backup has the current revision.</summary>
    public async Task RecordedAsync()
    {
        long revision = (await Client.Kv.GetAsync("any")).Header.Revision;
        await Soon.TrueAsync(() => Directory.Exists(Location) && Chains.Any(chain => chain.LastRevision >= revision));
    }

    /// <summary>Waits until the backup covers a time with the current state, and returns that time.</summary>
    /// <remarks>A segment can have changes from after its end, so the current revision alone is not enough.</remarks>
    public async Task<string> RecordedTimeAsync()
    {
        await RecordedAsync();
        DateTimeOffset now = DateTimeOffset.UtcNow;
        await Soon.TrueAsync(() => Chains.Any(chain => chain.End >= now));
        return Chains.Max(static chain => chain.End).ToString("o");
    }

    /// <summary>Compacts all history, once the backup has it.</summary>
    public async Task CompactAsync()
    {
        long revision = await PutAsync("unrelated", "");
        await RecordedAsync();
        await Client.Kv.CompactAsync(revision);
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Process.DisposeAsync();
        _files.Dispose();
    }
}
