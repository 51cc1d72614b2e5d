namespace Netcd.Client.Leases;

/// <summary>Follows the revisions that the calls of a lease have seen, to notice a restore. Thread-safe.</summary>
internal sealed class RevisionTrail
{
    /// <summary>A restore that raises the revision follows a clock, and may add only this much.</summary>
    private const long SmallestJump = 1000;

    private readonly Lock _gate = new();
    private long _highest;

    // A jump is measured between renewals, because another call may be the first to reach the restored cluster.
    private long _renewed;

    /// <summary>Records the revision of a write.</summary>
    public void Note(long revision)
    {
        lock (_gate)
        {
            _highest = Math.Max(_highest, revision);
        }
    }

    /// <summary>Records the revision of a renewal.</summary>
    /// <param name="revision">The revision.</param>
    /// <param name="isReconnected">Whether another server may have responded than to the previous renewal.</param>
    /// <returns>The revision from which the cluster has fallen or jumped at the reconnect, or null.</returns>
    public long? NoteRenewal(long revision, bool isReconnected)
    {
        lock (_gate)
        {
            (long highest, long renewed) = (_highest, _renewed);
            (_highest, _renewed) = (Math.Max(highest, revision), revision);
            if (!isReconnected)
            {
                return null;
            }

            if (revision < highest)
            {
                _highest = revision;
                return highest;
            }

            return revision - renewed >= SmallestJump ? renewed : null;
        }
    }
}
