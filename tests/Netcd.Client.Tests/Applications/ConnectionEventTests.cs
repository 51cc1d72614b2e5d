using System.Collections.Concurrent;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Client.Tests.Applications;

public sealed class ConnectionEventTests
{
    [Fact]
    public async Task Outage_and_recovery_are_reported_even_if_another_handler_throws()
    {
        var states = new ConcurrentQueue<EtcdConnectionState>();
        var errors = new ConcurrentQueue<Exception>();
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync();
        await using IEtcdClient client = etcd.CreateClient(
            new() { RequestTimeout = null, OnBackgroundError = (_, e) => errors.Enqueue(e) });
        client.ConnectionStateChanged += static _ => throw new FormatException();
        client.ConnectionStateChanged += states.Enqueue;

        await using EtcdWatch watch = await client.WatchAsync("key");
        await Soon.TrueAsync(() => states.LastOrDefault() == EtcdConnectionState.Connected);
        await etcd.Members[0].KillAsync();
        await Soon.TrueAsync(() => states.Last() == EtcdConnectionState.Disconnected);
        await etcd.Members[0].RestartAsync();
        await Soon.TrueAsync(() => states.Last() == EtcdConnectionState.Connected);

        Assert.IsType<FormatException>(errors.First());
    }
}
