using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Protocol.Codec;
using Netcd.Raft;

namespace Netcd.Core.Bootstrap;

/// <summary>Recognizes a database that was not built from a log. A database does not store its cluster's ID.</summary>
internal static class ForeignDatabase
{
    /// <summary>Returns the evidence, or null if there is none.</summary>
    public static string? FindEvidence(StoredDatabase database, InspectedLog log)
    {
        IEnumerable<Entry> applied = log.Entries.TakeWhile(entry => entry.Index <= database.AppliedIndex);
        HashSet<ulong> listed = [.. IdsIn(database.Membership)];

        // The restore and backup commands of etcd 3.4 leave the former members in the database, and add no new ones.
        if (listed.Count > 0 && !listed.Overlaps(IdsIn(log))
            && (log.Start.Term > StoredBootstrap.Term || applied.Any(StoresMember)))
        {
            return $"it lists only the unknown members {MemberIds.ToList(listed.Order())}";
        }

        // A cluster that was bootstrapped with the same flags has the same IDs, so only its history differs.
        if (database.AppliedTerm > 0 && database.AppliedIndex > log.Start.Index && database.AppliedIndex <= log.End
            && log.Entries[database.AppliedIndex - log.Start.Index - 1].Term is var term
            && term != database.AppliedTerm)
        {
            return $"its entry {database.AppliedIndex} has term {database.AppliedTerm} instead of {term}";
        }

        // In a current database, an unknown key is more likely corruption, which the comparison with the peers reports.
        bool isWholeHistory = log.Start.Index == 0 && log.Marks.All(static mark => mark.Index == 0);
        return log.IsRewound && isWholeHistory && database.NewestKey is { } key
            && !applied.Any(entry => entry.Data.Span.IndexOf(key) >= 0)
                ? "no entry has written its newest key"
                : null;
    }

    private static IEnumerable<ulong> IdsIn(MembershipView view) =>
        view.Members.Select(static member => member.Id).Concat(view.Removed);

    private static IEnumerable<ulong> IdsIn(InspectedLog log)
    {
        IEnumerable<ulong> atStart = !log.IsFromDatabase ? IdsIn(log.Membership).Concat(log.ConfState.Voters)
            : RaftCodec.TryDecodeConfState(log.Start.ConfState.Span, out ConfState marked) ? marked.Voters
            : [];
        return atStart.Append(log.Owner.NodeId).Concat(log.Entries
            .Where(static entry => entry.Type == EntryType.ConfChange)
            .Select(static entry => RaftCodec.TryDecodeConfChange(entry.Data, out ConfChange c) ? c.NodeId : 0));
    }

    private static bool StoresMember(Entry entry) =>
        entry.Type == EntryType.ConfChange || (InternalRequestView.TryParse(entry.Data.Span, out var request)
            ? request.Kind == InternalRequestKind.ClusterMemberAttrSet
            : V2RequestCodec.TryDecode(entry.Data.Span, out V2Request? v2)
              && MembershipPaths.TryParseAttributes(v2.Path, out _));
}
