using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Client.Concurrency;
using Netcd.Extensions.Tests.Support;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

public sealed class HostFaultTests(RunningMember member) : IClassFixture<RunningMember>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task After_a_password_change_the_settings_follow_or_health_is_degraded(bool sharesConnection)
    {
        string password = "one";
        await using InMemoryEtcd cluster =
            await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true, RootPassword = password });
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(
            [new("ConnectionStrings:etcd", $"{cluster.Members[0].Url};User=root;Password=one;RequestTimeout=0:1:0")]);
        builder.Configuration.AddEtcd("app/", source =>
        {
            source.StartTimeout = TimeSpan.FromMinutes(1);
            source.Client =
                sharesConnection ? null : () => cluster.CreateClient(new() { User = "root", Password = "one" });
        });
        builder.AddEtcdClient("etcd", options => options with { PasswordProvider = _ => new(password) });
        using IHost host = builder.Build();
        await host.StartAsync();
        EtcdClient etcd = host.Services.GetRequiredService<EtcdClient>();

        await etcd.Auth.ChangePasswordAsync("root", "two");
        password = "two";
        await cluster.Members[0].StopAsync();
        await cluster.Members[0].RestartAsync();
        await etcd.GetAsync("app/Color");
        await etcd.PutAsync("app/Color", "green");

        await Soon.TrueAsync(() => !sharesConnection || builder.Configuration["Color"] == "green");
        await Soon.Async(UntilAsync(sharesConnection ? HealthStatus.Healthy : HealthStatus.Degraded));

        async Task UntilAsync(HealthStatus expected)
        {
            while ((await CheckAsync(host)).Status != expected)
            {
                await Task.Delay(20);
            }
        }
    }

    [Fact]
    public async Task The_start_timeout_spans_several_requests()
    {
        await member.Client.PutAsync("late/Color", "red");
        var wire = new Wire(member.Url);
        var clock = new ManualTimeProvider();
        int attempts = 0;
        wire.Cut();
        IConfigurationBuilder builder = new ConfigurationBuilder().AddEtcd("late/", source =>
        {
            source.StartTimeout = TimeSpan.FromMinutes(2);
            source.Client = () => new EtcdClient(wire.Options with { Clock = clock, OnRetry = _ => attempts++ });
        });
        Task<IConfigurationRoot> loading = Task.Run(builder.Build);
        await AdvanceUntilAsync(TimeSpan.FromSeconds(1), () => attempts > 6);

        wire.Mend();

        await AdvanceUntilAsync(TimeSpan.FromMilliseconds(50), static () => false);
        using var settings = (ConfigurationRoot)await loading;
        Assert.Equal("red", settings["Color"]);

        Task AdvanceUntilAsync(TimeSpan step, Func<bool> condition) => Soon.TrueAsync(() =>
        {
            clock.Advance(step);
            return loading.IsCompleted || condition();
        });
    }

    [Fact]
    public async Task Without_a_cluster_the_job_hears_of_the_shutdown_first_and_no_request_timeout_is_awaited()
    {
        var wire = new Wire(member.Url);
        var leading = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        using IHost host = Hosts.Build(
            services => services.AddSingleton(leading)
                .Configure<HostOptions>(static options => options.ShutdownTimeout = Hour)
                .AddEtcdClient("etcd", _ => wire.Options with { RequestTimeout = Hour })
                .AddEtcdRegistration("shop", static options => options.Addresses.Add("http://127.0.0.1:1"))
                .AddLeaderElected<Job>("shutdown", static options => options.TimeToLive = Hour)
                .AddLeaderElected<Job>("shutdown", static options => options.TimeToLive = Hour),
            null);
        await using EtcdWatch keys = await member.Client.WatchAsync(EtcdKeys.Prefix("s"));
        await host.StartAsync();
        await Soon.Async(keys.Take(3).CountAsync().AsTask());
        CancellationToken job = await Soon.Async(leading.Task);
        wire.Cut();

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        await Soon.TrueAsync(() => job.IsCancellationRequested);
        await Soon.Async(host.StopAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_client_without_endpoints_uses_the_embedded_member(bool isMemberFirst)
    {
        using var directory = new TempFolder();
        using IHost host = Hosts.Build(
            services => _ = isMemberFirst
                ? services.AddEmbeddedEtcd(new() { DataDirectory = directory.Path }).AddEtcdClient()
                : services.AddEtcdClient().AddEmbeddedEtcd(new() { DataDirectory = directory.Path }),
            null,
            ("etcd:RequestTimeout", "01:00:00"));
        await host.StartAsync();

        Assert.Equal(Hour, host.Services.GetRequiredService<EtcdClient>().Options.RequestTimeout);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(host)).Status);
        await host.StopAsync();
    }

    [Fact]
    public async Task The_health_check_takes_a_timeout_and_tags()
    {
        using var dead = new DeadPort();
        using IHost host = Hosts.Build(
            static services => services.AddEtcdClient().ConfigureEtcdHealthCheck(static check =>
            {
                check.Timeout = TimeSpan.FromMilliseconds(50);
                check.Tags.Add("ready");
            }),
            null,
            ("ConnectionStrings:etcd", $"http://{dead.Endpoint};RequestTimeout=01:00:00"));

        HealthReportEntry result = await Soon.Async(CheckAsync(host));

        Assert.Equal(HealthStatus.Unhealthy, result.Status);
        Assert.Equal(["etcd", "ready"], result.Tags.Order());
    }

    private static async Task<HealthReportEntry> CheckAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["etcd"];

    private sealed class Job(TaskCompletionSource<CancellationToken> leading, Leadership term) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            Assert.False(term.Lost.IsCancellationRequested);
            leading.TrySetResult(stoppingToken);
            return Task.Delay(Timeout.Infinite, stoppingToken);
        }
    }
}
