using System.Collections.Immutable;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Membership;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Finds the members that have started, before the applied membership shows it. They have published their attributes
/// in the log, which a quorum has before it applies it, or they have acknowledged an entry to this member as their
/// leader. The Raft loop writes, and any thread reads.
/// </summary>
internal sealed class LoggedStarts
{
    private const ulong BootstrapTerm = 1;

    private readonly MemoryStorage _log;
    private volatile ImmutableSortedSet<ulong> _ids = [];

    /// <summary>Searches the entries that were not known to be committed when the member stopped.</summary>
    public LoggedStarts(MemoryStorage log)
    {
        _log = log;
        ulong first = Math.Max(log.InitialState().HardState.Commit + 1, log.FirstIndex);
        if (first <= log.LastIndex)
        {
            log.Entries(first, log.LastIndex + 1, ulong.MaxValue, out ReadOnlyMemory<Entry> entries);
            Search(entries.Span);
        }
    }

    /// <summary>The members that were found. An entry remains proof of a start even if a leader replaces it.</summary>
    public ImmutableSortedSet<ulong> Ids => _ids;

    /// <summary>Searches new entries, before they are acknowledged.</summary>
    public void Search(ReadOnlySpan<Entry> entries)
    {
        foreach (ref readonly Entry entry in entries)
        {
            if (entry.Type == EntryType.Normal && PublisherOf(entry.Data.Span) is { } id)
            {
                _ids = _ids.Add(id);
            }
        }
    }

    /// <summary>Takes a response to an append. Bootstrap entries do not count, because no leader wrote them.</summary>
    public void OnAppendResponse(in Message response)
    {
        if (response is { Reject: false, Index: > 0 } && !_ids.Contains(response.From)
            && (_log.Term(response.Index, out ulong term) != RaftError.None || term > BootstrapTerm))
        {
            _ids = _ids.Add(response.From);
        }
    }

    private static ulong? PublisherOf(ReadOnlySpan<byte> data)
    {
        if (InternalRequestView.TryParse(data, out InternalRequestView request))
        {
            return request.Kind == InternalRequestKind.ClusterMemberAttrSet
                ? ClusterMemberAttrSetRequest.Parser.ParseFrom(request.Body).MemberID
                : null;
        }

        // The search avoids decoding the writes of v2 clients.
        return data.IndexOf("/0/members/"u8) >= 0 && V2RequestCodec.TryDecode(data, out V2Request? v2)
            && MembershipPaths.TryParseAttributes(v2.Path, out ulong id) ? id : null;
    }
}
