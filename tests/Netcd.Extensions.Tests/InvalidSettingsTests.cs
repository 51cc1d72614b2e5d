using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Netcd.Client;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

/// <summary>An invalid setting degrades the health check and never replaces the last good copy.</summary>
public sealed class InvalidSettingsTests : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private InMemoryEtcd _cluster = null!;
    private EtcdClient _etcd = null!;
    private string? _copy;
    private volatile string _problem = "";
    private int _limit = 100;

    private string Copy => File.ReadAllText(_copy!);

    public async Task InitializeAsync()
    {
        _copy = _folder["copy.json"];
        _cluster = await InMemoryEtcd.StartAsync();
        _etcd = _cluster.CreateClient(new() { RequestTimeout = null });
        await _etcd.PutAsync("app/Shop/Size", "1");
    }

    public async Task DisposeAsync()
    {
        await _etcd.DisposeAsync();
        await _cluster.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("ten", true)]
    [InlineData("ten", false)]
    [InlineData("500", true)]
    [InlineData(null, true)]
    [InlineData(null, false)]
    public async Task A_host_starts_from_its_copy_until_the_value_is_corrected(string? invalid, bool isRunning)
    {
        using (IHost first = await StartAsync())
        {
            if (!isRunning)
            {
                first.Dispose();
            }

            await (invalid is null ? _etcd.DeleteAsync("app/Shop/Size") : _etcd.PutAsync("app/Shop/Size", invalid));
            await Soon.TrueAsync(() => !isRunning || File.Exists(_copy + ".rejected"));
        }

        using IHost host = await StartAsync();
        Assert.Equal((1, HealthStatus.Degraded), (Size(host), await HealthAsync(host)));
        Assert.Contains("\"1\"", Copy);

        await _etcd.PutAsync("app/Shop/Size", "still wrong");
        await Soon.TrueAsync(() => _problem.Contains("still wrong"));
        Assert.Equal(1, Size(host));

        await _etcd.PutAsync("app/Shop/Size", "2");
        await Soon.TrueAsync(() => !File.Exists(_copy + ".rejected"));
        Assert.Equal((2, HealthStatus.Healthy), (Size(host), await HealthAsync(host)));
    }

    [Fact]
    public async Task Without_a_copy_the_check_is_degraded_from_the_start()
    {
        _copy = null;
        await _etcd.PutAsync("app/Shop/Size", "ten");

        using IHost host = await StartAsync();

        Assert.Equal(HealthStatus.Degraded, await HealthAsync(host));
    }

    [Fact]
    public async Task A_new_version_that_accepts_the_value_starts_with_it()
    {
        (await StartAsync()).Dispose();
        await _etcd.PutAsync("app/Shop/Size", "500");
        (await StartAsync()).Dispose();
        _limit = 1000;

        using IHost host = await StartAsync();

        Assert.Equal((500, HealthStatus.Healthy), (Size(host), await HealthAsync(host)));
        Assert.Contains("500", Copy);
    }

    private static int Size(IHost host) => host.Services.GetRequiredService<IOptionsMonitor<Shop>>().CurrentValue.Size;

    private static async Task<HealthStatus> HealthAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status;

    private async Task<IHost> StartAsync()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddEtcd("app/", options =>
        {
            options.Client = () => _cluster.CreateClient(new() { RequestTimeout = null });
            (options.LastGoodCopy, options.StartTimeout) = (_copy, TimeSpan.FromMinutes(1));
            options.OnProblem = problem => _problem = problem;
        });
        builder.Services.AddEtcdClient().AddSingleton<IEtcdClient>(_etcd);
        builder.Services.AddOptions<Shop>().BindConfiguration("Shop").Validate(o => o.Size > 0 && o.Size < _limit);

        // Neither of these failures is the fault of the settings in etcd.
        builder.Services.AddOptions<Unused>("of a request").BindConfiguration("Shop")
            .Configure(static _ => throw new InvalidOperationException("There is no request."));
        builder.Services.AddOptions<Unused>("unused").BindConfiguration("Other").Validate(static _ => false);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class Unused;

    private sealed class Shop
    {
        public int Size { get; set; }
    }
}
