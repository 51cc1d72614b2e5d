using System.Net;
using Netcd.Core.Runtime.World;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Client;
using Netcd.Rpc.Server;
using Netcd.Server.World;

namespace Netcd.Server.Tests.World;

public sealed class CompletionBatchTests : IAsyncLifetime
{
    private const string Path = "/test.Service/Stream";
    private const int Completions = 100;
    private const int Large = 100_000;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly TaskCompletionSource<RpcCall> _call = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RpcServer _server = null!;
    private RpcChannel _channel = null!;
    private RpcClientStream _stream = null!;

    public async Task InitializeAsync()
    {
        var services = new RpcServiceTable();
        services.BidiStream(Path, async call =>
        {
            await call.ReadAsync();
            _call.SetResult(call);
            await call.ReadAsync();
        });
        var listener = new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Services = services };
        _server = new RpcServer(new RpcServerOptions { Listeners = { listener } });
        await _server.StartAsync();
        _channel = new RpcChannel(listener.BoundEndPoint!, new RpcChannelOptions { StreamWindowSize = 1 << 20 });
        _stream = _channel.OpenStream(Path);
        await _stream.WriteAsync(new byte[1]);
    }

    public async Task DisposeAsync()
    {
        await _stream.DisposeAsync();
        _channel.Dispose();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task Large_response_is_sent_before_the_batch_ends()
    {
        Task<RpcMessage> received = _stream.ReadAsync().AsTask();
        bool arrivedDuringBatch = false;

        await DeliverAsync(Large, number => arrivedDuringBatch |= number == 1 && received.Wait(Limit));

        Assert.True(arrivedDuringBatch);
        Assert.Equal(Large, (await received).Payload.Length);
    }

    [Fact]
    public async Task Large_response_makes_another_thread_share_the_batch()
    {
        var last = new TaskCompletionSource();
        bool wasOvertaken = false;
        int[] deliveries = new int[Completions];

        await DeliverAsync(Large, number =>
        {
            Interlocked.Increment(ref deliveries[number]);
            if (number == 1)
            {
                wasOvertaken = last.Task.Wait(Limit);
            }
            else if (number == Completions - 1)
            {
                last.SetResult();
            }
        });

        Assert.True(wasOvertaken);
        Assert.All(deliveries, static count => Assert.Equal(1, count));
    }

    [Fact]
    public async Task Small_response_leaves_the_batch_on_one_thread()
    {
        int[] threads = new int[Completions];

        await DeliverAsync(100, number => threads[number] = Environment.CurrentManagedThreadId);

        Assert.Single(threads.Distinct());
        Assert.Equal(100, (await _stream.ReadAsync().AsTask().WaitAsync(Limit)).Payload.Length);
    }

    /// <summary>Delivers a batch whose first completion writes a response, and waits for all completions.</summary>
    private async Task DeliverAsync(int responseBytes, Action<int> onDelivery)
    {
        RpcCall call = await _call.Task.WaitAsync(Limit);
        Task written = Task.CompletedTask;
        Completion[] completions = [.. Enumerable.Range(0, Completions).Select(number => new Completion(() =>
        {
            if (number == 0)
            {
                written = call.WriteAsync(new byte[responseBytes]).AsTask();
            }

            onDelivery(number);
        }))];
        var batch = new CompletionBatch();
        Assert.All(completions, completion => Assert.True(batch.TryAdd(completion)));

        await Task.Factory.StartNew(batch.Deliver, TaskCreationOptions.LongRunning);
        await Task.WhenAll(completions.Select(static completion => completion.Delivered)).WaitAsync(Limit);
        await written.WaitAsync(Limit);
    }

    private sealed class Completion(Action work) : ICompletion
    {
        private readonly TaskCompletionSource _delivered = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Delivered => _delivered.Task;

        public void Deliver(bool onThisThread)
        {
            work();
            _delivered.TrySetResult();
        }
    }
}
