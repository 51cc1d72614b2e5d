using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Tests;

/// <summary>Only upper bounds are checked, because a slow machine makes fewer attempts.</summary>
public sealed class BackoffTests
{
    private int _attempts;

    [Theory]
    [InlineData(1, true, MemberRefusals.NoLeader)]
    [InlineData(1, false, MemberRefusals.NoLeader)]
    [InlineData(2, true, MemberRefusals.NoLeader)]
    [InlineData(2, true, "etcdserver: leader changed")]
    public async Task A_call_that_waits_for_a_leader_backs_off(int endpoints, bool isRead, string reason)
    {
        await using FakeMember first = await RefuseAsync(reason), second = await RefuseAsync(reason);
        await using var etcd = new EtcdClient(new EtcdClientOptions
        {
            Endpoints = [.. new[] { first.Endpoint, second.Endpoint }.Take(endpoints)],
            RequestTimeout = TimeSpan.FromSeconds(1.2),
        });

        await Assert.ThrowsAsync<EtcdException>(() => isRead ? etcd.GetAsync("k") : etcd.PutAsync("k", "v"));

        // The shortest pauses allow seven attempts. A member that responds late causes a second series.
        Assert.InRange(_attempts, 0, 14);
    }

    private Task<FakeMember> RefuseAsync(string reason) => FakeMember.StartAsync(table => table
        .Unary<PutRequest, PutResponse>(FakeMember.Put, PutRequest.Parser, (_, _) => throw Count(reason))
        .Unary<RangeRequest, RangeResponse>(FakeMember.Range, RangeRequest.Parser, (_, _) => throw Count(reason)));

    private RpcException Count(string reason)
    {
        Interlocked.Increment(ref _attempts);
        return new RpcException(RpcStatusCode.Unavailable, reason);
    }
}
