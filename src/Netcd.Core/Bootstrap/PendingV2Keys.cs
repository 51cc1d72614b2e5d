using Netcd.Core.State.V2;
using Netcd.Raft;

namespace Netcd.Core.Bootstrap;

/// <summary>Finds out before startup whether a member will have v2 keys once it has replayed its WAL.</summary>
internal static class PendingV2Keys
{
    /// <summary>Replays the v2 requests on a copy of the store.</summary>
    /// <param name="store">The store of the Raft snapshot, which is not changed.</param>
    /// <param name="entries">The entries after the snapshot.</param>
    /// <param name="committed">The commit index. A later write counts, but a later deletion does not.</param>
    public static bool Exist(V2Store store, ReadOnlySpan<Entry> entries, ulong committed)
    {
        var copy = new V2Store();
        copy.Recover(store.Save());
        foreach (ref readonly Entry entry in entries)
        {
            if (entry.Type == EntryType.Normal && NormalEntries.KindOf(entry.Data.Span) == NormalEntryKind.V2
                && V2RequestCodec.TryDecode(entry.Data.Span, out V2Request? request))
            {
                if (entry.Index > committed && copy.View.HoldsKeys)
                {
                    return true;
                }

                V2Executor.Execute(copy, request, now: 0, changesDirectories: false);
            }
        }

        return copy.View.HoldsKeys;
    }
}
