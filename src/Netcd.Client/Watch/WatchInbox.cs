using System.Runtime.ExceptionServices;
using Netcd.Protocol.Rpc;

namespace Netcd.Client.Watch;

/// <summary>What has come for one watch and was not read yet. For one reader; small while it is empty, as nearly all are. Thread-safe.</summary>
internal sealed class WatchInbox
{
    private readonly Queue<(WatchResponse Response, int Size)> _waiting = new();
    private TaskCompletionSource? _reader;
    private ExceptionDispatchInfo? _end;

    /// <summary>Something has come.</summary>
    public void Add(WatchResponse response, int size)
    {
        lock (_waiting)
        {
            _waiting.Enqueue((response, size));
            Wake();
        }
    }

    /// <summary>Nothing more will come. The reader learns why after what waits.</summary>
    public void End(Exception reason)
    {
        lock (_waiting)
        {
            _end ??= ExceptionDispatchInfo.Capture(reason);
            Wake();
        }
    }

    /// <summary>Takes the next response. If there is none, it returns a task that completes after a change.</summary>
    /// <exception cref="OperationCanceledException">The reader gave up.</exception>
    /// <exception cref="Exception">What <see cref="End"/> was told.</exception>
    public Task? TakeOrWait(out (WatchResponse Response, int Size) next, CancellationToken cancellation)
    {
        lock (_waiting)
        {
            cancellation.ThrowIfCancellationRequested();
            if (_waiting.TryDequeue(out next))
            {
                return null;
            }

            _end?.Throw();
            _reader = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _reader.Task;
        }
    }

    /// <summary>Lets a cancellation complete the task that the reader waits for.</summary>
    public CancellationTokenRegistration WakeAt(CancellationToken cancellation) => cancellation.UnsafeRegister(
        static state =>
        {
            var inbox = (WatchInbox)state!;
            lock (inbox._waiting)
            {
                inbox.Wake();
            }
        },
        this);

    private void Wake()
    {
        _reader?.TrySetResult();
        _reader = null;
    }
}
