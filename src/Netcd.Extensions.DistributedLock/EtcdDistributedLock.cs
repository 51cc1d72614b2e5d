using System.Diagnostics;
using Medallion.Threading;
using Netcd.Client;
using Netcd.Client.Concurrency;

namespace Netcd.Extensions.DistributedLock;

/// <summary>A lock by its name.</summary>
internal sealed class EtcdDistributedLock(string name, EtcdDistributedLockProvider provider) : IDistributedLock
{
    public string Name => name;

    public IDistributedSynchronizationHandle? TryAcquire(TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        TryAcquireAsync(timeout, cancellationToken).AsTask().GetAwaiter().GetResult();

    public IDistributedSynchronizationHandle Acquire(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        AcquireAsync(timeout, cancellationToken).AsTask().GetAwaiter().GetResult();

    public ValueTask<IDistributedSynchronizationHandle> AcquireAsync(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        return RequireAsync(TryAcquireAsync(timeout ?? Timeout.InfiniteTimeSpan, cancellationToken));

        async ValueTask<IDistributedSynchronizationHandle> RequireAsync(
            ValueTask<IDistributedSynchronizationHandle?> attempt) =>
            await attempt.ConfigureAwait(false)
                ?? throw new TimeoutException($"The lock \"{name}\" was not acquired within {timeout}.");
    }

    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireAsync(
        TimeSpan timeout = default, CancellationToken cancellationToken = default)
    {
        // DistributedLock's own locks accept this range, and throw from the call instead of from its task.
        if (timeout != Timeout.InfiniteTimeSpan)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout, TimeSpan.FromMilliseconds((double)int.MaxValue));
        }

        return WaitAsync(timeout, cancellationToken);
    }

    private async ValueTask<IDistributedSynchronizationHandle?> WaitAsync(
        TimeSpan timeout, CancellationToken cancellationToken)
    {
        bool isEndless = timeout == Timeout.InfiniteTimeSpan;
        long started = Stopwatch.GetTimestamp();
        for (bool isFirst = true; ; isFirst = false)
        {
            IEtcdSession session = await provider.GetSessionAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                TimeSpan left = timeout - Stopwatch.GetElapsedTime(started);
                HeldLock? held = isEndless
                    ? await session.LockAsync(name, cancellationToken).ConfigureAwait(false)
                    : await session.TryLockAsync(name, left > TimeSpan.Zero ? left : TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
                return held is null ? null : new EtcdDistributedLockHandle(held);
            }
            catch (EtcdException e) when ((e is LeaseLostException || session.Lost.IsCancellationRequested)
                && (isFirst || isEndless || Stopwatch.GetElapsedTime(started) < timeout))
            {
                // The wait continues with a new key. The session may have been revoked before this call, so even a
                // call that does not wait gets a second attempt.
            }
        }
    }
}
