using System.Collections.Concurrent;
using Google.Protobuf;
using Netcd.Client.Watch;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Client.Tests;

/// <summary>Watches on one stream, against a server whose streams end in all the ways that members and proxies know.</summary>
public sealed class SharedWatchTests
{
    private const string Watch = "/etcdserverpb.Watch/Watch";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly ConcurrentQueue<WatchCreateRequest> _created = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _streams;

    [Fact]
    public async Task Many_watches_need_one_stream()
    {
        // No watch ends before all have begun: a stream without watches is closed.
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using FakeMember member = await ServeAsync(async (create, id, writer) =>
        {
            await begun.Task;
            await writer.WriteAsync(Batch(id, 11));
        });
        await using var client = new EtcdClient(member.Endpoint);
        Task<long[]> watches = Task.WhenAll(Enumerable.Range(0, 300).Select(async i => (await FirstAsync(client, $"key-{i}")).ModRevision));
        begun.SetResult();
        long[] seen = await watches;
        Assert.All(seen, static revision => Assert.Equal(11, revision));
        Assert.Equal(300, _created.Count);
        Assert.Equal(1, _streams);
    }

    [Theory]
    [InlineData(RpcStatusCode.OK)]
    [InlineData(RpcStatusCode.Canceled)]
    [InlineData(RpcStatusCode.Unknown)]
    [InlineData(RpcStatusCode.Internal)]
    [InlineData(RpcStatusCode.DeadlineExceeded)]
    public async Task A_stream_that_ends_unasked_is_opened_again(RpcStatusCode code)
    {
        await using FakeMember member = await ServeAsync((create, id, writer) => create.StartRevision == 0
            ? throw new RpcException(code, "idle for too long")
            : writer.WriteAsync(Batch(id, create.StartRevision)));
        await using var client = new EtcdClient(member.Endpoint);
        Assert.Equal(11, (await FirstAsync(client, "k")).ModRevision);
    }

    [Theory]
    [InlineData("rpc error: code = Unauthenticated desc = etcdserver: invalid auth token")]
    [InlineData("rpc error: code = InvalidArgument desc = etcdserver: revision of auth store is old")]
    [InlineData("rpc error: code = InvalidArgument desc = etcdserver: user name is empty")]
    public async Task A_watch_outlives_the_token_that_it_began_with(string reason)
    {
        int tokens = 0;
        await using FakeMember member = await FakeMember.StartAsync(table => Serve(
            table.Unary("/etcdserverpb.Auth/Authenticate", AuthenticateRequest.Parser, (_, _) => new ValueTask<AuthenticateResponse?>(new AuthenticateResponse { Token = $"token-{++tokens}" })),
            async (call, create, id, writer) =>
            {
                if (call.GetMetadata("token") == "token-1")
                {
                    await writer.WriteAsync(new WatchResponse { Header = FakeMember.Header(10), WatchId = -1, Created = true, Canceled = true, CancelReason = reason });
                    return;
                }

                await writer.WriteAsync(new WatchResponse { Header = FakeMember.Header(10), WatchId = id, Created = true });
                await writer.WriteAsync(Batch(id, 11));
            }));
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = [member.Endpoint], User = "ann", Password = "secret" });
        Assert.Equal(11, (await FirstAsync(client, "k")).ModRevision);
        Assert.Equal(2, tokens);
    }

    [Fact]
    public async Task Watch_ends_when_a_signed_token_that_cannot_be_renewed_is_outdated()
    {
        const string Reason = "rpc error: code = InvalidArgument desc = etcdserver: revision of auth store is old";
        int attempts = 0;
        await using FakeMember member = await FakeMember.StartAsync(table => Serve(table, (_, _, _, writer) =>
            writer.WriteAsync(new WatchResponse
            {
                Header = FakeMember.Header(10),
                WatchId = -1,
                Created = true,
                Canceled = true,
                CancelReason = ++attempts == 1 ? Reason : "the client tried again",
            })));
        var options = new EtcdClientOptions { Endpoints = [member.Endpoint], Token = "header.claims.signature" };
        await using var client = new EtcdClient(options);

        var ended = await Assert.ThrowsAsync<WatchCanceledException>(() => FirstAsync(client, "k"));
        Assert.Equal(Reason, ended.Response.CancelReason);
    }

    [Fact]
    public async Task A_stream_that_breaks_between_two_fragments_brings_no_event_twice()
    {
        await using FakeMember member = await ServeAsync(async (create, id, writer) =>
        {
            if (create.StartRevision == 0)
            {
                WatchResponse first = Batch(id, 11, 12, 12);
                first.Fragment = true;
                await writer.WriteAsync(first);
                throw new RpcException(RpcStatusCode.Unavailable, "going down");
            }

            Assert.Equal(12, create.StartRevision);
            await writer.WriteAsync(Batch(id, 12, 12, 12, 13));
        });
        await using var client = new EtcdClient(member.Endpoint);
        var seen = new List<long>();
        using var stop = new CancellationTokenSource(Patience);
        await foreach (WatchResponse batch in client.Watch.WatchAsync(new WatchCreateRequest { Key = ByteString.CopyFromUtf8("k"), Fragment = true }, null, stop.Token))
        {
            seen.AddRange(batch.Events.Select(static e => e.Kv.ModRevision));
            if (seen[^1] == 13)
            {
                break;
            }
        }

        Assert.Equal([11, 12, 12, 12, 13], seen);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_slow_reader_fills_no_memory_and_misses_nothing(bool isPaced)
    {
        const int last = 100;
        await using FakeMember member = await ServeAsync(async (create, id, writer) =>
        {
            for (long revision = Math.Max(11, create.StartRevision); revision <= last; revision++)
            {
                WatchResponse batch = Batch(id, revision);
                batch.Events[0].Kv.Value = UnsafeByteOperations.UnsafeWrap(new byte[1024 * 1024]);
                await writer.WriteAsync(batch);
            }
        });
        await using var client =
            new EtcdClient(new EtcdClientOptions { Endpoints = [member.Endpoint], PacesWatches = isPaced });
        using var stop = new CancellationTokenSource(Patience);
        var seen = new List<long>();
        await foreach (WatchResponse batch in client.Watch.WatchAsync("k", stop.Token))
        {
            await _ended.Task.WaitAsync(Patience);
            seen.AddRange(batch.Events.Select(static e => e.Kv.ModRevision));
            if (seen[^1] == last)
            {
                break;
            }
        }

        Assert.Equal(Enumerable.Range(11, last - 10).Select(static r => (long)r), seen);

        // Once more each time that the server is quicker than the reader.
        Assert.True(_created.Count > 1);
    }

    private Task<FakeMember> ServeAsync(Func<WatchCreateRequest, long, RpcStreamWriter<WatchResponse>, ValueTask> serve) =>
        FakeMember.StartAsync(table => Serve(table, async (_, create, id, writer) =>
        {
            await writer.WriteAsync(new WatchResponse { Header = FakeMember.Header(10), WatchId = id, Created = true });
            await serve(create, id, writer);
        }));

    private void Serve(RpcServiceTable table, Func<RpcCall, WatchCreateRequest, long, RpcStreamWriter<WatchResponse>, ValueTask> serve) =>
        table.BidiStream<WatchRequest, WatchResponse>(Watch, WatchRequest.Parser, async (call, reader, writer) =>
        {
            Interlocked.Increment(ref _streams);
            for (long id = 0; await reader.ReadAsync() is { } request;)
            {
                if (request.CancelRequest is not null)
                {
                    _ended.TrySetResult();
                }

                if (request.CreateRequest is { } create)
                {
                    _created.Enqueue(create);
                    try
                    {
                        await serve(call, create, id++, writer);
                    }
                    catch (RpcException e)
                    {
                        if (e.Code != RpcStatusCode.OK)
                        {
                            call.Fail(e.Code, e.Message);
                        }

                        return;
                    }
                }
            }
        });

    private static async Task<KeyValue> FirstAsync(EtcdClient client, string key)
    {
        using var stop = new CancellationTokenSource(Patience);
        await foreach (WatchResponse batch in client.Watch.WatchAsync(key, stop.Token))
        {
            return batch.Events[0].Kv;
        }

        throw new InvalidOperationException("the watch ended");
    }

    private static WatchResponse Batch(long id, params long[] revisions) => new()
    {
        Header = FakeMember.Header(revisions[^1]),
        WatchId = id,
        Events = { revisions.Select(static r => new Event { Kv = new KeyValue { Key = ByteString.CopyFromUtf8("k"), ModRevision = r } }) },
    };
}
