using Netcd.Protocol.Mvcc;

namespace Netcd.Simulation.Verification;

/// <summary>Checks that each winner had its key, and that no older key existed when it won.</summary>
internal static class LockCheck
{
    /// <summary>Returns the violations.</summary>
    /// <param name="changes">The changes of one queue in order. A deletion has no create revision.</param>
    /// <param name="wins">The wins that the contenders have reported.</param>
    /// <param name="orphans">Keys that have outlived their leases. Contenders may ignore them while detached.</param>
    public static IEnumerable<string> Run(
        IReadOnlyList<KeyValue> changes, IEnumerable<LockWin> wins, ICollection<string> orphans)
    {
        foreach (LockWin win in wins)
        {
            string? problem = ProblemAt(win, win.Earliest);
            for (long revision = win.Earliest + 1; problem is not null && revision <= win.Latest; revision++)
            {
                problem = ProblemAt(win, revision);
            }

            if (problem is not null)
            {
                yield return $"{win} {problem}";
            }
        }

        string? ProblemAt(LockWin win, long revision)
        {
            var queue = new Dictionary<string, KeyValue>();
            foreach (KeyValue change in changes.TakeWhile(change => change.ModRevision <= revision))
            {
                queue[change.Key.ToStringUtf8()] = change;
            }

            long created = queue.GetValueOrDefault(win.Key)?.CreateRevision ?? 0;
            if (created == 0 || (win.CreateRevision != 0 && created != win.CreateRevision))
            {
                return "won without the key that it queued with";
            }

            return queue.Where(other => other.Value.CreateRevision > 0 && other.Value.CreateRevision < created
                    && (other.Value.Lease != 0 || !orphans.Contains(other.Key)))
                .Select(static other => $"won while the older key {other.Key} existed")
                .FirstOrDefault();
        }
    }
}
