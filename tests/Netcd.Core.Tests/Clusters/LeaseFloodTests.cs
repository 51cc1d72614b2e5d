using Netcd.Core.Api;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Thousands of lease calls arrive at a follower at once. All times are simulated.</summary>
public sealed class LeaseFloodTests
{
    private const long Lease = 1;
    private const int Calls = 2000;

    private readonly TestCluster _cluster = new TestCluster(1, 3).Start();
    private readonly TestMember _follower;

    public LeaseFloodTests()
    {
        _follower = _cluster.Members.First(member => member != _cluster.Leader);
        _cluster.Do(async () => await Leases.GrantAsync(new LeaseGrantRequest { ID = Lease, TTL = 60 }));
        _cluster.Agree();
    }

    private LeaseApi Leases => _follower.Member!.Leases;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Follower_forwards_a_limited_number_and_lets_another_client_pass(bool renews)
    {
        (int connections, int ahead, EtcdError[] results) = _cluster.Do(async () =>
        {
            int before = _cluster.Network.CallsOnTheWay;
            Task<EtcdError>[] flood = Flood(renews);
            int opened = _cluster.Network.CallsOnTheWay - before;
            Assert.Equal(EtcdError.None, await CallAsync("modest", renews: true));
            return (opened, flood.Count(static call => call.IsCompleted), await Task.WhenAll(flood));
        });

        Assert.Equal(RequestScheduler.MaxForwards, connections);
        Assert.InRange(ahead, 0, Calls / 2);
        Assert.Equal([EtcdError.None], results.Distinct());
    }

    [Fact]
    public void Slow_responses_do_not_hold_back_the_other_renewals()
    {
        _cluster.Network.CallTime = TimeSpan.FromMilliseconds(700);
        long started = _cluster.Schedule.Now;

        Assert.Equal([EtcdError.None], _cluster.Do(() => Task.WhenAll(Flood(renews: true))).Distinct());

        Assert.InRange(TimeSpan.FromTicks(_cluster.Schedule.Now - started).TotalSeconds, 0.7, 1.7);
    }

    [Fact]
    public void Waiting_renewals_reach_the_next_leader()
    {
        _cluster.Leader!.Crash();

        Assert.Equal([EtcdError.None], _cluster.Do(() => Task.WhenAll(Flood(renews: true))).Distinct());
    }

    [Fact]
    public void Without_a_quorum_all_renewals_fail_within_one_timeout()
    {
        _cluster.Members.Where(member => member != _follower).ToList().ForEach(static member => member.Crash());
        long started = _cluster.Schedule.Now;

        Assert.Equal([EtcdError.NoLeader], _cluster.Do(() => Task.WhenAll(Flood(renews: true))).Distinct());

        Assert.InRange(TimeSpan.FromTicks(_cluster.Schedule.Now - started).TotalSeconds, 5, 8);
        Assert.Equal(0, _follower.Member!.Scheduler.Forwards.Used);
    }

    private Task<EtcdError>[] Flood(bool renews) =>
        [.. Enumerable.Range(0, Calls).Select(_ => CallAsync("greedy", renews))];

    private async Task<EtcdError> CallAsync(string client, bool renews)
    {
        var origin = new RequestOrigin(new NamedCalls([]), client);
        return renews
            ? (await Leases.KeepAliveAsync(default, Lease, origin, CancellationToken.None)).Error
            : (await Leases.TimeToLiveAsync(default, new() { ID = Lease }, origin, CancellationToken.None)).Error;
    }
}
