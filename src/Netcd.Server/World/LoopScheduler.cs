using Netcd.Core.Runtime.World;

namespace Netcd.Server.World;

/// <summary>
/// Runs loops that wake each other one after the other on one thread. A turn that waits for the disk delays nothing else: other loops that
/// were woken, and the callers whose requests earlier turns have completed, move to other threads. Callers of the last turns continue at the
/// end, on this thread too: waking another thread for them would cost more than the turns of a busy member.
/// </summary>
internal static class LoopScheduler
{
    [ThreadStatic]
    private static bool _running;

    [ThreadStatic]
    private static PoolLoop? _next;

    [ThreadStatic]
    private static CompletionBatch? _completions;

    [ThreadStatic]
    private static Queue<IThreadPoolWorkItem>? _afterTurn;

    // The loop whose turn runs, if it was scheduled as one that does not wait and has not announced a wait since.
    [ThreadStatic]
    private static PoolLoop? _nonBlocking;

    /// <summary>Describes why this thread must not wait for the disk now, or is null if it may.</summary>
    public static string? Obstacle => _next is { } parked ? $"a thread on which the {parked.Name} loop is parked"
        : _nonBlocking is { } loop ? $"the {loop.Name} loop"
        : null;

    /// <summary>Moves everything that would follow the current turn to other threads.</summary>
    public static void HandOver()
    {
        _nonBlocking = null;
        Interlocked.Exchange(ref _next, null)?.RunElsewhere();
        while (_afterTurn?.TryDequeue(out IThreadPoolWorkItem? work) == true)
        {
            ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);
        }

        if (!CompletionBatch.IsDelivering && _completions is { Count: > 0 } waiting)
        {
            _completions = null;
            Hand(waiting);
        }
    }

    /// <summary>Runs short work on this thread when its current turn ends, or on the pool outside of a turn.</summary>
    public static void RunAfterTurn(IThreadPoolWorkItem work)
    {
        if (_running)
        {
            (_afterTurn ??= new()).Enqueue(work);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);
        }
    }

    /// <summary>Makes a loop run soon: next on this thread when this is called from inside a turn, else on another one.</summary>
    public static void Schedule(PoolLoop loop)
    {
        if (!_running)
        {
            loop.RunElsewhere();
        }
        else if (_next is not { } waiting)
        {
            _next = loop;
        }
        else if (waiting.Blocks || !loop.Blocks)
        {
            loop.RunElsewhere();
        }
        else
        {
            _next = loop;
            waiting.RunElsewhere();
        }
    }

    /// <summary>Delivers a completion when the turns of this thread are done; at once when called from outside of a turn.</summary>
    public static void Deliver(ICompletion completion)
    {
        if (!_running)
        {
            completion.Deliver(onThisThread: false);
            return;
        }

        _completions ??= new CompletionBatch();
        if (!_completions.TryAdd(completion))
        {
            _completions.DeliverElsewhere();
            _completions = new CompletionBatch();
            _completions.TryAdd(completion);
        }
    }

    /// <summary>Runs a loop's turn, then those of the loops it woke, then the callers whose requests they completed.</summary>
    public static void Run(PoolLoop first)
    {
        _running = true;
        try
        {
            for (PoolLoop? loop = first, previous = null; loop is not null;)
            {
                // A loop that wakes itself, such as one that reads a long history, may do so many times.
                if ((loop.Blocks || loop == previous) && _completions is { Count: > 0 } waiting)
                {
                    _completions = null;
                    Hand(waiting);
                }

                RunTurn(loop);
                (previous, loop) = (loop, _next);
                _next = null;
            }
        }
        finally
        {
            _running = false;
        }

        _completions?.Deliver();
    }

    /// <summary>
    /// Makes the loop that the caller wakes next run one turn on this thread, when the result is disposed. Whatever
    /// follows from that turn runs elsewhere, so the thread never waits for the disk.
    /// </summary>
    public static InlineTurn RunNextTurnHere()
    {
        var turn = new InlineTurn(isActive: !_running);
        _running = true;
        return turn;
    }

    /// <summary>Runs the body of a turn that waits repeatedly, so that nothing is parked on its thread.</summary>
    public static void RunAlone(Action turn)
    {
        _running = false;
        try
        {
            turn();
        }
        finally
        {
            _running = true;
        }
    }

    private static void RunTurn(PoolLoop? loop)
    {
        _nonBlocking = loop is { Blocks: false } ? loop : null;
        loop?.RunTurn();
        _nonBlocking = null;
        while (_afterTurn?.TryDequeue(out IThreadPoolWorkItem? work) == true)
        {
            work.Execute();
        }
    }

    private static void RunInline()
    {
        try
        {
            RunTurn(_next is { Blocks: false } ? Interlocked.Exchange(ref _next, null) : null);
        }
        finally
        {
            _running = false;
        }

        Interlocked.Exchange(ref _next, null)?.RunElsewhere();
        if (_completions is { Count: > 0 } waiting)
        {
            _completions = null;
            Hand(waiting);
        }
    }

    private static void Hand(CompletionBatch batch) => ThreadPool.UnsafeQueueUserWorkItem(batch, preferLocal: false);

    /// <summary>The scope of <see cref="RunNextTurnHere"/>. The default value does nothing.</summary>
    public readonly ref struct InlineTurn(bool isActive)
    {
        public void Dispose()
        {
            if (isActive)
            {
                RunInline();
            }
        }
    }
}
