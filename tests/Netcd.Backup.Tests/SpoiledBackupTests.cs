using System.Text.RegularExpressions;
using Netcd.Backup.Catalog;
using Netcd.Backup.Stores;
using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

/// <summary>
/// A drill that spoils the backup of a real member in several ways. Each time, an alert must fire, <c>doctor</c> must
/// name the cause, and a restore must be exact after its advice.
/// </summary>
public sealed class SpoiledBackupTests : SdkTest, IDisposable
{
    private readonly S3Server _s3 = new();
    private readonly TempFolder _folder = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private EtcdProcess _server = null!;
    private string _location = "";
    private long _revision = 1;

    private string Key => _folder["key"];

    public void Dispose()
    {
        _http.Dispose();
        _s3.Dispose();
        _folder.Dispose();
    }

    [ExtendedTheory]
    [InlineData(false)]
    [InlineData(true)]
    [InlineData(true, true)]
    public async Task Each_way_of_spoiling_a_backup_is_reported_and_can_be_repaired(bool usesS3, bool isMinio = false)
    {
        _s3.IsMinio = isMinio;
        _location = usesS3 ? "s3://bucket/etcd" : _folder["backup"];
        await (usesS3 ? _s3.StartAsync() : Task.CompletedTask);
        File.WriteAllText(Key, new string('a', 32));
        string[] flags =
        [
            "--backup-to", _location, "--backup-key-file", Key, "--backup-interval=200ms", "--backup-proof-interval=2s",
        ];
        await using EtcdProcess server = _server = await EtcdProcess.StartAsync(
            NetcdServer.Path, new EtcdOptions { Arguments = flags, Environment = _s3.Variables });
        IBackupStore store = _s3.Open(_location);
        await RequireExactRestoreAsync();

        await SpoilAsync("EtcdBackupDamaged", "missing file", () => Done(() => store.Delete(NewestCopyIn(store))));
        await RequireExactRestoreAsync();

        await SpoilAsync("EtcdBackupDamaged", "damaged file", () => Done(() => Damage(store, NewestCopyIn(store))));
        await RequireExactRestoreAsync();

        await SpoilAsync(
            "EtcdBackupKeyChanged", "key of n0 has changed", () => File.WriteAllTextAsync(Key, new string('b', 32)));
        await RequireExactRestoreAsync();

        // A directory has no credentials.
        if (usesS3)
        {
            await SpoilAsync("EtcdBackupFailing", "credentials have expired", () => _s3.StartAsync("another-secret"));
            await _s3.StartAsync();
            await RequireExactRestoreAsync();
        }

        await SpoilAsync("EtcdBackupRemoved", "was switched off", () => RestartAsync([]));
        await RestartAsync(flags);
        await RequireExactRestoreAsync();
    }

    private static Task Done(Action action)
    {
        action();
        return Task.CompletedTask;
    }

    private static string NewestCopyIn(IBackupStore store)
    {
        Chain newest = Chain.AllIn(store)[^1];
        return newest.Timeline.PathOf(newest.Copy.Name);
    }

    private static void Damage(IBackupStore store, string name)
    {
        byte[] content = new byte[1 << 20];
        int length = store.Read(name, 0, content);
        content[length / 2] ^= 0xff;
        store.Write(name, [content.AsMemory(0, length)]);
    }

    private async Task SpoilAsync(string alert, string cause, Func<Task> spoil)
    {
        string before = ReadMetrics();
        await spoil();
        string report = "";
        await Soon.TrueAsync(
            () => (report = Regex.Replace(RunCtl("doctor").StdoutText, @"\s+", " ")).Contains(cause),
            () => $"{report}\n{_server.Log.Tail()}");
        AlertRules.RequireFiring(alert, before, ReadMetrics());
    }

    private async Task RequireExactRestoreAsync()
    {
        Assert.Equal(0, RunCtl("put", $"key{++_revision}", "value").ExitCode);
        await Soon.TrueAsync(
            () => ReadMetrics() is var page && page.Contains($"\nnetcd_backup_revision {_revision}\n")
                && page.Contains("\nnetcd_backup_failing 0\n")
                && !page.Contains("\nnetcd_backup_proof_timestamp_seconds 0\n"),
            () => _server.Log.Tail());
        string directory = _folder[$"restored{_revision}"];
        CommandResult restored =
            Run(NetcdServer.Tools.Etcdutl!, "restore", _location, "--key-file", Key, "--data-dir", directory);
        Assert.True(restored.ExitCode == 0, restored.StderrText);

        string keys = RunCtl("export").StdoutText;
        Assert.Contains($"key{_revision}", keys);
        Assert.Equal(keys, RunCtl("export", "--from", $"{directory}/member/snap/db").StdoutText);
    }

    private async Task RestartAsync(string[] flags)
    {
        await _server.TerminateAsync();
        await _server.RestartAsync(arguments: flags);
    }

    private string ReadMetrics()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, _server.ClientUrl + "/metrics");
        using HttpResponseMessage response = _http.Send(request);
        using var reader = new StreamReader(response.Content.ReadAsStream());
        return reader.ReadToEnd();
    }

    private CommandResult RunCtl(params string[] arguments) =>
        Run(NetcdServer.Tools.Etcdctl!, ["--endpoints", _server.Endpoint, "--command-timeout=20s", .. arguments]);

    private CommandResult Run(string program, params string[] arguments) =>
        ProcessRunner.Run(program, arguments, Ctl.Timeout, environment: _s3.Variables);
}
