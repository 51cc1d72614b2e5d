using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Primitives;
using Netcd.Client;
using Netcd.Embedded;
using Netcd.Extensions.Configuration;
using Netcd.Extensions.Tests.Support;
using Netcd.Processes;
using Netcd.Protocol.Auth;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

/// <summary>Applications start with an embedded member, with invalid settings, or as a limited user.</summary>
public sealed class StartupTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private static readonly EtcdClientOptions Patient = new() { RequestTimeout = Timeout };
    private readonly TempFolder _folder = new();

    private EmbeddedEtcdOptions Member => new() { DataDirectory = _folder["data"] };

    private string Copy => File.ReadAllText(_folder["copy.json"]);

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

    [Fact]
    public async Task A_restart_does_not_save_a_value_that_was_rejected()
    {
        await using var etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient client = etcd.CreateClient(Patient);
        await client.PutAsync("app/Limit", "1");
        using (ConfigurationRoot first = Load())
        using (ChangeToken.OnChange(first.GetReloadToken, () => first.GetValue<int>("Limit")))
        {
            await client.PutAsync("app/Limit", "ten");
            await Soon.TrueAsync(() => File.Exists(_folder["copy.json.rejected"]));
        }

        await client.PutAsync("app/Other", "unrelated");
        Load().Dispose();
        Assert.DoesNotContain("ten", Copy);

        await client.PutAsync("app/Limit", "10");
        Load().Dispose();
        Assert.Contains("10", Copy);
        Assert.False(File.Exists(_folder["copy.json.rejected"]));

        ConfigurationRoot Load() =>
            (ConfigurationRoot)new ConfigurationBuilder().AddEtcd("app/", WithCopy(etcd)).Build();
    }

    [Fact]
    public async Task A_change_between_two_runs_is_used_and_saved_only_if_it_is_valid()
    {
        await using var etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient client = etcd.CreateClient(Patient);
        await RunWithAsync("1");

        Assert.Equal(1, await RunWithAsync("-5"));
        Assert.DoesNotContain("-5", Copy);

        await RunWithAsync("7");
        Assert.Contains("7", Copy);

        async Task<int> RunWithAsync(string limit)
        {
            await client.PutAsync("app/Limit", limit);
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Configuration.AddEtcd("app/", WithCopy(etcd));
            builder.Services.AddEtcdClient().AddSingleton<IEtcdClient>(client)
                .AddOptions<Limits>().Bind(builder.Configuration).Validate(o => o.Limit > 0).ValidateOnStart();
            using IHost host = builder.Build();
            await host.StartAsync();
            await host.StopAsync();
            return host.Services.GetRequiredService<IOptions<Limits>>().Value.Limit;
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

    private Action<EtcdConfigurationOptions> WithCopy(InMemoryEtcd etcd) => options =>
    {
        options.Client = () => etcd.CreateClient(Patient);
        options.LastGoodCopy = _folder["copy.json"];
        options.StartTimeout = Timeout;
    };

    private sealed class Limits
    {
        public int Limit { get; set; }
    }
}
