using System.Buffers;
using System.IO.Pipelines;
using System.Threading.Channels;
using Netcd.Raft;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http;
using Netcd.Server.Peers.Calls;
using Netcd.Server.Peers.Streams;
using Netcd.Server.World;

namespace Netcd.Server.Peers.Links;

/// <summary>
/// One stream that a peer reads from: a queue, and the task that writes it to the response. The messages of a Raft turn
/// are sent in one write, by that turn's thread (<see cref="TurnSignal"/>). The other members are thread-safe.
/// </summary>
internal sealed class OutgoingStream(StreamKind kind, HttpExchange exchange, LinkContext context)
{
    private const int QueueLength = 4096;
    private const int WriteSize = 64 << 10;
    private const int PieceSize = 512 << 10;
    private const int BytesPerTimeout = 128 << 10;
    private const int KeptBuffer = 4 << 20;

    private readonly Channel<Message> _queue = Channel.CreateBounded<Message>(new BoundedChannelOptions(QueueLength) { SingleReader = true });
    private readonly TurnSignal _queued = new();
    private readonly IMessageEncoder _encoder = kind.NewEncoder();
    private readonly CancellationTokenSource _end = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ArrayBufferWriter<byte> _buffer = new(WriteSize);

    /// <summary>Whether messages are left that nobody will write.</summary>
    public bool HasUnsent => _queue.Reader.TryPeek(out _);

    /// <summary>Completes when <see cref="RunAsync"/> has returned.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Queues a message.</summary>
    public SendResult TrySend(in Message message) =>
        TryQueue(message) ? SendResult.Queued
        : _end.IsCancellationRequested || _queue.Reader.Completion.IsCompleted ? SendResult.Detached
        : SendResult.Full;

    /// <summary>Writes until <see cref="End"/> or until the connection fails.</summary>
    /// <returns>Null at the end, else what went wrong.</returns>
    public async Task<string?> RunAsync()
    {
        try
        {
            await exchange.StartAsync();
            await exchange.FlushAsync();
            await using ITimer heartbeat = TimerThread.ForPolling(context.Clock)
                .CreateTimer(_ => TryQueue(LinkHeartbeat.Message), null, context.Options.LinkHeartbeatInterval, context.Options.LinkHeartbeatInterval);
            using CancellationTokenRegistration aborted = exchange.Aborted.UnsafeRegister(_ => _queued.Set(), null);
            while (!_end.IsCancellationRequested)
            {
                await _queued.WaitAsync();
                ThrowIfClosed(exchange.Aborted.IsCancellationRequested);
                await WriteQueuedAsync();
            }

            return null;
        }
        catch (Exception e)
        {
            exchange.Abort();
            return _end.IsCancellationRequested ? null : FailureText.Of(e);
        }
        finally
        {
            _queue.Writer.TryComplete();
            _ended.TrySetResult();
        }
    }

    /// <summary>Ends the response. A write that waits for the peer is cut.</summary>
    public void End()
    {
        _end.Cancel();
        _queue.Writer.TryComplete();
        _queued.Set();
    }

    private static void ThrowIfClosed(bool isClosed)
    {
        if (isClosed)
        {
            throw new IOException("connection closed by the remote");
        }
    }

    private bool TryQueue(in Message message)
    {
        if (!_queue.Writer.TryWrite(message))
        {
            return false;
        }

        _queued.Set();
        return true;
    }

    private async ValueTask WriteQueuedAsync()
    {
        // Messages that arrive from now on set the signal again.
        int left = _queue.Reader.Count;
        while (left-- > 0 && !_end.IsCancellationRequested && _queue.Reader.TryRead(out Message message))
        {
            long start = context.Clock.GetTimestamp();
            int before = _buffer.WrittenCount;
            _encoder.Encode(message, _buffer);
            if (message.Type == MessageType.MsgApp)
            {
                context.Statistics.Sent.Add(_buffer.WrittenCount - before);
                context.Follower.Succeed(context.Clock.GetElapsedTime(start));
            }

            if (_buffer.WrittenCount >= WriteSize)
            {
                await WriteAsync();
            }
        }

        if (_buffer.WrittenCount > 0)
        {
            await WriteAsync();
        }
    }

    private async ValueTask WriteAsync()
    {
        // The timeout grows with the size, so that a large message can cross a narrow link that makes progress.
        for (int sent = 0; sent < _buffer.WrittenCount; sent += PieceSize)
        {
            int size = Math.Min(PieceSize, _buffer.WrittenCount - sent);
            TimeSpan timeout = context.Options.WriteTimeout;
            timeout *= timeout == Timeout.InfiniteTimeSpan ? 1 : Math.Max(1, (double)size / BytesPerTimeout);
            ValueTask<FlushResult> write = exchange.ResponseBody.WriteAsync(_buffer.WrittenMemory.Slice(sent, size));
            FlushResult result = write.IsCompletedSuccessfully
                ? write.Result
                : await write.AsTask().WaitAsync(timeout, context.Clock, _end.Token);
            ThrowIfClosed(result.IsCompleted || exchange.Aborted.IsCancellationRequested);
        }

        context.SentBytes.Add(_buffer.WrittenCount);
        _buffer.ResetWrittenCount();
        if (_buffer.Capacity > KeptBuffer)
        {
            _buffer = new ArrayBufferWriter<byte>(WriteSize);
        }
    }
}
