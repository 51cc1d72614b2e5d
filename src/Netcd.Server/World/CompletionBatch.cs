using Netcd.Core.World;
using Netcd.Rpc.Http2;

namespace Netcd.Server.World;

/// <summary>Completions that are delivered one after the other on one thread; the bytes of all answers to clients are sent at the end.</summary>
internal sealed class CompletionBatch : IThreadPoolWorkItem
{
    // The fair queue interleaves connections, so a smaller batch sends only a few responses with each system call.
    private const int Capacity = 256;

    private readonly ICompletion?[] _completions = new ICompletion?[Capacity];

    public int Count { get; private set; }

    public bool TryAdd(ICompletion completion)
    {
        if (Count == Capacity)
        {
            return false;
        }

        _completions[Count++] = completion;
        return true;
    }

    /// <summary>Delivers all and empties the batch.</summary>
    public void Deliver()
    {
        SendBatch.Begin();
        try
        {
            for (int i = 0; i < Count; i++)
            {
                ICompletion completion = _completions[i]!;
                _completions[i] = null;
                completion.Deliver(onThisThread: true);
            }

            Count = 0;
        }
        finally
        {
            SendBatch.End();
        }
    }

    void IThreadPoolWorkItem.Execute() => Deliver();
}
