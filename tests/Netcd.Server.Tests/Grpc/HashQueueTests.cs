using Netcd.Core.Membership;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Grpc;

public sealed class HashQueueTests
{
    [Theory]
    [InlineData("Hash")]
    [InlineData("HashKV")]
    public async Task Hash_waits_while_other_hashes_use_all_processors(string method)
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Parse("3.6")!);
        ResourcePool pool = server.Scheduler.Hashes;
        Task<byte[]> hash;
        using (await pool.ReserveAsync(default, new Flow("other", "", ""), pool.Capacity))
        {
            hash = server.Channel.UnaryAsync($"/etcdserverpb.Maintenance/{method}", Array.Empty<byte>()).AsTask();
            await Soon.TrueAsync(() => pool.Waiting == 1);
        }

        Assert.NotEmpty(await Soon.Async(hash));
        Assert.Equal(0, pool.Used);
    }
}
