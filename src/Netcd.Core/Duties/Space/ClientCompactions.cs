using Netcd.Core.State.Mvcc;

namespace Netcd.Core.Duties.Space;

/// <summary>
/// Recognizes a client that compacts regularly, and so consents to the loss of history. One manual compaction is no
/// consent. Not thread-safe.
/// </summary>
internal sealed class ClientCompactions(MvccStore store, TimeProvider clock)
{
    private static readonly TimeSpan Period = TimeSpan.FromDays(1);

    private long _examined = store.CompactedRevision;
    private long? _last;
    private long? _previous;
    private bool _isOfKubernetes;

    /// <summary>Whether Kubernetes compacts, or this process has seen two compactions within the last day.</summary>
    public bool AreRegular => _isOfKubernetes || (_previous is { } at && clock.GetElapsedTime(at) < Period);

    /// <summary>The revision of this member's last early compaction, which must not prolong the consent.</summary>
    public long Own { get; set; }

    /// <summary>Looks for a new compaction.</summary>
    public void Sample()
    {
        // An API server coordinates its compactions through this key. It cannot compact while the database is full, so
        // a member that restarts then would never see it do so.
        _isOfKubernetes = store.GetAt("compact_rev_key"u8, store.CurrentRevision) is not null;
        long compacted = store.CompactedRevision;
        if (compacted > _examined && compacted != Own)
        {
            (_previous, _last) = (_last, clock.GetTimestamp());
        }

        _examined = compacted;
    }
}
