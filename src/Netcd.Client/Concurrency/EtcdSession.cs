using System.Diagnostics;
using Netcd.Client.Connection;
using Netcd.Client.Leases;

namespace Netcd.Client.Concurrency;

/// <summary>A session on a lease of its own. Thread-safe.</summary>
internal sealed class EtcdSession(EtcdClient client, LeaseHandle lease) : IEtcdSession
{
    private readonly LocalQueues _queues = new();

    /// <inheritdoc/>
    public long LeaseId => lease.Id;

    /// <inheritdoc/>
    public CancellationToken Lost => lease.Lost;

    /// <inheritdoc/>
    public TimeSpan TimeLeft => lease.TimeLeft;

    /// <inheritdoc/>
    public async Task<HeldLock> LockAsync(EtcdBytes name, CancellationToken cancellation = default)
    {
        (QueueEntry place, IDisposable turn) = await WinAsync(name, default, cancellation).ConfigureAwait(false);
        return place.ToLock(() => ReleaseAsync(place, turn));
    }

    /// <inheritdoc/>
    public async Task<HeldLock?> TryLockAsync(EtcdBytes name, TimeSpan wait = default, CancellationToken cancellation = default)
    {
        if (wait == Timeout.InfiniteTimeSpan || wait > Timeouts.Longest)
        {
            return await LockAsync(name, cancellation).ConfigureAwait(false);
        }

        long started = client.Options.Clock.GetTimestamp();
        if (await EnterAsync(name, wait, cancellation).ConfigureAwait(false) is not { } turn)
        {
            return null;
        }

        try
        {
            QueueEntry place = await TakeAsync(name, default, cancellation).ConfigureAwait(false);
            TimeSpan left = wait - client.Options.Clock.GetElapsedTime(started);
            if (await EtcdClient.Tell(place.WaitForTurnAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, cancellation)).ConfigureAwait(false))
            {
                return place.ToLock(() => ReleaseAsync(place, turn));
            }

            turn.Dispose();
            return null;
        }
        catch
        {
            turn.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task<Leadership> CampaignAsync(EtcdBytes name, EtcdBytes value = default, CancellationToken cancellation = default)
    {
        (QueueEntry place, IDisposable turn) = await WinAsync(name, value, cancellation).ConfigureAwait(false);
        return place.ToLeadership(() => ReleaseAsync(place, turn));
    }

    /// <inheritdoc/>
    public Task<long> PutAsync(EtcdBytes key, EtcdBytes value, CancellationToken cancellation = default) =>
        client.PutAsync(key, value, new PutOptions { LeaseId = lease.Id }, cancellation);

    /// <summary>Ends the session; all that belongs to it is released.</summary>
    public ValueTask DisposeAsync() => lease.DisposeAsync();

    private async Task<(QueueEntry Place, IDisposable Turn)> WinAsync(
        EtcdBytes name, EtcdBytes value, CancellationToken cancellation)
    {
        // The lease has one place in the queue of the cluster, so its users line up here.
        IDisposable turn = await EnterAsync(name, Timeout.InfiniteTimeSpan, cancellation).ConfigureAwait(false)
            ?? throw new UnreachableException();
        try
        {
            QueueEntry place = await TakeAsync(name, value, cancellation).ConfigureAwait(false);
            await EtcdClient.Tell(place.WaitForTurnAsync(cancellation)).ConfigureAwait(false);
            return (place, turn);
        }
        catch
        {
            turn.Dispose();
            throw;
        }
    }

    private async Task<IDisposable?> EnterAsync(EtcdBytes name, TimeSpan wait, CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, lease.Lost);
        try
        {
            IDisposable? turn = await _queues.EnterAsync(name, wait, stop.Token).ConfigureAwait(false);
            if (lease.Lost.IsCancellationRequested)
            {
                // The loss that ended the previous turn ends this one too.
                turn?.Dispose();
                lease.Lost.ThrowIfCancellationRequested();
            }

            return turn;
        }
        catch (OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            ObjectDisposedException.ThrowIf(client.Leases.IsClosing, typeof(EtcdClient));
            throw new LeaseLostException();
        }
    }

    private Task<QueueEntry> TakeAsync(EtcdBytes name, EtcdBytes value, CancellationToken cancellation) =>
        EtcdClient.Tell(QueueEntry.TakeAsync(client, name.Append("/"), lease, value, cancellation));

    private static async ValueTask ReleaseAsync(QueueEntry place, IDisposable turn)
    {
        await place.LeaveAsync().ConfigureAwait(false);
        turn.Dispose();
    }
}
