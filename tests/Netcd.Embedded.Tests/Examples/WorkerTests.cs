using Microsoft.Extensions.Time.Testing;
using Netcd.Client;
using Netcd.Testing;

namespace Netcd.Embedded.Tests.Examples;

public class WorkerTests
{
    [Fact]
    public async Task A_worker_that_died_is_forgotten_after_its_lease()
    {
        var clock = new FakeTimeProvider();
        await using var etcd = await InMemoryEtcd.StartAsync(clock: clock);
        await using EtcdClient client = etcd.CreateClient();
        long lease = (await client.Leases.GrantAsync(60)).ID;    // nobody renews it
        await client.PutAsync("workers/1", "here", new PutOptions { LeaseId = lease });

        clock.Advance(TimeSpan.FromSeconds(60));
        await etcd.WaitForExpiryAsync();

        Assert.Null(await client.GetAsync("workers/1"));
    }
}
