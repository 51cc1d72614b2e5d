using System.Net;
using System.Net.Sockets;
using Netcd.Client.Connection;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.TestSupport;

namespace Netcd.Client.Tests;

public sealed class RetryTests
{
    private int _dials;

    // Released clients and members use these sentences, so the test must not follow a change of their definition.
    [Theory]
    [InlineData(RpcStatusCode.Unavailable, "rpc not supported for learner")]
    [InlineData(RpcStatusCode.FailedPrecondition, "rpc not supported for learner")]
    [InlineData(RpcStatusCode.Unavailable, "the member is repairing its database")]
    [InlineData(RpcStatusCode.Unavailable, "the member's data directory was deleted or replaced; see the member's log")]
    public async Task A_write_that_a_member_rejects_unread_goes_to_the_next_endpoint(RpcStatusCode code, string reason)
    {
        await using FakeMember learner = await FakeMember.StartAsync(t => t.Unary<PutRequest, PutResponse>(
            FakeMember.Put,
            PutRequest.Parser,
            (_, _) => throw new RpcException(code, $"etcdserver: {reason}")));
        await using FakeMember voter = await FakeMember.StartAsync(static t => t.Unary(
            FakeMember.Put,
            PutRequest.Parser,
            static (_, _) => ValueTask.FromResult<PutResponse?>(new PutResponse { Header = FakeMember.Header(2) })));
        await using var both = new EtcdClient(
            new EtcdClientOptions { Endpoints = [learner.Endpoint, voter.Endpoint], Clock = new ManualTimeProvider() });
        await using var alone = new EtcdClient(new EtcdClientOptions { Endpoints = [learner.Endpoint] });

        Assert.Equal(2, (await both.Kv.PutAsync("a", "b")).Header.Revision);
        Assert.Equal(code, (await Assert.ThrowsAsync<RpcException>(() => alone.Kv.PutAsync("a", "b"))).Code);
    }

    [Fact]
    public async Task A_dead_endpoint_is_passed_over_for_reads_and_writes()
    {
        await using FakeMember member = await FakeMember.StartAsync(static t => t
            .Unary(FakeMember.Put, PutRequest.Parser, static (_, _) => ValueTask.FromResult<PutResponse?>(new PutResponse { Header = FakeMember.Header(2) }))
            .Unary(FakeMember.Range, RangeRequest.Parser, static (_, _) => ValueTask.FromResult<RangeResponse?>(new RangeResponse { Count = 7 })));
        using var dead = new DeadPort();
        var attempts = new List<FailedAttempt>();
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = [dead.Endpoint, member.Endpoint], OnRetry = attempts.Add, Clock = new ManualTimeProvider() });
        Assert.Equal(2, (await client.Kv.PutAsync("a", "b")).Header.Revision);
        Assert.Equal(7, (await client.Kv.GetAsync("a")).Count);
        Assert.Equal(FakeMember.Put, attempts[0].Method);
        Assert.All(attempts, attempt => Assert.Equal((dead.Endpoint, RpcStatusCode.Unavailable), (attempt.Endpoint, attempt.Status.Code)));
    }

    [Fact]
    public async Task When_nobody_answers_the_call_ends_at_its_limit()
    {
        using var dead = new DeadPort();
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = [dead.Endpoint], RequestTimeout = TimeSpan.FromSeconds(3) });
        RpcException e = await Assert.ThrowsAsync<RpcException>(() => client.Kv.PutAsync("a", "b"));
        Assert.Equal((RpcStatusCode.DeadlineExceeded, "context deadline exceeded"), (e.Code, e.Message));
        Assert.Contains("connection refused", e.InnerException!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_call_tries_a_member_whose_backoff_is_longer_than_its_limit()
    {
        var clock = new ManualTimeProvider();
        using var dead = new DeadPort();
        using var calls = new CallRunner(new EtcdClientOptions { Endpoints = [dead.Endpoint], RequestTimeout = TimeSpan.FromSeconds(2), Clock = clock, Dial = DialAsync });
        await using (MemberStream<WatchRequest, WatchResponse> stream = await calls.OpenAsync<WatchRequest, WatchResponse>("/a/b", WatchResponse.Parser, false, default))
        {
            await Assert.ThrowsAsync<RpcException>(async () => await stream.ReadAsync());
            for (int failure = 0; failure < 20; failure++)
            {
                stream.PassOver();
            }
        }

        int before = _dials;
        Task call = calls.CallAsync(FakeMember.Put, default, Repeat.IfUnsent, default);
        clock.Advance(TimeSpan.FromSeconds(0.5));
        await Soon.TrueAsync(() => _dials > before);

        // A failure that nobody observes would be reported to another test of this process.
        calls.Dispose();
        Assert.True(await Record.ExceptionAsync(() => Soon.Async(call)) is ObjectDisposedException or RpcException);

        ValueTask<Stream> DialAsync(EndPoint target, CancellationToken cancellation)
        {
            Interlocked.Increment(ref _dials);
            throw new SocketException((int)SocketError.ConnectionRefused);
        }
    }

    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, 1)]
    public async Task An_unavailable_member_is_asked_again_for_reads_only(bool isRead, int expected)
    {
        int calls = 0;
        void Refuse(RpcCall call)
        {
            if (++calls < 3)
            {
                call.Fail(RpcStatusCode.Unavailable, "etcdserver: leader changed");
            }
        }

        await using FakeMember member = await FakeMember.StartAsync(t => t
            .Unary(FakeMember.Put, PutRequest.Parser, (call, _) => Refused<PutResponse>(call))
            .Unary(FakeMember.Range, RangeRequest.Parser, (call, _) => Refused<RangeResponse>(call)));
        ValueTask<T?> Refused<T>(RpcCall call)
            where T : class, new()
        {
            Refuse(call);
            return ValueTask.FromResult<T?>(new T());
        }

        await using var client = new EtcdClient(member.Endpoint);
        if (isRead)
        {
            await client.Kv.GetAsync("a");
        }
        else
        {
            await Assert.ThrowsAsync<RpcException>(() => client.Kv.PutAsync("a", "b"));
        }

        Assert.Equal(expected, calls);
    }

    [Fact]
    public async Task Other_errors_are_told_at_once()
    {
        await using FakeMember member = await FakeMember.StartAsync(static t => t.Unary<RangeRequest, RangeResponse>(FakeMember.Range, RangeRequest.Parser, static (call, _) =>
        {
            call.Fail(RpcStatusCode.InvalidArgument, "etcdserver: key is not provided");
            return default;
        }));
        await using var client = new EtcdClient(member.Endpoint);
        RpcException e = await Assert.ThrowsAsync<RpcException>(() => client.Kv.GetAsync("a"));
        Assert.Equal("etcdserver: key is not provided", e.Message);
    }

    [Fact]
    public async Task The_caller_can_give_up()
    {
        using var dead = new DeadPort();
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = [dead.Endpoint], RequestTimeout = null });
        using var stop = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => client.Kv.PutAsync("a", "b", cancellation: stop.Token));
    }
}
