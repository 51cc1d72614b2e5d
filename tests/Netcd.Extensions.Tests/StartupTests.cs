using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Embedded;
using Netcd.Extensions.Tests.Support;
using Netcd.Processes;
using Netcd.Protocol.Auth;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

/// <summary>Applications start with an embedded member, or as a limited user.</summary>
public sealed class StartupTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private static readonly EtcdClientOptions Patient = new() { RequestTimeout = Timeout };
    private readonly TempFolder _folder = new();

    private EmbeddedEtcdOptions Member => new() { DataDirectory = _folder["data"] };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Settings_come_from_the_embedded_member_before_the_host_is_built(bool hasConnectionString)
    {
        await using (EmbeddedEtcd earlier = await EmbeddedEtcd.StartAsync(Member))
        {
            await using EtcdClient client = earlier.CreateClient(Patient);
            await client.PutAsync("app/Limit", "1");
        }

        string? url = hasConnectionString ? $"http://127.0.0.1:{FreePorts.Take(1)[0]}" : null;
        var log = new MemoryLog();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddProvider(log).SetMinimumLevel(LogLevel.Debug);
        builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:etcd", url)]);
        builder.Services.AddEmbeddedEtcd(Member with { ClientUrl = url });
        builder.Configuration.AddEtcd("app/", options => options.StartTimeout = Timeout);
        Assert.Equal("1", builder.Configuration["Limit"]);

        await using WebApplication app = builder.Build();
        await app.StartAsync();
        await app.Services.GetRequiredService<EtcdClient>().WithTimeout(Timeout).PutAsync("app/Limit", "2");

        await Soon.TrueAsync(() => app.Configuration["Limit"] == "2");
        Assert.True(log.Has("ready to serve client requests"), log.ToString());
        await app.StopAsync();
    }

    [Fact]
    public async Task A_host_that_never_starts_releases_the_data_directory()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddEmbeddedEtcd(Member);
        builder.Configuration.AddEtcd("app/", options => options.StartTimeout = Timeout);
        builder.Build().Dispose();

        await using EmbeddedEtcd next = await EmbeddedEtcd.StartAsync(Member);
        Assert.False(next.Stopped.IsCompleted);
    }

    [Fact]
    public void A_missing_or_invalid_embedded_member_is_explained()
    {
        Assert.Contains("call builder.Services.AddEmbeddedEtcd before", ErrorWith(_ => { }));
        Assert.Contains("ClientUrl", ErrorWith(services => services.AddEmbeddedEtcd(Member with { ClientUrl = "x" })));

        static string ErrorWith(Action<IServiceCollection> add)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            add(builder.Services);
            return Assert.Throws<InvalidDataException>(() => builder.Configuration.AddEtcd("app/")).Message;
        }
    }

    [Theory]
    [InlineData("3.5")]
    [InlineData("3.7")]
    public async Task The_health_check_of_a_limited_user_is_quiet_and_still_needs_a_quorum(string version)
    {
        await using var etcd = await InMemoryEtcd.StartAsync(
            3, options: new() { OpenPorts = true, RootPassword = "secret", Release = version });
        await using EtcdClient root = etcd.CreateClient(Patient);
        await root.Auth.AddRoleAsync("app");
        await root.Auth.GrantPermissionAsync("app", Permission.Types.Type.Read, EtcdKeys.Prefix("app/"));
        await root.Auth.AddUserAsync("app", "secret");
        await root.Auth.GrantRoleAsync("app", "app");
        var log = new MemoryLog();
        string connection = $"{etcd.Members[0].Url};User=app;Password=secret";
        using IHost host = Hosts.Build(s => s.AddEtcdClient(), log, ("ConnectionStrings:etcd", connection));
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();

        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync()).Status);
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync()).Status);
        Assert.False(log.Has("permission denied"), log.ToString());

        await Assert.ThrowsAnyAsync<EtcdException>(() => host.Services.GetRequiredService<IEtcdClient>().GetAsync("x"));
        Assert.True(log.Has("permission denied"), log.ToString());

        etcd.Members[0].Isolate();
        Assert.Equal(HealthStatus.Unhealthy, (await health.CheckHealthAsync()).Status);
    }

    [Fact]
    public async Task Settings_report_a_revoked_permission_and_continue_when_it_returns()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(options: new() { RootPassword = "secret" });
        await using EtcdClient root = etcd.CreateClient(Patient);
        await root.Auth.AddUserAsync("app", "secret");
        await root.Auth.GrantRoleAsync("app", "root");
        var problem = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var settings = (ConfigurationRoot)new ConfigurationBuilder().AddEtcd("app/", options =>
        {
            options.Client = () => etcd.CreateClient(Patient with { User = "app", Password = "secret" });
            (options.StartTimeout, options.OnProblem) = (Timeout, text => problem.TrySetResult(text));
        }).Build();

        await root.Auth.RevokeRoleAsync("app", "root");
        await root.PutAsync("app/Limit", "1");
        Assert.Contains("permission denied", await Soon.Async(problem.Task));

        await root.Auth.GrantRoleAsync("app", "root");
        await Soon.TrueAsync(() => settings["Limit"] == "1");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_election_that_is_denied_degrades_the_check_until_it_is_permitted(bool hasOtherLeader)
    {
        await using var etcd = await InMemoryEtcd.StartAsync(options: new() { RootPassword = "secret" });
        await using EtcdClient root = etcd.CreateClient(Patient);
        await using IAsyncDisposable? other = hasOtherLeader ? await root.LockAsync("reports") : null;
        await root.Auth.AddUserAsync("app", "secret");
        await using EtcdClient app = etcd.CreateClient(Patient with { User = "app", Password = "secret" });
        using IHost host = Hosts.Build(
            s => s.AddEtcdClient().AddSingleton<IEtcdClient>(app).AddLeaderElected<Reports>("reports"), null);
        await host.StartAsync();

        await host.UntilAsync(HealthStatus.Degraded, "\"reports/\"");
        await root.Auth.GrantRoleAsync("app", "root");
        await host.UntilAsync(HealthStatus.Healthy);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_host_starts_without_the_cluster_and_reports_its_mirror_until_it_has_loaded()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(options: new() { RootPassword = "secret" });
        await using EtcdClient root = etcd.CreateClient(Patient);
        await root.PutAsync("prices/tea", "3");
        await root.Auth.AddUserAsync("app", "secret");
        await using EtcdClient app = etcd.CreateClient(Patient with { User = "app", Password = "secret" });
        await etcd.Members[0].StopAsync();
        using IHost host = Hosts.Build(
            services => services.AddEtcdClient().AddSingleton<IEtcdClient>(app)
                .AddEtcdMirror(EtcdKeys.Prefix("prices/"), static entry => int.Parse(entry.Value)),
            null);

        await Soon.Async(host.StartAsync());

        Assert.Contains("has not loaded", Assert.Single(app.StaleMirrors));
        EtcdMirror<int> prices = host.Services.GetRequiredService<EtcdMirror<int>>();
        await etcd.Members[0].RestartAsync();
        await host.UntilAsync(HealthStatus.Degraded, "prices/");
        Assert.False(prices.IsLoaded);

        await root.Auth.GrantRoleAsync("app", "root");
        await host.UntilAsync(HealthStatus.Healthy);
        Assert.Equal((true, 3), (prices.IsLoaded, prices["prices/tea"]));
    }

    [Fact]
    public void A_second_mirror_of_one_type_needs_a_service_key()
    {
        IServiceCollection services = new ServiceCollection()
            .AddEtcdMirror(EtcdKeys.Prefix("prices/"), static entry => entry.Revision)
            .AddEtcdMirror(EtcdKeys.Prefix("stock/"), static entry => entry.Revision, serviceKey: "stock");

        Exception refusal = Assert.Throws<InvalidOperationException>(
            () => services.AddEtcdMirror(EtcdKeys.Prefix("orders/"), static entry => entry.Revision));

        Assert.Contains("serviceKey", refusal.Message);
    }

    private sealed class Reports : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
