using Netcd.Core.Runtime.Lifecycle;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.State.Leases;

/// <summary>
/// Drives lease expiry on the primary. Every 500 ms it proposes checkpoints that are due and revocations of expired
/// leases. The leases of different ticks take turns, so a mass expiry does not delay later ones. Unless leases expire
/// in bulk, etcd's limits apply: each tick takes half of the revoke rate, and 16 revocations are in flight. On other
/// members, a tick does nothing. Thread-safe.
/// </summary>
internal sealed class LeaseClock : IDisposable
{
    /// <summary>The interval between ticks.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private const int MaxInFlight = 16;
    private const int MaxInFlightInBulk = 256;
    private const int MaxCheckpointsPerRequest = 1000;

    private readonly Lessor _lessor;
    private readonly ILeaseProposer _proposer;
    private readonly MemberTasks _tasks;
    private readonly ILog _log;
    private readonly ExpiryLog _expiryLog;
    private readonly Counter _expired;
    private readonly ITimer _timer;
    private readonly Lock _lock = new();
    private readonly long[] _batch;

    // The queue is bounded by the number of leases, because it contains each ID at most once.
    private readonly Queue<Queue<long>> _waiting = new();
    private readonly HashSet<long> _known = [];
    private int _inFlight;
    private bool _isDisposed;

    /// <summary>Starts ticking.</summary>
    /// <param name="lessor">The lessor whose leases expire.</param>
    /// <param name="proposer">Proposes revocations and checkpoints.</param>
    /// <param name="tasks">The owner of the background tasks.</param>
    /// <param name="clock">Source of the timer.</param>
    /// <param name="metrics">The registry for <c>etcd_debugging_server_lease_expired_total</c>.</param>
    /// <param name="log">Receives expiries, and warnings about failed proposals.</param>
    public LeaseClock(
        Lessor lessor, ILeaseProposer proposer, MemberTasks tasks, TimeProvider clock, MetricRegistry metrics, ILog log)
    {
        _tasks = tasks;
        _lessor = lessor;
        _proposer = proposer;
        _log = log;
        _expiryLog = new ExpiryLog(log);
        _batch = new long[Math.Max(1, lessor.Options.RevokeRate / 2)];
        _expired = metrics.Counter("etcd_debugging_server_lease_expired_total", "The total number of expired leases.");
        _timer = clock.CreateTimer(static state => ((LeaseClock)state!).Tick(), this, Interval, Interval);
    }

    /// <summary>Stops ticking. Proposals in flight still complete.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _waiting.Clear();
        }

        _timer.Dispose();
    }

    private void Tick()
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            Collect();
        }

        _expiryLog.Tick();
        Launch();
        _tasks.RunAlone("lease checkpoint", _ => CheckpointAsync());
    }

    private void Collect()
    {
        if (!_lessor.IsPrimary)
        {
            // The queued leases expired while this member was the leader, so they must not be revoked now.
            while (_waiting.TryDequeue(out Queue<long>? ids))
            {
                _known.ExceptWith(ids);
            }

            return;
        }

        var expired = new Queue<long>();
        int count;
        do
        {
            count = _lessor.TakeExpired(_batch);
            foreach (long id in _batch.AsSpan(0, count))
            {
                if (_known.Add(id))
                {
                    expired.Enqueue(id);
                }
            }
        }
        while (count == _batch.Length && _lessor.Options.ExpiresInBulk);

        if (expired.Count > 0)
        {
            _waiting.Enqueue(expired);
        }
    }

    private void Launch()
    {
        while (TryTake(finished: null, out long id))
        {
            long first = id;
            _tasks.Run("lease expiry", _ => RevokeAllAsync(first));
        }
    }

    private bool TryTake(long? finished, out long id)
    {
        lock (_lock)
        {
            if (finished is { } previous)
            {
                _inFlight--;
                _known.Remove(previous);
            }

            int limit = _lessor.Options.ExpiresInBulk ? MaxInFlightInBulk : MaxInFlight;
            if (_inFlight == limit || !_waiting.TryDequeue(out Queue<long>? ids))
            {
                id = 0;
                return false;
            }

            id = ids.Dequeue();
            if (ids.Count > 0)
            {
                _waiting.Enqueue(ids);
            }

            _inFlight++;
            return true;
        }
    }

    // This is a loop because revocations can fail immediately, and recursion would then overflow the stack.
    private async Task RevokeAllAsync(long id)
    {
        do
        {
            await RevokeAsync(id);
        }
        while (TryTake(id, out id));
    }

    private async Task RevokeAsync(long id)
    {
        try
        {
            int keys = _lessor.TryGet(id, out LeaseTimeToLive lease) ? _lessor.KeySize(id).Count : 0;
            if (_lessor.IsPrimary && await _proposer.RevokeExpiredAsync(id))
            {
                _expired.Add();
                if (keys > 0)
                {
                    _expiryLog.Add(id, lease.GrantedTtl, keys);
                }
            }
        }
        catch (Exception e)
        {
            // No retry is needed here, because the lessor hands the lease out again.
            _log.Warn("failed to revoke lease", [("lease-id", id.ToString("x16")), ("error", e)]);
        }
    }

    private async Task CheckpointAsync()
    {
        try
        {
            // This is etcd's limit of 1000 requests per second.
            for (int i = 0; i < 500; i++)
            {
                int applied = await _lessor.ProposeCheckpointsAsync(MaxCheckpointsPerRequest, _proposer);
                if (applied < MaxCheckpointsPerRequest)
                {
                    break;
                }
            }
        }
        catch (Exception e)
        {
            _log.Warn("failed to checkpoint leases", [("error", e)]);
        }
    }
}
