using Netcd.Bench.Load;

namespace Netcd.Bench.Latency;

/// <summary>Finds the highest Kubernetes rate at which one kind of server keeps its p99 through a compaction.</summary>
/// <param name="name">The server's name in the report.</param>
/// <param name="sizes">The size of the data, and the rate from which the others are derived.</param>
internal sealed class CapacitySearch(string name, Sizes sizes)
{
    public const double TargetMilliseconds = 50;

    /// <summary>Below this rate, a step has too few calls for a p99.</summary>
    public const int MinRate = 100;

    private const int Bisections = 2;

    private int _firstRate = sizes.RenewalsPerSecond / 8;

    public string Name => name;

    /// <summary>The p99 in milliseconds of every step of every round.</summary>
    public List<(int Rate, double P99)> Steps { get; } = [];

    /// <summary>The result of each round, which is 0 if no rate met the target.</summary>
    public Dictionary<int, double> Rounds { get; } = [];

    /// <summary>Doubles or halves the rate until the target lies between two steps, and narrows that range.</summary>
    public async Task RunAsync(KubernetesData data)
    {
        (int met, int missed) = (0, 0);
        for (int rate = _firstRate; (met == 0 || missed == 0) && rate >= MinRate; rate = met > 0 ? rate * 2 : rate / 2)
        {
            await StepAsync(rate);
        }

        _firstRate = met > 0 ? met : missed;
        for (int step = 0; step < Bisections && met > 0; step++)
        {
            await StepAsync((met + missed) / 2);
        }

        Rounds[Rounds.Count] = met;

        async Task StepAsync(int rate) =>
            (met, missed) = await MeasureAsync(data, rate) <= TargetMilliseconds ? (rate, missed) : (met, rate);
    }

    private async Task<double> MeasureAsync(KubernetesData data, int rate)
    {
        await data.AddHistoryAsync();
        using KubernetesLoad load = await KubernetesLoad.StartAsync(data, rate);
        LoadResult renewals =
            (await load.RunAsync(Task.WhenAll(data.CompactAsync(waits: true), Task.Delay(sizes.Settling)))).Renewals;
        double p99 = renewals.Percentile(0.99);
        Steps.Add((rate, p99));
        Console.Error.WriteLine(
            $"{name} at {rate:N0}/s for {renewals.Seconds:0} s: "
            + $"p50 {renewals.Percentile(0.5):0.0} ms, p99 {p99:0.0} ms");
        return p99;
    }
}
