using System.Collections.Concurrent;

namespace Netcd.Telemetry.Metrics;

/// <summary>A metric with labels: one <typeparamref name="T"/> per combination of label values.</summary>
/// <typeparam name="T"><see cref="Counter"/>, <see cref="Gauge"/>, <see cref="Histogram"/> or a function that is asked at each scrape.</typeparam>
internal sealed class MetricFamilyOf<T> : MetricFamily
    where T : class
{
    private readonly ConcurrentDictionary<string[], T> _series = new(LabelValuesComparer.Instance);
    private readonly Func<T> _create;
    private readonly Lock _gate = new();
    private FamilyText? _text;

    internal MetricFamilyOf(string name, string help, string type, string[] labelNames, Func<T> create)
        : base(name, help, type, labelNames) => _create = create;

    /// <inheritdoc/>
    internal override FamilyText Text
    {
        get
        {
            lock (_gate)
            {
                return _text ??= new FamilyText(this);
            }
        }
    }

    /// <summary>The series with these label values, made at the first use. Hold on to it on hot paths.</summary>
    /// <exception cref="ArgumentException">The number of values differs from the number of label names.</exception>
    public T With(params string[] labelValues)
    {
        if (labelValues.Length != LabelNames.Count)
        {
            throw new ArgumentException($"metric {Name} has {LabelNames.Count} labels, got {labelValues.Length}", nameof(labelValues));
        }

        if (_series.TryGetValue(labelValues, out T? series))
        {
            return series;
        }

        lock (_gate)
        {
            // The key is a copy, because the caller may reuse its array.
            _text = null;
            return _series.GetOrAdd([.. labelValues], static (_, create) => create(), _create);
        }
    }

    /// <inheritdoc/>
    public override IReadOnlyList<KeyValuePair<string[], object>> Series() =>
    [
        .. _series.Select(static series => new KeyValuePair<string[], object>(series.Key, series.Value))
            .OrderBy(static series => series.Key, LabelValuesComparer.Instance),
    ];
}
