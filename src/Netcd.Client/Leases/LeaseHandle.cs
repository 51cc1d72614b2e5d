using Netcd.Client.Connection;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Leases;

/// <summary>A lease that is kept alive until it is disposed or lost. Thread-safe.</summary>
public sealed class LeaseHandle : IAsyncDisposable
{
    private static readonly TimeSpan ShortestPatience = TimeSpan.FromMilliseconds(500);

    private readonly LeaseClient _leases;
    private readonly RenewalStream _stream;
    private readonly TimeProvider _clock;
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _renewals;
    private volatile bool _isGone;
    private int _disposed;
    private long _renewed;
    private long _granted;

    /// <summary>Begins to renew.</summary>
    /// <param name="leases">Ends the lease.</param>
    /// <param name="stream">Renews it.</param>
    /// <param name="granted">The server's answer.</param>
    /// <param name="asked">Timestamp from before the request: the server began to count after it.</param>
    /// <param name="clock">The client's clock.</param>
    internal LeaseHandle(LeaseClient leases, RenewalStream stream, LeaseGrantResponse granted, long asked, TimeProvider clock)
    {
        _leases = leases;
        _stream = stream;
        _clock = clock;
        Id = granted.ID;
        TimeToLive = TimeSpan.FromSeconds(granted.TTL);
        _granted = TimeToLive.Ticks;
        _renewed = asked;
        _renewals = RenewAsync(asked);
    }

    /// <summary>Queues that this lease stands in.</summary>
    internal QueueKeyUsage Places { get; } = new();

    /// <summary>The revisions that its renewals and queue keys have seen.</summary>
    internal RevisionTrail Revisions { get; } = new();

    /// <summary>A cleanup to run after a reconnect. It gets the revision before a jump or a fall, or null.</summary>
    internal Func<long?, Task>? OnReconnected { get; set; }

    /// <summary>Whether the lease was given up without word from the cluster, which may be unreachable.</summary>
    internal bool IsAbandoned => _lost.IsCancellationRequested && !_isGone;

    /// <summary>The lease's ID, for attaching keys.</summary>
    public long Id { get; }

    /// <summary>The time to live that the server granted.</summary>
    public TimeSpan TimeToLive { get; }

    /// <summary>
    /// Canceled when the lease has expired, was revoked, may have expired because renewals failed, or was disposed.
    /// Stop any work that depends on the lease at that point.
    /// </summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>How long the lease is certain to last without another renewal, or zero if it is lost.</summary>
    public TimeSpan TimeLeft => _lost.IsCancellationRequested ? TimeSpan.Zero : Left(TimeSpan.FromTicks(Interlocked.Read(ref _granted)), Interlocked.Read(ref _renewed));

    /// <summary>
    /// Stops renewing and revokes the lease, which deletes its keys. If no member is reachable, the revocation is
    /// retried in the background until the client is disposed.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        bool wasAbandoned = IsAbandoned;
        await StopRenewingAsync().ConfigureAwait(false);

        // A cluster extends all leases after an outage, so even a lost lease can keep blocking its locks.
        Task revocation = _leases.CleanUpAsync(RevokeAsync);
        await (wasAbandoned ? Task.CompletedTask : revocation).ConfigureAwait(false);
    }

    /// <summary>Cancels <see cref="Lost"/> now, because the cluster has said that the lease does not exist.</summary>
    internal Task MarkGoneAsync()
    {
        _isGone = true;
        return StopRenewingAsync();
    }

    /// <summary>Checks whether the lease was revoked, without waiting for the next renewal.</summary>
    internal async Task VerifyAsync(CancellationToken cancellation)
    {
        try
        {
            if (!Lost.IsCancellationRequested && !await _leases.ExistsAsync(Id, cancellation).ConfigureAwait(false))
            {
                await MarkGoneAsync().ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // The next renewal finds out.
        }
    }

    private async Task StopRenewingAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _renewals.ConfigureAwait(false);
    }

    private async Task RevokeAsync()
    {
        try
        {
            await Places.DeleteDetachedAsync().ConfigureAwait(false);
        }
        catch (RpcException e) when (CallReport.IsRefusal(e))
        {
            // A refusal, for example by a rate limit, must not keep the lease alive.
        }

        await (_isGone ? Task.CompletedTask : _leases.EndAsync(Id)).ConfigureAwait(false);
    }

    private async Task RenewAsync(long asked)
    {
        using CancellationTokenSource expiry = new(Timeouts.Clamp(Left(TimeToLive, asked)), _clock);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, expiry.Token, _leases.Closed);
        using IDisposable usage = _stream.Use();
        ClientMetrics.SessionOpened();
        try
        {
            TimeSpan granted = TimeToLive;
            (int Openings, ulong? Term) peer = (0, null);
            while (granted > TimeSpan.Zero)
            {
                asked = _clock.GetTimestamp();
                TimeSpan patience = Timeouts.Clamp(granted) / 4;
                LeaseKeepAliveResponse renewed = await _stream.RenewAsync(Id, patience > ShortestPatience ? patience : ShortestPatience, ended.Token).ConfigureAwait(false);
                granted = TimeSpan.FromSeconds(renewed.TTL);
                if (granted > TimeSpan.Zero)
                {
                    Interlocked.Exchange(ref _granted, granted.Ticks);
                    Interlocked.Exchange(ref _renewed, asked);
                    expiry.CancelAfter(Timeouts.Clamp(Left(granted, asked)));

                    // A proxy keeps the stream open, so the term counts too.
                    (var before, peer) = (peer, (_stream.Openings, renewed.Header?.RaftTerm));
                    bool isReconnected = before.Openings > 0 && peer != before;
                    long? earlier = Revisions.NoteRenewal(renewed.Header?.Revision ?? 0, isReconnected);
                    if (isReconnected && OnReconnected is { } cleanup)
                    {
                        _ = _leases.CleanUpAsync(() => cleanup(earlier));
                    }

                    await Task.Delay(Timeouts.Clamp(granted) / 3, _clock, ended.Token).ConfigureAwait(false);
                }
            }

            _isGone = true;
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // However the renewals ended, the lease cannot be relied on any more; that is what Lost says.
        }

        ClientMetrics.SessionEnded(isLost: _isGone || !_stop.IsCancellationRequested);
        await _lost.CancelAsync().ConfigureAwait(false);
    }

    /// <summary>How long the lease surely lives on, by when it was asked for: nobody knows when the server got the request.</summary>
    private TimeSpan Left(TimeSpan granted, long asked)
    {
        TimeSpan left = granted - _clock.GetElapsedTime(asked);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }
}
