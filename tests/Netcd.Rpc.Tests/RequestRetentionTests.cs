using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Netcd.Rpc.Client;

namespace Netcd.Rpc.Tests;

public sealed class RequestRetentionTests
{
    private const string Method = "/test.Service/Take";
    private const int Calls = 100;

    private static readonly byte[] Request = new byte[100_000];

    private readonly ConcurrentBag<WeakReference> _buffers = [];
    private readonly TaskCompletionSource _allArrived = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task Finished_calls_of_an_open_connection_do_not_keep_their_requests()
    {
        await using TestServer server = await TestServer.StartAsync(table => table.Unary(Method, async (call, body) =>
        {
            await HoldAsync(body);
            await call.WriteAsync([]);
        }));

        await Soon.In(Task.WhenAll(
            Enumerable.Range(0, Calls).Select(_ => server.Channel.UnaryAsync(Method, Request).AsTask())));

        AssertCollected();
    }

    [Fact]
    public async Task Idle_streams_do_not_keep_their_last_requests()
    {
        await using TestServer server = await TestServer.StartAsync(table => table.BidiStream(Method, async call =>
        {
            await HoldAsync((await call.ReadAsync()).Payload);
            var next = call.ReadAsync();
            await call.WriteAsync([]);
            await next;
        }));
        RpcClientStream[] streams = [.. Enumerable.Range(0, Calls).Select(_ => server.Channel.OpenStream(Method))];

        await Soon.In(Task.WhenAll(streams.Select(static async stream =>
        {
            await stream.WriteAsync(Request);
            await stream.ReadAsync();
        })));

        AssertCollected();
        await Task.WhenAll(streams.Select(static stream => stream.DisposeAsync().AsTask()));
    }

    // The calls overlap, so that each has its own objects and its own buffer.
    private Task HoldAsync(ReadOnlySequence<byte> request)
    {
        Assert.True(MemoryMarshal.TryGetArray(request.First, out ArraySegment<byte> buffer));
        _buffers.Add(new WeakReference(buffer.Array));
        if (_buffers.Count == Calls)
        {
            _allArrived.TrySetResult();
        }

        return _allArrived.Task;
    }

    private void AssertCollected()
    {
        GC.Collect();

        // The last calls may still be ending on the server.
        Assert.InRange(_buffers.Count(static buffer => buffer.IsAlive), 0, Calls / 2);
    }
}
