using System.Collections.Concurrent;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.TestSupport;

namespace Netcd.Client.Tests;

/// <summary>A member that is connected and does not answer, as a frozen process, costs no call that could go elsewhere.</summary>
public sealed class SilentMemberTests
{
    private const string Maintenance = "/etcdserverpb.Maintenance/";

    private readonly TaskCompletionSource _probed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<string> _atFrozen = [];
    private volatile bool _isFrozen = true;

    [Fact]
    public async Task Reads_are_answered_by_others()
    {
        await using FakeMember silent = await StartAsync(freezes: true);
        await using FakeMember other = await StartAsync(freezes: false);
        await using EtcdClient client = ClientOf(silent, other);
        Assert.Equal(1, (await client.Kv.GetAsync("a")).Count);
        Assert.Equal(1, (await client.Kv.GetAsync("a")).Count);
        _resumed.SetResult();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Writes_go_to_others_until_it_answers_a_probe(bool hasServed)
    {
        await using FakeMember silent = await StartAsync(freezes: true);
        await using FakeMember other = await StartAsync(freezes: false);
        await using EtcdClient client = ClientOf(silent, other);
        if (hasServed)
        {
            _isFrozen = false;
            using var stop = new CancellationTokenSource();
            Task lost = PutUntilAsync(client, "freeze", stop.Token);
            await Soon.TrueAsync(() => _isFrozen);
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => lost);
        }

        for (int i = 0; i < 4; i++)
        {
            await Soon.Async(client.Kv.PutAsync("meanwhile", ""));
        }

        _resumed.SetResult();
        await Soon.Async(PutUntilAsync(client, "back", default));
        Assert.Equal(hasServed ? ["freeze", "back"] : ["back"], _atFrozen);
    }

    [Fact]
    public async Task Writes_go_only_to_a_proxy_that_reaches_its_cluster()
    {
        await using FakeMember broken = await StartAsync(freezes: true, isProxy: true);
        await using FakeMember healthy = await StartAsync(freezes: false, isProxy: true);
        await using EtcdClient client = ClientOf(broken, healthy);

        for (int i = 0; i < 4; i++)
        {
            await Soon.Async(client.Kv.PutAsync("a", ""));
        }

        Assert.Empty(_atFrozen);
        _resumed.SetResult();
    }

    [Theory]
    [InlineData("Alarm")]
    [InlineData("Downgrade")]
    public async Task Maintenance_calls_that_are_replicated_go_to_others(string method)
    {
        await using FakeMember silent = await StartAsync(freezes: true);
        await using FakeMember other = await StartAsync(freezes: false);
        await using EtcdClient client = ClientOf(silent, other);

        await Soon.Async(method == "Alarm"
            ? (Task)client.Maintenance.DisarmAsync(1, AlarmType.Nospace)
            : client.Maintenance.DowngradeAsync(DowngradeRequest.Types.DowngradeAction.Cancel, ""));

        Assert.Empty(_atFrozen);
        _resumed.SetResult();
    }

    [Fact]
    public async Task Writes_wait_while_nobody_answers()
    {
        await using FakeMember one = await StartAsync(freezes: true);
        await using FakeMember other = await StartAsync(freezes: true);
        await using EtcdClient client = ClientOf(one, other);
        Task late = client.Kv.PutAsync("late", "");
        await Soon.Async(_probed.Task);

        EtcdException failure = await Assert.ThrowsAsync<EtcdException>(
            () => client.WithTimeout(TimeSpan.FromMilliseconds(100)).PutAsync("impatient", ""));

        Assert.Equal((RpcStatusCode.DeadlineExceeded, false), (failure.Code, failure.MayHaveHappened));
        Assert.Empty(_atFrozen);
        _resumed.SetResult();
        await late;
        Assert.Equal(["late"], _atFrozen);
    }

    private static EtcdClient ClientOf(FakeMember first, FakeMember second) =>
        new(new EtcdClientOptions { Endpoints = [first.Endpoint, second.Endpoint], RequestTimeout = null });

    private async Task PutUntilAsync(EtcdClient client, string key, CancellationToken cancellation)
    {
        while (!_atFrozen.Contains(key))
        {
            await client.Kv.PutAsync(key, "", cancellation: cancellation);
        }
    }

    private Task<FakeMember> StartAsync(bool freezes, bool isProxy = false)
    {
        return FakeMember.StartAsync(table => table
            .Unary(FakeMember.Range, RangeRequest.Parser, (_, _) => RespondAsync(new RangeResponse { Count = 1 }))
            .Unary("/etcdserverpb.Cluster/MemberList", MemberListRequest.Parser, (_, _) =>
            {
                _probed.TrySetResult();
                return isProxy
                    ? new(new MemberListResponse { Members = { new Member { Name = "proxy" } } })
                    : RespondAsync(new MemberListResponse());
            })
            .Unary("/etcdserverpb.Lease/LeaseTimeToLive", LeaseTimeToLiveRequest.Parser, (_, _) =>
                RespondAsync(new LeaseTimeToLiveResponse { TTL = -1 }))
            .Unary(Maintenance + "Alarm", AlarmRequest.Parser, (_, _) => WriteAsync("alarm", new AlarmResponse()))
            .Unary(Maintenance + "Downgrade", DowngradeRequest.Parser, (_, _) =>
                WriteAsync("downgrade", new DowngradeResponse()))
            .Unary(FakeMember.Put, PutRequest.Parser, (_, request) =>
                WriteAsync(request.Key.ToStringUtf8(), new PutResponse())));

        ValueTask<T?> WriteAsync<T>(string name, T response)
        {
            if (freezes)
            {
                _atFrozen.Enqueue(name);
                _isFrozen = true;
            }

            return RespondAsync(response);
        }

        async ValueTask<T?> RespondAsync<T>(T response)
        {
            await (freezes && _isFrozen ? _resumed.Task : Task.CompletedTask);
            return response;
        }
    }
}
