using Netcd.Bench.Servers;

namespace Netcd.Bench.Interfaces;

/// <summary>The rows of <c>--interfaces</c>: each feature through each interface, at two sizes.</summary>
internal static class InterfaceScenarios
{
    private const int Factor = 10;
    private const double MaxGrowth = 15;
    private const string Quiet = "three members with TLS";

    private static readonly Setup[] Setups =
    [
        new([.. GrpcUses.Common("gRPC"), .. HttpUses.Json, .. GrpcUses.Others]),
        new([.. GrpcUses.Common("gRPC proxy")]) { Proxy = ProxyProcess.Grpc },
        new([.. GrpcUses.Common("gateway"), GrpcUses.NewConnections("gateway")]) { Proxy = ProxyProcess.Gateway },
        HttpUses.V2,
        AuthUses.SimpleTokens,
        AuthUses.Jwt,
        AuthUses.ManyUsers,
        new(
        [
            new($"{Quiet}: N ms without calls", 10, static (stage, n) => stage.MeasureAsync(() => Task.Delay(n))),
            .. GrpcUses.Common(Quiet, keyDivisor: 5),
            GrpcUses.Renewals(Quiet),
            GrpcUses.PacedPuts(Quiet, perSecond: 100, divisor: 100),
            GrpcUses.PacedPuts(Quiet, perSecond: 1000, divisor: 10),
            SystemCallFloor.PacedPuts(perSecond: 100, divisor: 100),
            SystemCallFloor.PacedPuts(perSecond: 1000, divisor: 10),
            GrpcUses.NewConnections(Quiet),
            Use.OfCalls($"{Quiet}: N health checks on new connections", 100, static (stage, _) =>
                stage.Http.GetAsync("/health", closes: true)),
            ToolUses.Commands("etcdctl with TLS", "get", SampleKeys.Last),
        ])
        { IsLikeKubeadm = true, KeyDivisor = 5 },
        ToolUses.All,
        DeclarationUses.Apply,
        DeclarationUses.List,
    ];

    public static IEnumerable<Scenario> Of(Sizes sizes) => Setups.Select(setup =>
    {
        int[] both = [sizes.InterfaceKeys / Factor, sizes.InterfaceKeys];
        Dictionary<(Use, int), Row> rows = setup.Uses
            .SelectMany(use => both.Select(size => (Use: use, Size: size)))
            .ToDictionary(static pair => pair, pair => RowOf(pair.Use, pair.Size, isLarge: pair.Size == both[1]));
        return new Scenario([.. rows.Values], trial => RunAsync(trial, setup, both, rows)) { IsV2 = setup.IsV2 };
    });

    private static Row RowOf(Use use, int size, bool isLarge)
    {
        Target?[] targets =
        [
            use.IsNetcdOnly ? null : new(Metric.WorkCpu, use.Goal),
            isLarge ? new(Metric.Scaling, MaxGrowth, IsAbsolute: true) : null,
            isLarge && use.LimitsMemory ? new(Metric.Peak, 1) : null,
        ];
        string name = use.Name.Replace(" N ", $" {size / use.Divisor:N0} ", StringComparison.Ordinal);
        return new Row(name, Section.Interfaces, [.. targets.OfType<Target>()]) { IsNetcdOnly = use.IsNetcdOnly };
    }

    private static async Task RunAsync(Trial trial, Setup setup, int[] sizes, Dictionary<(Use, int), Row> rows)
    {
        using var certificate = new TestCertificate(likeKubeadm: true);
        var smallCosts = new Dictionary<Use, Cost>();
        foreach (int size in sizes)
        {
            Use[] uses = [.. setup.Uses.Where(
                use => trial.Wants(rows[(use, size)]) && (trial.Contestant == Contestant.Netcd || !use.IsNetcdOnly))];
            if (uses.Length == 0)
            {
                continue;
            }

            await using Stage stage = await Stage.StartAsync(trial, setup, size, certificate);
            foreach (Use use in uses)
            {
                Row row = rows[(use, size)];
                Cost cost = await use.MeasureAsync(stage, size / use.Divisor).WaitAsync(TimeSpan.FromMinutes(10));
                trial.Record(row, Metric.WorkCpu, cost.Cpu.TotalMilliseconds);
                trial.Record(row, Metric.Time, cost.Elapsed.TotalMilliseconds);
                trial.Record(row, Metric.Peak, cost.PeakMegabytes);
                if (!smallCosts.TryAdd(use, cost))
                {
                    trial.Record(row, Metric.Scaling, cost.Cpu / smallCosts[use].Cpu);
                }
            }
        }
    }
}
