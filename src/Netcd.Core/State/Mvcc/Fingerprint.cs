using System.IO.Hashing;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// The fingerprint of the keys at a revision is the sum of the hashes of all live keys' records. It depends only on the
/// data, so it survives compactions, snapshots, restores and a move from etcd.
/// </summary>
/// <remarks>Members compare fingerprints and backups store them, so the definition must never change.</remarks>
internal static class Fingerprint
{
    /// <summary>Returns the low 40 bits of the XXH3 of a stored key-value pair.</summary>
    /// <remarks>The empty record of a bumped revision is no key, and members drop it at different times.</remarks>
    public static long OfRecord(ReadOnlySpan<byte> pair) =>
        pair.IsEmpty ? 0 : (long)XxHash3.HashToUInt64(pair) & KeyState.HashMask;

    /// <summary>Derives an earlier fingerprint from the current one, by reading the changes in between.</summary>
    /// <returns>Null if the state does not have the revision, because it is compacted or in the future.</returns>
    /// <exception cref="Storage.InvalidDatabaseException">A record is damaged.</exception>
    public static long? At(ReadState state, long revision) =>
        ChangesSince(state, revision, revision) is var (added, removed) ? state.Fingerprint - added + removed : null;

    /// <summary>Sums the hashes of the records that became live since a revision, and of the replaced ones.</summary>
    /// <param name="state">The later state.</param>
    /// <param name="revision">The earlier revision.</param>
    /// <param name="oldest">Replaced records count only up to this revision.</param>
    /// <returns>Null if the state does not have the revision.</returns>
    public static (long Added, long Removed)? ChangesSince(ReadState state, long revision, long oldest)
    {
        (long added, long removed) = (0, 0);
        bool hasRevision = revision <= state.Revision && revision >= state.Compacted && state.Snapshot.ScanRevisions(
            new Revision(revision + 1, 0), state.Revision, (change, isTombstone, pair) =>
            {
                // Only a key's newest change counts, so each key counts once.
                ReadOnlySpan<byte> key = KeyOf(pair);
                KeyAt now = state.Index.Find(key, state.Revision);
                if (now.Revision == change)
                {
                    KeyAt then = state.Index.Find(key, revision);
                    added += now.Exists ? OfRecord(pair) : 0;
                    removed += then.Exists && then.Revision.Main <= oldest ? OfRecord(state.Pair(then.Revision)) : 0;
                }

                return state.Index.IsReliable(revision);
            });
        return hasRevision && state.Index.IsReliable(revision) ? (added, removed) : null;
    }

    /// <summary>Returns the key of a stored pair.</summary>
    /// <exception cref="InvalidDataException">The record is malformed.</exception>
    public static ReadOnlySpan<byte> KeyOf(ReadOnlySpan<byte> pair) =>
        KeyValueView.TryParse(pair, out KeyValueView view)
            ? view.Key
            : throw new InvalidDataException("a record in bucket \"key\" is not a key-value pair");
}
