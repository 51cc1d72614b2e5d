using System.Runtime.CompilerServices;

namespace Netcd.Rpc.Http2;

/// <summary>Runs the pieces of a burst in order of arrival, on a limited number of pool threads. Thread-safe.</summary>
/// <remarks>
/// The pool would give each piece its own thread. With more busy threads than processors, a small call waits for a
/// processor whenever it changes threads. A piece must be short, and must neither throw nor wait for another piece.
/// </remarks>
/// <param name="threads">The number of pieces that run concurrently.</param>
internal sealed class BurstLane(int threads) : IThreadPoolWorkItem
{
    // A lane that is never empty must still let the other work of a small pool run.
    private const int PiecesPerRun = 8;

    [ThreadStatic]
    private static BurstLane? _current;

    private readonly Lock _lock = new();
    private readonly Queue<IThreadPoolWorkItem> _pieces = new();
    private int _workers;

    /// <summary>Queues a piece of work. It never runs on the calling thread's stack.</summary>
    public void Enqueue(IThreadPoolWorkItem piece)
    {
        lock (_lock)
        {
            _pieces.Enqueue(piece);
            if (_workers == threads)
            {
                return;
            }

            _workers++;
        }

        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    void IThreadPoolWorkItem.Execute()
    {
        for (int i = 0; i < PiecesPerRun; i++)
        {
            IThreadPoolWorkItem? piece;
            lock (_lock)
            {
                if (!_pieces.TryDequeue(out piece))
                {
                    _workers--;
                    return;
                }
            }

            _current = this;
            piece.Execute();
            if (_current is null)
            {
                return;
            }

            _current = null;
        }

        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    /// <summary>Gives this thread's place in its lane to another thread, because its piece is about to wait.</summary>
    internal static void HandOver()
    {
        if (_current is { } lane)
        {
            _current = null;
            ThreadPool.UnsafeQueueUserWorkItem(lane, preferLocal: false);
        }
    }

    /// <summary>Returns an awaitable that makes the code up to the next wait a piece of this lane.</summary>
    internal Turn Yield() => new(this);

    internal sealed class Turn(BurstLane lane) : INotifyCompletion, IThreadPoolWorkItem
    {
        private Action? _continuation;

        public bool IsCompleted { get; private set; }

        public Turn GetAwaiter() => this;

        public void GetResult() => _continuation = null;

        public void OnCompleted(Action continuation)
        {
            _continuation = continuation;
            lane.Enqueue(this);
        }

        void IThreadPoolWorkItem.Execute()
        {
            IsCompleted = true;
            _continuation!();
        }
    }
}
