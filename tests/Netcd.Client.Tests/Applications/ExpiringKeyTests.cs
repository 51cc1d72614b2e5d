using Netcd.Testing;

namespace Netcd.Client.Tests.Applications;

public sealed class ExpiringKeyTests
{
    private static readonly PutOptions ForAnHour = new() { TimeToLive = TimeSpan.FromHours(1) };

    [Fact]
    public async Task Repeated_puts_keep_only_the_leases_that_have_keys()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient client = etcd.CreateClient(new() { RequestTimeout = null });
        EtcdClient app = client.WithNamespace("app/");
        await app.PutAsync("key", "first", ForAnHour);
        await client.PutAsync("outside", "x", new PutOptions { LeaseId = (await app.GetAsync("key"))!.LeaseId });

        for (int i = 0; i < 5; i++)
        {
            await app.PutAsync("key", "next", ForAnHour);
        }

        Assert.Equal(2, (await client.Leases.ListAsync()).Leases.Count);
        Assert.NotNull(await client.GetAsync("outside"));
        Assert.NotNull(await app.GetAsync("key"));
    }
}
