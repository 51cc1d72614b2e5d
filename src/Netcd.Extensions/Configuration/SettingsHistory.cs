using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Rpc;

namespace Netcd.Extensions.Configuration;

/// <summary>Whether a cluster once had the settings that an application knows.</summary>
internal enum Continuity
{
    Continuous,

    /// <summary>The history that would show it is compacted, or the revision of the settings is unknown.</summary>
    Unknown,

    /// <summary>The cluster has lost its data, was restored from an earlier backup, or is another cluster.</summary>
    Broken,
}

/// <summary>Distinguishes settings that a client has deleted from settings that the cluster has lost.</summary>
internal static class SettingsHistory
{
    /// <summary>A new cluster is at revision 1, and writing and deleting a key takes two more.</summary>
    private const long FirstPossibleDeletion = 3;

    /// <summary>A cluster's first restore raises the revision by this much, which takes writes weeks.</summary>
    private const long FirstRaise = 1_000_000_000;

    /// <summary>Later restores follow a clock, and may add only this much.</summary>
    private const long SmallRaise = 1000;

    /// <summary>Checks a change. Only if known values are gone, this may read the history and block.</summary>
    /// <param name="etcd">The client.</param>
    /// <param name="range">The keys of the source.</param>
    /// <param name="known">The settings so far.</param>
    /// <param name="next">The settings that the cluster has now.</param>
    /// <param name="revision">The revision as of which the cluster has them.</param>
    /// <param name="wasWatching">Whether a watch ran, which sees a real deletion before it is compacted.</param>
    /// <param name="cancellation">Cancels the reads.</param>
    /// <exception cref="EtcdException">A read failed.</exception>
    public static Continuity Check(
        IEtcdClient etcd,
        KeyRange range,
        SettingsSnapshot known,
        SettingsSnapshot next,
        long revision,
        bool wasWatching,
        CancellationToken cancellation)
    {
        if ((known.Entries.Count > 0 && revision < known.Revision) || next.Undoes(known))
        {
            return Continuity.Broken;
        }

        // A restore that raises the revision also compacts the history that would reveal it.
        long raise = wasWatching || known.Revision >= FirstRaise ? SmallRaise : FirstRaise;
        bool mayBeRaised = known.Revision > 0 && revision - known.Revision >= raise;
        if (known.Entries.Keys.All(next.Entries.ContainsKey)
            || (!mayBeRaised && known.Entries.Intersect(next.Entries).Any()))
        {
            return Continuity.Continuous;
        }

        if (known.Revision == 0 && revision < FirstPossibleDeletion)
        {
            return Continuity.Broken;
        }

        // The revision before a deletion that has just arrived is usually still there when older ones are compacted.
        return HadKnownValue(revision - 1) == true ? Continuity.Continuous
            : known.Revision == 0 || HadKnownValue(known.Revision) is not { } hadValue
                ? mayBeRaised ? Continuity.Broken : Continuity.Unknown
            : hadValue ? Continuity.Continuous
            : Continuity.Broken;

        bool? HadKnownValue(long at)
        {
            try
            {
                return etcd.ListAsync(range, new ReadOptions { Revision = at }, cancellation)
                    .ToBlockingEnumerable(cancellation)
                    .Where(entry => !next.Entries.ContainsKey(entry.Key.ToString()))
                    .Any(entry => known.Entries.GetValueOrDefault(entry.Key.ToString()) == entry.Value.ToString());
            }
            catch (EtcdException e) when (e.Code == RpcStatusCode.OutOfRange)
            {
                return null;
            }
        }
    }
}
