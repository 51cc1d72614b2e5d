using Microsoft.Extensions.Configuration;
using Netcd.Client;
using Netcd.Core.Host.Offline;
using Netcd.Embedded;
using Netcd.Processes;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

/// <summary>Settings are protected whether or not a restore raises the revision.</summary>
public sealed class RestoredSettingsTests : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly string _url = $"http://127.0.0.1:{FreePorts.Take(1)[0]}";
    private EmbeddedEtcd _server = null!;
    private volatile string _problem = "";

    private string Copy => _folder["copy.json"];

    public static IEnumerable<object[]> Rows =>
        from undone in (string[])["all", "change", "addition"]
        from mode in (string[])["kept", "raised", "raised while stopped"]
        select new object[] { undone, mode };

    public Task InitializeAsync() => StartAsync("old");

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task What_a_restore_undoes_is_kept_or_saved(string undone, string mode)
    {
        await PutAsync(undone == "all" ? "other" : "shop/Currency", "EUR");
        await _server.DisposeAsync();
        File.Copy(_folder["old/member/snap/db"], _folder["saved"]);
        await StartAsync("old");
        await PutAsync(undone == "addition" ? "shop/Later" : "shop/Currency", "USD");
        using ConfigurationRoot first = Load();
        if (mode == "raised while stopped")
        {
            first.Dispose();
        }

        await RestoreAsync(mode == "kept" ? 0 : null);

        using ConfigurationRoot settings = mode == "raised while stopped" ? Load() : first;
        await Soon.TrueAsync(() => _problem.Contains(undone == "all" ? "has no keys" : "previous settings are in"));
        await Soon.TrueAsync(() => settings["Currency"] == (undone == "all" ? "USD" : "EUR"));
        string file = undone == "all" ? Copy : Assert.Single(Directory.GetFiles(_folder.Path, "*.revision-*"));
        Assert.Contains("USD", File.ReadAllText(file));
    }

    private ConfigurationRoot Load() => (ConfigurationRoot)new ConfigurationBuilder().AddEtcd("shop/", options =>
    {
        options.Client = () => new EtcdClient(_url);
        (options.LastGoodCopy, options.StartTimeout) = (Copy, TimeSpan.FromMinutes(1));
        options.OnProblem = problem => _problem += problem;
    }).Build();

    private async Task StartAsync(string directory) =>
        _server = await EmbeddedEtcd.StartAsync(new() { DataDirectory = _folder[directory], ClientUrl = _url });

    private async Task PutAsync(string key, string value)
    {
        await using EtcdClient client = _server.CreateClient();
        await client.PutAsync(key, value);
    }

    private async Task RestoreAsync(ulong? bump)
    {
        await _server.DisposeAsync();
        var options = new SnapshotRestoreOptions
        {
            SnapshotPath = _folder["saved"],
            DataDirectory = _folder["new"],
            SkipHashCheck = true,
            BumpRevision = bump,
        };
        new SnapshotRestore(options, new LocalDisk(), TimeProvider.System, NullLog.Instance).Run();
        await StartAsync("new");
    }
}
