using Google.Protobuf;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

/// <summary>What a member says about a lease is true on every member. All times are simulated.</summary>
public sealed class LeaseGuaranteeTests
{
    private const long Lease = 1;

    private readonly TestCluster _cluster = new TestCluster(
        5, 3, static o => o.Name == "n2" ? o with { ElectionTimeout = TimeSpan.FromSeconds(10) } : o).Start();

    private TestMember Near => _cluster.Members[0];

    private TestMember Far => _cluster.Members[2];

    [Fact]
    public void Lease_lives_for_the_ttl_that_a_member_with_a_longer_timeout_grants()
    {
        MoveLeader(Near);
        long sent = _cluster.Schedule.Now;

        long ttl = Grant(Far, ttl: 3);

        Assert.Equal(15, ttl);
        Assert.InRange(SecondsUntilExpiry(sent), ttl, ttl + 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Lease_lives_for_the_ttl_of_its_last_renewal_after_a_leader_with_a_longer_timeout_fails(bool restarts)
    {
        MoveLeader(Near);
        Grant(Near, ttl: 8);
        if (restarts)
        {
            _cluster.Agree();
            Far.Stop();
            Far.Start();
            _cluster.Run(() => Far.IsAnnounced);
        }

        MoveLeader(Far);
        long sent = _cluster.Schedule.Now;
        long ttl = _cluster.Do(() => Near.Member!.Leases.KeepAliveAsync(Lease, default).InStep()).Ttl;
        Far.Crash();

        Assert.Equal(8, ttl);
        Assert.InRange(SecondsUntilExpiry(sent), ttl, double.MaxValue);
    }

    [Fact]
    public void Leader_with_a_longer_timeout_does_not_assume_it_of_followers_that_report_none()
    {
        _cluster.Network.Rewrite = static message =>
            message.Type == Raft.MessageType.MsgHeartbeatResp ? message with { RejectHint = 0 } : message;
        MoveLeader(Near);
        Grant(Near, ttl: 2);
        MoveLeader(Far);
        Assert.Equal(2, _cluster.Do(() => Far.Member!.Leases.KeepAliveAsync(Lease, default).InStep()).Ttl);
        _cluster.Network.Isolate(Far.Url, _cluster.Members.Select(static member => member.Url));
        _cluster.RunFor(TimeSpan.FromSeconds(1));
        Assert.True(Far.Member!.Raft.View.IsLeader);

        var renewal = _cluster.Do(() => Far.Member.Leases.KeepAliveAsync(Lease, default).InStep());

        Assert.NotEqual(EtcdError.None, renewal.Error);
    }

    [Fact]
    public void Deposed_leader_does_not_deny_a_lease_that_its_successor_granted()
    {
        MoveLeader(Near);
        _cluster.Network.Isolate(Near.Url, _cluster.Members.Select(static member => member.Url));
        _cluster.Run(() => _cluster.Members.Skip(1).Any(static member => member.Member!.Raft.View.IsLeader));
        Grant(_cluster.Members[1], ttl: 60);
        Assert.True(Near.Member!.Raft.IsConfirmedLeader);

        var (renewal, query) = _cluster.Do(() => Task.FromResult((
            Near.Member.Leases.KeepAliveAsync(Lease, default).InStep(),
            Near.Member.Leases.TimeToLiveAsync(new LeaseTimeToLiveRequest { ID = Lease }, default).InStep())));
        _cluster.RunFor(TimeSpan.FromSeconds(1));
        _cluster.Network.HealAll();

        Assert.Equal((EtcdError.None, 60), _cluster.Do(() => renewal));
        Assert.Equal(60, _cluster.Do(() => query).Status?.GrantedTTL);
    }

    [Fact]
    public void Every_member_reports_a_lease_that_does_not_exist()
    {
        foreach (var leases in _cluster.Members.Select(static member => member.Member!.Leases))
        {
            var request = new LeaseTimeToLiveRequest { ID = Lease };
            Assert.Equal((EtcdError.None, 0), _cluster.Do(() => leases.KeepAliveAsync(Lease, default).InStep()));
            Assert.Equal(-1, _cluster.Do(() => leases.TimeToLiveAsync(request, default).InStep()).Item2?.TTL);
        }
    }

    [Fact]
    public void Expiry_deletes_all_keys_of_a_lease_at_one_revision()
    {
        Grant(Near, ttl: 3);
        foreach (byte key in "abc"u8)
        {
            byte[] put = new PutRequest { Key = ByteString.CopyFrom(key), Lease = Lease }.ToByteArray();
            Assert.Equal(EtcdError.None, _cluster.Do(() => Near.Member!.Kv.PutAsync(put).InStep()).Error);
        }

        long revision = Near.Member!.Store.CurrentRevision;
        SecondsUntilExpiry(since: 0);
        _cluster.Agree();

        Assert.Equal((revision + 1, 0), (Near.Member.Store.CurrentRevision, Near.Member.Store.LiveKeys));
    }

    private long Grant(TestMember member, long ttl)
    {
        var request = new LeaseGrantRequest { ID = Lease, TTL = ttl };
        var result = _cluster.Do(() => member.Member!.Leases.GrantAsync(request).InStep());
        return Assert.IsType<LeaseGrantResponse>(result.Response).TTL;
    }

    private double SecondsUntilExpiry(long since)
    {
        _cluster.Run(() => Near.Member!.Lessor.TryGet(Lease, out _));
        _cluster.Run(() => !Near.Member!.Lessor.TryGet(Lease, out _));
        return TimeSpan.FromTicks(_cluster.Schedule.Now - since).TotalSeconds;
    }

    private void MoveLeader(TestMember target)
    {
        _cluster.Do(() => _cluster.Leader!.Member!.Transfer.MoveAsync(target.Id, CancellationToken.None));
        _cluster.RunFor(TimeSpan.FromSeconds(1));
        Assert.Same(target, _cluster.Leader);
    }
}
