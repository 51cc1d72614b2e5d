using Netcd.Core.Replication.Consensus;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Watch;

namespace Netcd.Core.Api;

/// <summary>Provides the values for this member's response headers. Thread-safe.</summary>
internal sealed class HeaderSource(ulong clusterId, ulong memberId, RaftLoop raft, MvccStore store) : IWatchHeaderSource
{
    /// <summary>The cluster ID.</summary>
    public ulong ClusterId => clusterId;

    /// <summary>The ID of this member.</summary>
    public ulong MemberId => memberId;

    /// <summary>The current Raft term.</summary>
    public ulong Term => raft.View.Term;

    /// <summary>The latest revision of the key-value store.</summary>
    public long Revision => store.CurrentRevision;

    WatchHeaderIds IWatchHeaderSource.Current => new(clusterId, memberId, Term);
}
