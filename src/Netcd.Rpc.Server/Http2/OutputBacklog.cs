namespace Netcd.Rpc.Http2;

/// <summary>
/// Counts the response bytes that wait for one connection, and holds handlers back while there are too many.
/// </summary>
/// <remarks>
/// Streams that wait for their own window are not counted, because a stream that the client ignores must not block the
/// others. Pieces of large messages have a lower limit than whole responses, so they do not make small calls wait.
/// Handlers resume one after another on one thread, so each has normally written before the limit is checked again.
/// </remarks>
/// <param name="gate">The connection's lock.</param>
/// <param name="budget">The total of all connections. While it is exceeded, the limits are much lower.</param>
internal sealed class OutputBacklog(Lock gate, OutputBudget budget) : IThreadPoolWorkItem
{
    private const int PieceLimit = 128 << 10;
    private const int CallLimit = 8 << 20;
    private const int ScarceLimit = 32 << 10;
    private const int HandlersPerRun = 16;

    [ThreadStatic]
    private static OutputBacklog? _current;

    private readonly Queue<TaskCompletionSource> _pieces = new();
    private readonly Queue<TaskCompletionSource> _calls = new();
    private long _bytes;
    private int _blockedBytes;
    private bool _isResuming;
    private bool _isTurnOfPiece;
    private bool _isClosed;

    /// <summary>Whether a write to the transport waits for the client. Requires the lock.</summary>
    public bool IsBlocked => _blockedBytes > 0;

    private bool CanResumeCall => _calls.Count > 0 && HasRoom(isPiece: false);

    private bool CanResumePiece => _pieces.Count > 0 && HasRoom(isPiece: true);

    /// <summary>Sets the bytes that are counted for a stream. Requires the lock.</summary>
    public void Count(Http2Stream stream, int bytes)
    {
        int change = bytes - stream.BacklogBytes;
        if (change != 0 && !_isClosed)
        {
            stream.BacklogBytes = bytes;
            Add(change);
        }
    }

    /// <summary>Sets the size of the write that waits for the client, or 0 for none. Requires the lock.</summary>
    public void CountBlocked(int bytes)
    {
        (int change, _blockedBytes) = (bytes - _blockedBytes, bytes);
        if (change != 0 && !_isClosed)
        {
            Add(change);
        }
    }

    /// <summary>Resumes all handlers, because nothing is sent anymore. Requires the lock.</summary>
    public void Close()
    {
        _isClosed = true;
        Add(-_bytes);
    }

    /// <summary>Returns a task that completes when a handler may write, or null if it may now. Thread-safe.</summary>
    public Task? Wait(bool isPiece)
    {
        Queue<TaskCompletionSource> queue = isPiece ? _pieces : _calls;
        if (queue.Count == 0 && HasRoom(isPiece))
        {
            return null;
        }

        lock (gate)
        {
            var waiter = new TaskCompletionSource();
            queue.Enqueue(waiter);
            ResumeIfPossible();
            return waiter.Task;
        }
    }

    /// <summary>Lets another thread resume the next handlers, because the current one is about to wait.</summary>
    public static void HandOver()
    {
        if (_current is { } backlog)
        {
            _current = null;
            ThreadPool.UnsafeQueueUserWorkItem(backlog, preferLocal: false);
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        for (int i = 0; i < HandlersPerRun && TakeNext() is { } waiter; i++)
        {
            _current = this;
            waiter.SetResult();
            if (_current is null)
            {
                return;
            }

            _current = null;
        }

        lock (gate)
        {
            _isResuming = false;
            ResumeIfPossible();
        }
    }

    private bool HasRoom(bool isPiece) => Volatile.Read(ref _bytes) is var bytes
        && (bytes < (isPiece ? OutputBudget.MinRoom : ScarceLimit)
            || (bytes < (isPiece ? PieceLimit : CallLimit) && !budget.IsExceeded));

    private void Add(long bytes)
    {
        _bytes += bytes;
        budget.Add(bytes);
        ResumeIfPossible();
    }

    private void ResumeIfPossible()
    {
        if (!_isResuming && (CanResumeCall || CanResumePiece))
        {
            _isResuming = true;
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    private TaskCompletionSource? TakeNext()
    {
        lock (gate)
        {
            if (!CanResumeCall)
            {
                return CanResumePiece ? _pieces.Dequeue() : null;
            }

            // Calls can keep the backlog above the limit for pieces, so the two take turns.
            _isTurnOfPiece = !_isTurnOfPiece && _pieces.Count > 0;
            return (_isTurnOfPiece ? _pieces : _calls).Dequeue();
        }
    }
}
