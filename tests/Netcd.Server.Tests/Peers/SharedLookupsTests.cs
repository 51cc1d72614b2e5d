using Netcd.Rpc.Connections;

namespace Netcd.Server.Tests.Peers;

public sealed class SharedLookupsTests
{
    [Fact]
    public async Task Callers_share_a_running_lookup_but_not_a_finished_one()
    {
        using var respond = new ManualResetEventSlim();
        int queries = 0;
        var lookups = new SharedLookups<int>(_ => respond.Wait(Timeout.Infinite) ? ++queries : 0);

        Task<int> abandoned = lookups.GetAsync("peer", new CancellationToken(canceled: true));
        Task<int[]> waiting = Task.WhenAll(lookups.GetAsync("peer", default), lookups.GetAsync("peer", default));
        respond.Set();

        Assert.True(abandoned.IsCanceled);
        Assert.All(await waiting, static query => Assert.Equal(1, query));
        Assert.Equal(2, await lookups.GetAsync("peer", default));
    }
}
