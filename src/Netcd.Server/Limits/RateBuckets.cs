using System.Runtime.InteropServices;

namespace Netcd.Server.Limits;

/// <summary>A token bucket for each client, kept as the time at which its debt is paid. Clients without debt take no memory. Thread-safe.</summary>
/// <param name="perSecond">Units that each client gets in a second.</param>
/// <param name="clock">Time.</param>
internal sealed class RateBuckets(long perSecond, TimeProvider clock)
{
    private const double BurstSeconds = 0.1;
    private const double Smoothing = 0.125;
    private const int MinSweepCount = 1024;

    private readonly Lock _gate = new();
    private readonly long _origin = clock.GetTimestamp();
    private Dictionary<string, Bucket> _buckets = [];
    private int _sweepAt = MinSweepCount;

    /// <summary>Gives a request of one unit its turn, unless that is too far away.</summary>
    /// <returns>How long it has to wait. Above <paramref name="maxWait"/> nothing was charged.</returns>
    public TimeSpan Reserve(string client, TimeSpan maxWait)
    {
        lock (_gate)
        {
            ref Bucket bucket = ref BucketOf(client, out double now);
            double turn = Math.Max(now, Math.Max(bucket.PaidAt - BurstSeconds, bucket.NextTurn));
            var wait = TimeSpan.FromSeconds(turn - now);
            if (wait <= maxWait)
            {
                // Waiting requests are spaced by what the client's last ones have cost, or large ones would all run at once.
                bucket.NextTurn = turn > now ? turn + (bucket.UsualExtra / perSecond) : 0;
                bucket.UsualExtra *= 1 - Smoothing;
                bucket.PaidAt += 1.0 / perSecond;
            }

            return wait;
        }
    }

    /// <summary>Charges what a request has cost beyond its one unit.</summary>
    public void ChargeExtra(string client, long units)
    {
        lock (_gate)
        {
            ref Bucket bucket = ref BucketOf(client, out _);
            bucket.PaidAt += (double)units / perSecond;
            bucket.UsualExtra += Smoothing * units;
        }
    }

    private ref Bucket BucketOf(string client, out double now)
    {
        now = clock.GetElapsedTime(_origin).TotalSeconds;
        if (_buckets.Count >= _sweepAt)
        {
            Sweep(now);
        }

        ref Bucket bucket = ref CollectionsMarshal.GetValueRefOrAddDefault(_buckets, client, out _);
        bucket.PaidAt = Math.Max(bucket.PaidAt, now);
        return ref bucket;
    }

    private void Sweep(double now)
    {
        _buckets = _buckets.Where(client => client.Value.PaidAt > now).ToDictionary();
        _sweepAt = Math.Max(MinSweepCount, 2 * _buckets.Count);
    }

    private record struct Bucket(double PaidAt, double NextTurn, double UsualExtra);
}
