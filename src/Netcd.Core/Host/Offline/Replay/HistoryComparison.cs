using System.Security.Cryptography;
using Netcd.Core.State.Backend;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Codec;
using Netcd.Storage.Bolt;

namespace Netcd.Core.Host.Offline.Replay;

/// <summary>Compares every stored change of every key in two databases whose compactions have finished.</summary>
internal static class HistoryComparison
{
    /// <summary>Returns the difference with the lowest revision, or null.</summary>
    public static ReplayDifference? Run(ReplaySnapshot replayed, ReplaySnapshot expected, Action<long, long> progress)
    {
        (BoltCursor ours, BoltCursor theirs) = (replayed.OpenHistory(), expected.OpenHistory());
        (long compacted, long newest) = (Math.Max(replayed.Compacted, expected.Compacted), expected.Revision);
        int moreCompacted = replayed.Compacted.CompareTo(expected.Compacted);
        (bool hasOurs, bool hasTheirs) = (true, true);
        for (int order = 0; ;)
        {
            hasOurs = order > 0 ? hasOurs : Advance(ours, compacted);
            hasTheirs = order < 0 ? hasTheirs : Advance(theirs, compacted);
            if (!hasOurs && !hasTheirs)
            {
                return null;
            }

            order = !hasOurs ? 1
                : !hasTheirs ? -1
                : ours.Key[..RevisionKey.Length].SequenceCompareTo(theirs.Key[..RevisionKey.Length]);
            BoltCursor first = order < 0 ? ours : theirs;
            long revision = ReplaySnapshot.RevisionAt(first).Main;

            // If an earlier difference has made a compaction fail, the records that it left behind are not the cause.
            bool isSame = order == 0
                ? ours.Key.Length == theirs.Key.Length && ours.Value.SequenceEqual(theirs.Value)
                : revision <= compacted && Math.Sign(order) == moreCompacted;
            if (!isSame)
            {
                byte[] key = KeyValueView.TryParse(first.Value, out KeyValueView pair) ? pair.Key.ToArray() : [];
                string subject = $"revision {revision}, key {GoQuote.Quote(key)}";
                return new(subject, Describe(order <= 0 ? ours : null), Describe(order >= 0 ? theirs : null))
                {
                    Revision = revision,
                    Key = key,
                };
            }

            progress(revision, newest);
        }
    }

    /// <summary>
    /// Skips compacted deletions and the empty record of a bumped revision. No read returns them, and etcd's patch
    /// versions disagree on whether to keep them.
    /// </summary>
    private static bool Advance(BoltCursor cursor, long compacted)
    {
        while (cursor.Next())
        {
            (long revision, bool isDeletion) = ReplaySnapshot.RevisionAt(cursor);
            if (revision > compacted || !(isDeletion || cursor.Value.IsEmpty))
            {
                return true;
            }
        }

        return false;
    }

    private static string Describe(BoltCursor? cursor) =>
        cursor is null ? "no such change"
        : !KeyValueView.TryParse(cursor.Value, out KeyValueView pair) ? "a malformed record"
        : ReplaySnapshot.RevisionAt(cursor).IsDeletion ? $"delete {GoQuote.Quote(pair.Key)}"
        : $"put {GoQuote.Quote(pair.Key)}, version {pair.Version}, created at {pair.CreateRevision}, modified at "
          + $"{pair.ModRevision}, lease {pair.Lease:x}, {pair.Value.Length} bytes with SHA-256 "
          + Convert.ToHexStringLower(SHA256.HashData(pair.Value), 0, 4);
}
