using Netcd.Rpc;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Client.Tests;

public sealed class QuotaTests
{
    [Fact]
    public async Task A_refused_put_leaves_no_lease_and_only_a_refusal_by_a_rate_is_transient()
    {
        using var folder = new TempFolder();
        await File.WriteAllTextAsync(folder["quotas"], "prefix /full/ keys=0\nprefix /slow/ write-rate=1/s");
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: new()
        {
            Configure = options => options with { Limits = options.Limits with { QuotaFile = folder["quotas"] } },
        });
        await using EtcdClient client = etcd.CreateClient();
        var expiring = new PutOptions { TimeToLive = TimeSpan.FromHours(1) };
        await client.PutAsync("/slow/a", new string('x', 1000));

        EtcdException full = await Assert.ThrowsAsync<EtcdException>(() => client.PutAsync("/full/a", "v", expiring));
        EtcdException slow = await Assert.ThrowsAsync<EtcdException>(() => client.PutAsync("/slow/a", "v", expiring));

        Assert.Equal((false, true), (full.IsTransient, slow.IsTransient));
        Assert.Empty((await client.Leases.ListAsync()).Leases);
    }

    [Theory]
    [InlineData("throttled", true)]
    [InlineData("blocked", false)]
    public void A_throttle_is_transient_unless_it_blocks(string verb, bool isTransient) => Assert.Equal(
        isTransient,
        new EtcdException($"etcdserver: an operator has {verb} user \"a\"") { Code = RpcStatusCode.ResourceExhausted }
            .IsTransient);
}
