using Netcd.Core.Membership;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.World;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.World;

namespace Netcd.Core.Tests.Clusters;

/// <summary>What a leader does for leases while it has committed more than it has applied.</summary>
public sealed class LaggingMemberTests
{
    private const long Lease = 7;

    [Theory]
    [InlineData("3.6", null, false)]
    [InlineData("3.7", null, true)]
    [InlineData("3.7", false, false)]
    [InlineData("3.5", true, true)]
    public void A_known_lease_is_renewed_at_once_when_that_is_wanted(string line, bool? gate, bool atOnce)
    {
        TestMember member = Start(new TestCluster(1, 1, o => o with { Release = EtcdRelease.Parse(line), FastLeaseKeepAlive = gate }), writes: 4);
        ValueTask<(EtcdError, long)> known = member.Member!.Leases.KeepAliveAsync(Lease, default);
        ValueTask<(EtcdError, long)> unknown = member.Member.Leases.KeepAliveAsync(Lease + 1, default);
        Assert.Equal((atOnce, false), (known.IsCompleted, unknown.IsCompleted));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Leases_are_revoked_while_other_requests_are_refused_when_that_is_wanted(bool gate)
    {
        var cluster = new TestCluster(1, 1, o => o with { PriorityRequest = gate });
        cluster.Members[0].Branches = RareBranches.Only(BuggifyPoint.SmallApplyLag);
        TestMember member = Start(cluster, writes: 4);
        Task<EtcdError> put = member.PutAsync("k", "v");
        Task<ApplyResult> revocation = member.Member!.Leases.RevokeAsync(new LeaseRevokeRequest { ID = Lease }).InStep();
        Assert.Equal(EtcdError.TooManyRequests, Now(put));
        Assert.Equal(gate ? null : EtcdError.TooManyRequests, Now(revocation)?.Error);
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, EtcdError.TooManyRequests)]
    internal void Backlog_of_other_clients_refuses_a_write_only_without_fair_scheduling(bool isFair, EtcdError? error)
    {
        TestMember member = Start(new TestCluster(1, 1, o => o with { FairScheduling = isFair }), writes: 6000);

        Assert.Equal(error, Now(member.PutAsync("k", "v")));
    }

    /// <summary>The result, if it is there.</summary>
    private static T? Now<T>(Task<T> work)
        where T : struct => work.IsCompleted ? work.GetAwaiter().GetResult() : null;

    /// <summary>A member with a lease, stopped where it has committed some writes and applied none of them.</summary>
    private static TestMember Start(TestCluster cluster, int writes)
    {
        cluster.Start();
        TestMember member = cluster.Members[0];
        Assert.Equal(EtcdError.None, cluster.Do(async () => (await member.Member!.Leases.GrantAsync(new LeaseGrantRequest { ID = Lease, TTL = 100 })).Error));
        ulong applied = member.Member!.AppliedIndex.Value;
        cluster.Schedule.Add(TimeSpan.Zero, () =>
        {
            for (int i = 0; i < writes; i++)
            {
                _ = member.PutAsync("k", "v");
            }
        });
        cluster.Run(() => member.Member.Raft.CommitIndex == applied + (ulong)writes);
        Assert.Equal(applied, member.Member.AppliedIndex.Value);
        return member;
    }
}
