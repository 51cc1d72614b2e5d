using Netcd.Core.Runtime.World;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http2;

namespace Netcd.Server.World;

/// <summary>Completions that are delivered one after the other on one thread; the bytes of all answers to clients are sent at the end.</summary>
internal sealed class CompletionBatch : IThreadPoolWorkItem
{
    // The fair queue interleaves connections, so a smaller batch sends only a few responses with each system call.
    private const int Capacity = 256;

    // Fewer completions are not worth waking a thread.
    private const int MinShared = 16;

    // A turn of a flood fills many batches. One processor is left for the loops and for small calls.
    private static readonly BurstLane Lane = new(Math.Max(1, Processors.Count - 1));

    [ThreadStatic]
    private static CompletionBatch? _current;

    private readonly ICompletion?[] _completions = new ICompletion?[Capacity];
    private int _begun;

    public int Count { get; private set; }

    /// <summary>Whether this thread is delivering a batch.</summary>
    public static bool IsDelivering => _current is not null;

    /// <summary>Lets another thread deliver the rest of this thread's batch, whose caller has to wait.</summary>
    public static void HandOver()
    {
        if (_current is { } batch && batch._begun < batch.Count)
        {
            ThreadPool.UnsafeQueueUserWorkItem(batch.SplitAt(batch._begun), preferLocal: false);
        }
    }

    public bool TryAdd(ICompletion completion)
    {
        if (Count == Capacity)
        {
            return false;
        }

        _completions[Count++] = completion;
        return true;
    }

    /// <summary>Delivers the batch on another thread. The caller must not use it afterward.</summary>
    public void DeliverElsewhere() => Lane.Enqueue(this);

    /// <summary>
    /// Delivers the completions and empties the batch. If their responses turn out to be large, as in the fan-out of a
    /// watch, another thread takes over half of the remaining ones.
    /// </summary>
    public void Deliver()
    {
        SendBatch.Begin();
        _current = this;
        try
        {
            bool isShared = false;
            for (int i = 0; i < Count; i++)
            {
                if (!isShared && SendBatch.HasOverflowed && Count - i >= MinShared)
                {
                    isShared = true;
                    SplitAt((i + Count) / 2).DeliverElsewhere();
                }

                ICompletion completion = _completions[i]!;
                _completions[i] = null;
                _begun = i + 1;
                completion.Deliver(onThisThread: true);
            }

            Count = 0;
        }
        finally
        {
            _current = null;
            SendBatch.End();
        }
    }

    void IThreadPoolWorkItem.Execute() => Deliver();

    private CompletionBatch SplitAt(int first)
    {
        var rest = new CompletionBatch { Count = Count - first };
        Span<ICompletion?> moved = _completions.AsSpan(first..Count);
        moved.CopyTo(rest._completions);
        moved.Clear();
        Count = first;
        return rest;
    }
}
