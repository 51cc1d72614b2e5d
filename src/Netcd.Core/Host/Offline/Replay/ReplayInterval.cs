using Netcd.Protocol.Codec;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;

namespace Netcd.Core.Host.Offline.Replay;

/// <summary>
/// The entries of a WAL that lead from one snapshot to another. A snapshot has no cluster ID, so the member IDs, the
/// terms and the keys must show whether the three belong together.
/// </summary>
internal sealed class ReplayInterval : IDisposable
{
    private const int SampleSize = 8;

    private readonly ReplaySnapshot _before;
    private readonly ReplaySnapshot _after;
    private readonly string _directory;
    private readonly WalRange _wal;

    /// <exception cref="OfflineException">The WAL does not lead from the one to the other.</exception>
    public ReplayInterval(
        IDisk disk, string directory, ReplaySnapshot before, ReplaySnapshot after, Action<long, long> progress)
    {
        (_before, _after, _directory, First, Last) = (before, after, directory, before.Index + 1, after.Index);
        if (!before.MemberIds.Overlaps(after.MemberIds))
        {
            throw new OfflineException(
                $"{after.Path} belongs to another cluster than {before.Path}; save both from the same member");
        }

        if (First > Last)
        {
            throw before.Index == Last ? NoWrites() : new OfflineException(
                $"{before.Path} (entry {before.Index}) is newer than {after.Path} (entry {Last}); name the older "
                + "snapshot first");
        }

        if (!WriteAheadLog.Exists(disk, directory))
        {
            throw new OfflineException(
                $"found no WAL in {directory}; pass the member's --data-dir or --wal-dir, as a user who can read it");
        }

        _wal = WalRange.Open(disk, directory, before.Index, Last, index => progress(Done(index), Count));
        if (FindMismatch() is { } mismatch)
        {
            _wal.Dispose();
            throw mismatch;
        }
    }

    public ulong First { get; }

    public ulong Last { get; }

    public long Count => Done(Last);

    public WalMetadata Owner => _wal.Owner;

    /// <inheritdoc cref="WalRange.Read"/>
    public IEnumerable<WalEntry> Entries => _wal.Read(First, Last);

    /// <summary>Whether the second snapshot may hold more than its index says, as one of etcd 3.4 can.</summary>
    public bool HasUncertainEnd => _after.Term == 0 && _wal.TermOf(Last + 1) is not null;

    /// <summary>Counts the interval's entries up to an index.</summary>
    public long Done(ulong index) => (long)(Math.Clamp(index + 1, First, Last + 1) - First);

    public OfflineException NoWrites() => new(
        $"there are no writes between {_before.Path} and {_after.Path}, so a replay proves nothing; let the cluster "
        + "work, and save the second snapshot again");

    /// <summary>
    /// Recognizes a cluster that was bootstrapped with the same flags, and so has the same IDs, by its unrelated keys.
    /// </summary>
    /// <exception cref="OfflineException">The entries name none of the newest keys of the second snapshot.</exception>
    public void RequireRelatedKeys()
    {
        var keys = new List<byte[]>();
        BoltCursor cursor = _after.OpenHistory();
        long start = _before.Revision;
        for (bool more = cursor.Last(); more && keys.Count < SampleSize; more = cursor.Prev())
        {
            if (ReplaySnapshot.RevisionAt(cursor) is (var revision, IsDeletion: false) && revision > start
                && KeyValueView.TryParse(cursor.Value, out KeyValueView pair))
            {
                keys.Add(pair.Key.ToArray());
            }
        }

        if (keys.DistinctBy(Convert.ToHexString).Count() > 1
            && !Entries.Any(entry => keys.Exists(key => entry.Data.Span.IndexOf(key) >= 0)))
        {
            throw OtherCluster($"its entries name none of the newest keys in {_after.Path}");
        }
    }

    public void Dispose() => _wal.Dispose();

    private OfflineException? FindMismatch()
    {
        if (Owner != default && !_after.MemberIds.Contains(Owner.NodeId))
        {
            return OtherCluster($"{_after.Path} does not list its member {Owner.NodeId:x}");
        }

        if (_wal.FirstMissing(First) is var missing && missing <= Last)
        {
            string cause = _wal.Damage is { Failure: not WalFailure.UnexpectedEof } damage
                ? $"The WAL is damaged ({damage.Message}). Use another member's."
                : missing == First
                    ? "A member keeps only its newest segments. Save two snapshots closer together and replay right "
                      + "away, or raise --max-wals."
                    : "This member was down or lagging, or its files were copied too early. Use the WAL of the member "
                      + "that saved the snapshots.";
            return new OfflineException(
                $"the WAL in {_directory} does not cover entries {First} to {Last}: entry {missing} is missing. "
                + cause);
        }

        foreach (ReplaySnapshot snapshot in (ReplaySnapshot[])[_before, _after])
        {
            if (snapshot.Term != 0 && _wal.TermOf(snapshot.Index) is { } term && term != snapshot.Term)
            {
                return OtherCluster(
                    $"its entry {snapshot.Index} has term {term}, but term {snapshot.Term} in {snapshot.Path}");
            }
        }

        return null;
    }

    private OfflineException OtherCluster(string evidence) => new(
        $"the WAL in {_directory} belongs to another cluster: {evidence}. Use the WAL of the member that saved the "
        + "snapshots.");
}
