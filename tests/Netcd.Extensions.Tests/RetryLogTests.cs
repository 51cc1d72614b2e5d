using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Extensions.Tests.Support;
using Netcd.Rpc;

namespace Netcd.Extensions.Tests;

public sealed class RetryLogTests
{
    [Fact]
    public void Calls_that_fail_in_the_same_way_share_one_line()
    {
        var log = new MemoryLog();
        using IHost host = Hosts.Build(static s => s.AddEtcdClient(), log, ("ConnectionStrings:etcd", "127.0.0.1:1"));
        Action<FailedAttempt> report = host.Services.GetRequiredService<EtcdClient>().Options.OnRetry!;

        for (int i = 0; i < 50; i++)
        {
            report(new FailedAttempt($"member {i % 2}", "/a/b", new RpcStatus(RpcStatusCode.Unavailable, "no leader")));
        }

        Assert.Equal(2, log.ToString().Split('\n').Length);
    }
}
