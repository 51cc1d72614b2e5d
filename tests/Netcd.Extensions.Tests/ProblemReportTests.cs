using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Extensions.Tests.Support;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

public sealed class ProblemReportTests
{
    private readonly MemoryLog _log = new();

    [Fact]
    public async Task Health_is_degraded_while_the_database_is_full()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(1, null, new()
        {
            OpenPorts = true,
            QuotaBytes = 200_000,
        });
        using IHost host = HostOf(etcd);
        EtcdClient client = host.Services.GetRequiredService<EtcdClient>();
        await Assert.ThrowsAsync<EtcdException>(() => client.PutAsync("large", new string('x', 300_000)));
        while ((await client.Maintenance.AlarmsAsync()).Alarms.Count == 0)
        {
            // The member raises the alarm in the background.
        }

        HealthReport health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains("NOSPACE", health.Entries["etcd"].Description);
    }

    [Fact]
    public async Task Handler_that_ends_a_mirror_is_logged()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(1, null, new() { OpenPorts = true });
        using IHost host = HostOf(etcd);
        IEtcdClient client = host.Services.GetRequiredService<IEtcdClient>();
        await using EtcdMirror<string> mirror = await client.MirrorAsync(EtcdKeys.Prefix("a/"));
        mirror.Changed += static _ => throw new FormatException("the cause");

        await client.PutAsync("a/1", "x");

        await Assert.ThrowsAsync<FormatException>(() => Soon.Async(mirror.Completion));
        Assert.Matches("Error The mirror of \"a/\" has stopped.* the cause", _log.ToString());
    }

    private IHost HostOf(InMemoryEtcd etcd) => Hosts.Build(
        static services => services.AddEtcdClient(),
        _log,
        ("ConnectionStrings:etcd", etcd.Members[0].Url),
        ("etcd:RequestTimeout", "00:01:00"));
}
