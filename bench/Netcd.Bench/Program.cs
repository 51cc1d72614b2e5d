using System.Globalization;
using Netcd.Bench;
using Netcd.Bench.Latency;
using Netcd.Bench.Limits;
using Netcd.Bench.Recovery;

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
try
{
    BenchOptions options = BenchOptions.Parse(args);
    switch (options.Mode)
    {
        case BenchMode.Failover:
            await Failover.RunAsync(options, Console.Out);
            return 0;
        case BenchMode.Care:
            await CareCost.RunAsync(options, Console.Out);
            return 0;
        case BenchMode.Limits:
            await LimitsRun.RunAsync(options, Console.Out);
            return 0;
        case BenchMode.Latency:
            await LatencyRun.RunAsync(options);
            return 0;
        case BenchMode.Recovery:
            await new RecoveryRun(options).RunAsync(Console.Out);
            return 0;
        case BenchMode.List:
            options.Scenarios.SelectMany(static s => s.Rows).ToList()
                .ForEach(static row => Console.WriteLine(row.Name));
            return 0;
        default:
            return await new Comparison(options).RunAsync() ? 0 : 1;
    }
}
catch (ArgumentException e) when (e.ParamName is null)
{
    Console.Error.WriteLine($"{e.Message}\n\n{BenchOptions.Usage}");
    return 2;
}
