namespace Netcd.Telemetry.Metrics;

/// <summary>Counts observations in buckets with inclusive upper bounds. Thread-safe, no allocation per observation.</summary>
internal sealed class Histogram
{
    private readonly double[] _bounds;
    private readonly long[] _counts;
    private readonly Gauge _sum = new();
    private double _remarkable = double.PositiveInfinity;
    private Action<double>? _told;

    /// <summary>Creates an empty histogram.</summary>
    /// <param name="bounds">Ascending upper bounds, without +Inf.</param>
    public Histogram(ReadOnlySpan<double> bounds)
    {
        _bounds = bounds.ToArray();
        _counts = new long[bounds.Length + 1];
    }

    /// <summary>Upper bounds, without +Inf.</summary>
    public ReadOnlySpan<double> Bounds => _bounds;

    /// <summary>Sum of all observations.</summary>
    public double Sum => _sum.Value;

    /// <summary>Observations that fell into bucket <paramref name="bucket"/> alone; the last bucket is +Inf.</summary>
    public long CountIn(int bucket) => Interlocked.Read(ref _counts[bucket]);

    /// <summary>Adds one observation, for durations in seconds.</summary>
    public void Observe(double value) => Observe(value, 1);

    /// <summary>Adds several observations of one value.</summary>
    public void Observe(double value, long count)
    {
        int i = 0;
        while (i < _bounds.Length && value > _bounds[i])
        {
            i++;
        }

        Interlocked.Add(ref _counts[i], count);
        _sum.Add(value * count);
        if (value >= _remarkable)
        {
            _told?.Invoke(value);
        }
    }

    /// <summary>Has somebody told of large observations, on the thread that observes; must be quick and must not throw. The last one counts.</summary>
    /// <param name="bound">The smallest of them.</param>
    /// <param name="told">Gets the value.</param>
    public void WhenAbove(double bound, Action<double> told) => (_told, _remarkable) = (told, bound);

    /// <summary>Bounds that start at <paramref name="start"/> and grow by <paramref name="factor"/>.</summary>
    public static double[] ExponentialBounds(double start, double factor, int count)
    {
        var bounds = new double[count];
        for (int i = 0; i < count; i++, start *= factor)
        {
            bounds[i] = start;
        }

        return bounds;
    }
}
