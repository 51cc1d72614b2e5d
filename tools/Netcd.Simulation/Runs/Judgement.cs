using Netcd.Protocol.Rpc;
using Netcd.Simulation.Verification;
using Netcd.Simulation.Workloads;

namespace Netcd.Simulation.Runs;

/// <summary>All judges of what clients recorded, on whatever target.</summary>
internal static class Judgement
{
    public static void Run(Stage stage)
    {
        Truth truth = stage.Target.Truth;
        Violations violations = stage.Target.Violations;
        new OperationCheck(truth, stage.Record, violations).Run();
        LeaseCheck.RunLowerBound(truth, stage.Leases, violations);
        HashSet<long> compactions =
            [.. stage.Record.Select(static o => (o.Request as CompactionRequest)?.Revision ?? 0)];
        var watches = new WatchCheck(truth, compactions.Max(), violations)
        {
            Removable = truth.Revisions.Where(r => compactions.Contains(r.Revision))
                .SelectMany(static r => r.TransientPuts).ToHashSet(),
        };
        foreach (WatchRecord watch in stage.Watches)
        {
            watches.Run(watch);
        }

        WinCheck.Run(truth, stage.Wins, violations);
        RegisterCheck.Run(stage, violations);
    }
}
