using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Extensions.Configuration;
using Netcd.Extensions.Tests.Support;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

/// <summary>Settings and mirrors show the right keys and are current, or the log and the check say so.</summary>
public sealed class StaleSettingsTests : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly MemoryLog _log = new();
    private InMemoryEtcd _cluster = null!;
    private EtcdClient _etcd = null!;
    private string _url = "";

    private string Copy => _folder["copy.json"];

    public async Task InitializeAsync()
    {
        _cluster = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true });
        _etcd = _cluster.CreateClient(new() { RequestTimeout = null });
        _url = _cluster.Members[0].Url!;
        await _etcd.CommitAsync(new EtcdTransaction().Put("shop/Currency", "EUR").Put("shop/Size", "1"));
    }

    public async Task DisposeAsync()
    {
        await _etcd.DisposeAsync();
        await _cluster.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_cluster_that_comes_back_empty_erases_neither_the_settings_nor_the_copy()
    {
        using IHost host = await StartAsync(Copied("shop/"));

        await LoseDataAsync();

        await host.UntilAsync(HealthStatus.Degraded, "lost its data");
        Assert.Equal("EUR", Setting(host, "Currency"));
        Assert.Contains("EUR", File.ReadAllText(Copy));
        await Soon.TrueAsync(() => _log.Has("Warning The configuration \"shop/\" has no keys"), _log.ToString);

        await _etcd.PutAsync("shop/Size", "2");
        await host.UntilAsync(HealthStatus.Healthy);
        Assert.Equal(("2", null), (Setting(host, "Size"), Setting(host, "Currency")));
        Assert.Contains("EUR", File.ReadAllText(Assert.Single(Directory.GetFiles(_folder.Path, "*.revision-2"))));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public async Task A_host_starts_from_its_copy_beside_a_cluster_that_lost_its_data(int otherWrites)
    {
        (await StartAsync(Copied("shop/"))).Dispose();
        await LoseDataAsync();
        await Task.WhenAll(Enumerable.Range(0, otherWrites).Select(i => _etcd.PutAsync($"other/{i}", "x")));

        using IHost host = await StartAsync(Copied("shop/"));

        Assert.Equal("EUR", Setting(host, "Currency"));
        await host.UntilAsync(HealthStatus.Degraded, "lost its data");
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public async Task A_real_deletion_arrives(bool isRunning, bool isCompacted)
    {
        using IHost first = await StartAsync(Copied("shop/"));
        long length = new FileInfo(Copy).Length;
        if (!isRunning)
        {
            first.Dispose();
        }

        await _etcd.DeleteAsync(EtcdKeys.Prefix("shop/"));
        if (isCompacted)
        {
            await _etcd.Kv.CompactAsync(await _etcd.PutAsync("other", "x"));
        }

        using IHost host = isRunning ? first : await StartAsync(Copied("shop/"));

        // Windows cannot open and replace a file at the same time, so the test waits without opening it.
        await Soon.TrueAsync(() => Setting(host, "Currency") is null && new FileInfo(Copy).Length < length);
        await host.UntilAsync(HealthStatus.Healthy);
        Assert.DoesNotContain("EUR", File.ReadAllText(Copy));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_copy_serves_only_its_own_prefix_and_the_check_reports_its_use(bool isOfEarlierRelease)
    {
        (await StartAsync(Copied("shop/"))).Dispose();
        if (isOfEarlierRelease)
        {
            File.WriteAllText(Copy, """{ "shop/Currency": "EUR" }""");
        }

        (await StartAsync(Copied("prod/"))).Dispose();
        Assert.True(_log.Has("belongs to another"), _log.ToString());

        var wire = new Wire(_url);
        wire.Cut();
        Exception refusal = await Assert.ThrowsAsync<InvalidDataException>(() => StartAsync(Offline("prod/")));
        Assert.Contains("belongs to another", refusal.Message);
        using IHost host = await StartAsync(Offline("shop/"));
        Assert.Equal("EUR", Setting(host, "Currency"));
        await host.UntilAsync(HealthStatus.Degraded, "starts with the copy");
        wire.Mend();
        await host.UntilAsync(HealthStatus.Healthy);

        Action<IConfigurationBuilder> Offline(string prefix) => builder => builder.AddEtcd(prefix, options =>
        {
            options.Client = () => new EtcdClient(wire.Options with { RequestTimeout = null });
            (options.LastGoodCopy, options.StartTimeout) = (Copy, TimeSpan.FromMilliseconds(50));
        });
    }

    [Fact]
    public async Task A_copy_is_not_shared_by_two_sources_or_namespaces()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(Copied("shop/"), Copied("base/")));

        await _etcd.PutAsync("tenant/shop/Currency", "USD");
        _url += ";Namespace=tenant/";
        (await StartAsync(Copied("shop/"))).Dispose();

        Assert.True(_log.Has("belongs to another"), _log.ToString());
        Assert.Contains("EUR", File.ReadAllText(Copy));
    }

    [Theory]
    [InlineData("Namespace")]
    [InlineData("Endpoints")]
    public async Task A_host_does_not_start_with_the_settings_of_other_keys_than_its_client_has(string option)
    {
        using IHost host = Build(
            [static c => c.AddEtcd("shop/", Patient)],
            o => option == "Namespace" ? o with { Namespace = "tenant/" } : o with { Endpoints = ["127.0.0.1:1"] });

        Assert.Contains(option, (await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync())).Message);
    }

    [Fact]
    public async Task Code_may_add_endpoints_of_the_same_cluster()
    {
        using IHost host = Build(
            [static c => c.AddEtcd("shop/", Patient)], o => o with { Endpoints = [_url + "/", "127.0.0.1:1"] });

        await host.StartAsync();

        Assert.Equal("EUR", Setting(host, "Currency"));
    }

    [Fact]
    public async Task An_invalid_document_degrades_the_check_and_stays_out_of_the_log()
    {
        await _etcd.PutAsync("shop.json", "{}");
        using IHost host = await StartAsync(static c => c.AddEtcdJson("shop.json", Patient));

        await _etcd.PutAsync("shop.json", """{ "Stage": test, "Password": "hunter2" }""");

        await Soon.TrueAsync(() => _log.Has("shop.json"));
        Assert.DoesNotContain("hunter2", _log.ToString());
        await host.UntilAsync(HealthStatus.Degraded, "line 1");
        await _etcd.PutAsync("shop.json", "{}");
        await host.UntilAsync(HealthStatus.Healthy);
    }

    [Fact]
    public async Task Of_two_keys_for_one_setting_the_later_write_applies_and_both_are_named()
    {
        using IHost host = await StartAsync(static c => c.AddEtcd("shop/", Patient));

        await _etcd.PutAsync("shop/CURRENCY", "USD");

        await host.UntilAsync(HealthStatus.Degraded, "\"shop/CURRENCY\" and \"shop/Currency\"");
        Assert.Equal("USD", Setting(host, "Currency"));
        await Soon.TrueAsync(() => _log.Has("shop/CURRENCY"));
        await _etcd.DeleteAsync("shop/Currency");
        await host.UntilAsync(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_mirror_with_an_unreadable_value_is_logged_and_degrades_the_check()
    {
        using IHost host = await StartAsync();
        EtcdClient view = host.Services.GetRequiredService<EtcdClient>().WithNamespace("n/");
        await using EtcdMirror<int> mirror = await view.MirrorAsync(EtcdKeys.All, static e => int.Parse(e.Value));

        await view.PutAsync("tea", "ten");
        await host.UntilAsync(HealthStatus.Degraded, "\"tea\"");
        Assert.True(_log.Has("\"tea\""), _log.ToString());
        await view.PutAsync("tea", "10");
        await host.UntilAsync(HealthStatus.Healthy);

        await view.PutAsync("tea", "ten");
        await host.UntilAsync(HealthStatus.Degraded);
        await mirror.DisposeAsync();
        await host.UntilAsync(HealthStatus.Healthy);
    }

    [Theory]
    [InlineData("etcd", "http://127.0.0.1:1;Password=a;hunter=2")]
    [InlineData("etcd", "http://127.0.0.1:1,Password=hunter,User=x")]
    [InlineData("etcd", "http://shop:hunter=@127.0.0.1:1")]
    [InlineData("etcd", "127.0.0.1:1;RequestTimeout=00:00:05 Password=hunter")]
    [InlineData("http://127.0.0.1:1;Password=hunter", "")]
    public async Task No_part_of_a_password_is_repeated_in_an_error(string name, string connection)
    {
        Exception thrown = await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            using IHost host = Hosts.Build(s => s.AddEtcdClient(name), null, ("ConnectionStrings:etcd", connection));
            await host.StartAsync();
        });

        Assert.DoesNotContain("hunter", thrown.ToString());
    }

    private static void Patient(EtcdConfigurationOptions options) => options.StartTimeout = TimeSpan.FromMinutes(1);

    private static string? Setting(IHost host, string key) => host.Services.GetRequiredService<IConfiguration>()[key];

    private Action<IConfigurationBuilder> Copied(string prefix) => builder => builder.AddEtcd(prefix, options =>
    {
        Patient(options);
        options.LastGoodCopy = Copy;
    });

    private Task LoseDataAsync()
    {
        _cluster.Members[0].LoseDisk();
        return _cluster.Members[0].RestartAsync();
    }

    private IHost Build(Action<IConfigurationBuilder>[] sources, Func<EtcdClientOptions, EtcdClientOptions>? code)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:etcd", _url + ";RequestTimeout=0:1:0")]);
        try
        {
            Array.ForEach(sources, add => add(builder.Configuration));
        }
        catch
        {
            builder.Configuration.Dispose();
            throw;
        }

        builder.AddEtcdClient("etcd", code);
        return builder.Build();
    }

    private async Task<IHost> StartAsync(params Action<IConfigurationBuilder>[] sources)
    {
        IHost host = Build(sources, null);
        await host.StartAsync();
        return host;
    }
}
