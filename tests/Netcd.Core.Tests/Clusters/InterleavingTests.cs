using Google.Protobuf;
using Netcd.Core.Host;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Backend;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Requests that arrive at an awkward moment, which real threads hit only rarely.</summary>
public sealed class InterleavingTests
{
    [Fact]
    public void Leadership_moves_to_a_member_that_has_not_applied_its_promotion_yet()
    {
        TestCluster cluster = new TestCluster(1, 1).Start();
        TestMember first = cluster.Members[0];
        cluster.RunFor(PeerConnections.HealthyAfter);
        Assert.Equal(EtcdError.None, MemberChanges.Add(cluster, 0, "http://n1:2380", isLearner: true));
        TestMember next = cluster.Add(
            "n1", o => o with { IsNewCluster = false, InitialCluster = cluster.InitialCluster + ",n1=http://n1:2380" });
        next.Start();
        cluster.Run(() => next.IsAnnounced);
        cluster.RunFor(PeerConnections.HealthyAfter);
        next.SlowLoop = ("apply", TimeSpan.FromMilliseconds(200));
        Assert.Equal(EtcdError.None, MemberChanges.Promote(cluster, first, next.Id));

        Assert.Equal(EtcdError.None, cluster.Do(() => first.Member!.Transfer.MoveAsync(next.Id, default)));
        Assert.Same(next, cluster.Leader);
    }

    [Fact]
    public void Transfer_to_a_member_that_is_down_holds_writes_back_only_once()
    {
        TestCluster cluster = new TestCluster(2, 3).Start();
        TestMember leader = cluster.Leader!;
        TestMember down = cluster.Members.First(member => member != leader);
        ulong target = down.Id;
        down.Kill();
        Task moving = cluster.Do(() => Task.FromResult(leader.Member!.Transfer.MoveAsync(target, default)));
        cluster.RunFor(leader.Options.ElectionTimeout * 1.5);

        long start = cluster.Clock.GetTimestamp();
        Assert.Equal(EtcdError.None, cluster.Do(() => leader.PutAsync("k", "v")));
        Assert.InRange(cluster.Clock.GetElapsedTime(start), TimeSpan.Zero, leader.Options.HeartbeatInterval);
        Assert.False(moving.IsCompleted);
    }

    [Fact]
    public void Single_member_does_not_read_the_keys_of_a_lease_that_is_gone()
    {
        TestCluster cluster = new TestCluster(3, 1).Start();
        TestMember only = cluster.Members[0];
        EtcdMember member = only.Member!;
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Lease = 7 };
        cluster.Do(async () => await member.Leases.GrantAsync(new LeaseGrantRequest { ID = 7, TTL = 600 }));
        cluster.Do(async () => await member.Kv.PutAsync(put.ToByteArray()));
        Assert.NotNull(only.Local("k"));
        Task<string?>? read = null;
        member.Backend.SetJournal(new LeaseDeletionObserver(() =>
        {
            Assert.False(member.Leases.Lessor.TryGet(7, out _));
            read = only.GetAsync("k");
        }));

        cluster.Do(async () => await member.Leases.RevokeAsync(new LeaseRevokeRequest { ID = 7 }));

        Assert.Null(cluster.Do(() => read!));
        Assert.True(member.Kv.ReadBarrierAsync().IsCompletedSuccessfully, "later reads need no round again");
    }

    [Fact]
    public void Read_that_arrives_after_raft_has_stopped_fails()
    {
        TestCluster cluster = new TestCluster(4, 3).Start();
        EtcdMember member = cluster.Leader!.Member!;
        member.Raft.Stop();

        Assert.Equal(EtcdError.Stopped, cluster.Do(async () => await member.Raft.Reads.WaitAsync()));
    }

    /// <summary>Runs an action in the middle of a revocation, where another thread could serve a request.</summary>
    private sealed class LeaseDeletionObserver(Action onDeleted) : IBackendJournal
    {
        public void Delete(BucketId bucket, ReadOnlySpan<byte> key)
        {
            if (bucket == BucketId.Lease)
            {
                onDeleted();
            }
        }

        public void Put(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
        }

        public void EndEntry(ulong index)
        {
        }

        public void OnReplacing()
        {
        }
    }
}
