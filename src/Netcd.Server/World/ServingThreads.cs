using Netcd.Primitives;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http2;
using Netcd.Rpc.Server;

namespace Netcd.Server.World;

/// <summary>Knows which work depends on the calling thread, and moves it away before a wait for the disk.</summary>
internal sealed class ServingThreads : IServingThreads
{
    /// <summary>The runtime's name for the threads that poll sockets. Nothing else identifies them.</summary>
    public const string SocketThreadName = ".NET Sockets";

    private readonly Lock _lock = new();
    private int _substitutes;

    /// <summary>The instance that all members of this process share.</summary>
    public static ServingThreads OfProcess { get; } = new();

    /// <inheritdoc/>
    public int MaxSubstitutes { get; private set; } = 256;

    /// <inheritdoc/>
    public string? Role => TimerThread.IsCurrent ? "a timer thread"
        : Thread.CurrentThread.Name == SocketThreadName ? "a socket thread"
        : Http2Connection.IsReadingRequests ? "the read loop of a connection"
        : LocalStream.IsDelivering ? "the caller of a local call"
        : null;

    /// <inheritdoc/>
    public string? Obstacle => Role ?? LoopScheduler.Obstacle;

    /// <summary>Leaves most of a limit on threads to others, because the pool cannot survive a failed start.</summary>
    public void FitInto(long maxThreads) => MaxSubstitutes = (int)Math.Min(MaxSubstitutes, maxThreads / 4);

    /// <inheritdoc/>
    public void HandOver()
    {
        LoopScheduler.HandOver();
        CompletionBatch.HandOver();
        SendBatch.HandOver();
        BurstLane.HandOver();
        OutputBacklog.HandOver();
    }

    /// <inheritdoc/>
    /// <remarks>Beyond its minimum, the pool would add only two threads a second.</remarks>
    public bool TryAddSubstitute() => Thread.CurrentThread.IsThreadPoolThread && TryChangeMinimum(1);

    /// <inheritdoc/>
    public void RemoveSubstitute() => TryChangeMinimum(-1);

    private bool TryChangeMinimum(int change)
    {
        lock (_lock)
        {
            ThreadPool.GetMinThreads(out int workers, out int ports);
            bool isChanged = _substitutes + change <= MaxSubstitutes
                && ThreadPool.SetMinThreads(workers + change, ports);
            _substitutes += isChanged || change < 0 ? change : 0;
            return isChanged;
        }
    }
}
