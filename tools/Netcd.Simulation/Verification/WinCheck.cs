using Netcd.Protocol.Mvcc;
using Netcd.Simulation.Clients;

namespace Netcd.Simulation.Verification;

/// <summary>Applies <see cref="LockCheck"/> to recorded calls of the Lock and Election services.</summary>
internal static class WinCheck
{
    public static void Run(Truth truth, IEnumerable<(Operation Call, LockWin Win)> wins, Violations violations)
    {
        KeyValue[] changes =
        [
            .. truth.Revisions.SelectMany(static revision => revision.Changes)
                .Where(static change => change.Key.StartsWith(OriginCheck.QueuePrefix, StringComparison.Ordinal))
                .Select(static change => change.Pair),
        ];
        foreach ((Operation call, LockWin win) in wins.Where(w => LockCheck.Run(changes, [w.Win], []).Any()))
        {
            IEnumerable<string> life = changes.Where(change => change.Key.ToStringUtf8() == win.Key).Select(change =>
                $"{(change.CreateRevision == 0 ? "deleted" : "put")} at revision {change.ModRevision} "
                + $"({TimeSpan.FromTicks(truth.At(change.ModRevision).AppliedAt).TotalSeconds:F3}s)");
            violations.Add(
                call.Kind == OperationKind.Lock ? "one holder" : "one leader",
                $"{call} won, but {win.Key} was never first in the queue during the call. "
                + $"It was {string.Join(" and ", life.DefaultIfEmpty("never put"))}.");
        }
    }
}
