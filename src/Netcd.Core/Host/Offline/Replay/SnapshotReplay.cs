using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Apply;
using Netcd.Core.State.Backend;
using Netcd.Primitives;
using Netcd.Protocol.Leases;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;

namespace Netcd.Core.Host.Offline.Replay;

/// <summary>Applies a WAL to a temporary copy of one snapshot, and compares the result with a later snapshot.</summary>
internal sealed class SnapshotReplay(IToolWorld world)
{
    private readonly ReadOnlyDisk _inputs = new(world.Disk);
    private readonly Dictionary<ReplayKind, long> _kinds = [];
    private readonly RecordComparison _records = new();

    /// <summary>The directory in which a private directory for the copies is created and deleted again.</summary>
    public required string TemporaryDirectory { get; init; }

    /// <summary>The election timeout of the member that saved the snapshots.</summary>
    public required TimeSpan ElectionTimeout { get; init; }

    /// <summary>
    /// Called with the name of each step and whether it counts bytes. It returns the receiver of that step's progress,
    /// which may throw to cancel.
    /// </summary>
    public required Func<string, bool, Action<long, long>> BeginStep { get; init; }

    /// <summary>Receives warnings.</summary>
    public required Action<string> Warn { get; init; }

    /// <exception cref="OfflineException">The inputs allow no verdict.</exception>
    /// <exception cref="IOException">A file cannot be read or written.</exception>
    public ReplayReport Run(string beforePath, string afterPath, string walDirectory)
    {
        if (!IsIntact(beforePath))
        {
            throw new OfflineException(Altered(beforePath));
        }

        // A difference is still reported, because it shows where the file was altered.
        bool isIntact = IsIntact(afterPath);
        try
        {
            using var before = new ReplaySnapshot(_inputs, beforePath);
            using var after = new ReplaySnapshot(_inputs, afterPath);
            using var interval =
                new ReplayInterval(_inputs, walDirectory, before, after, BeginStep("Reading the WAL", false));
            ReplayDifference? difference = ReplayOnCopy(before, after, interval);
            if (!isIntact)
            {
                Warn(difference is null ? throw new OfflineException(Altered(afterPath)) : Altered(afterPath));
            }

            return new ReplayReport(
                interval.Owner, (interval.First, interval.Last), (before.Revision, after.Revision), after.Compacted,
                [.. _kinds.OrderByDescending(static kind => kind.Value)], difference);
        }
        catch (Exception e) when (e is InvalidDataException or InvalidProtocolBufferException
            or InvariantViolationException or IncompatibleClusterException)
        {
            throw new OfflineException($"netcd cannot use these snapshots: {e.Message}");
        }
    }

    private static string Altered(string path) =>
        $"{path} does not match its checksum, so it was damaged or altered after it was saved; save it again";

    /// <summary>Before etcd 3.6, a flag decides whether checkpoints are stored. Only its effect is visible.</summary>
    private static bool StoresCheckpoints(ReplaySnapshot snapshot)
    {
        bool found = false;
        snapshot.Reader.ForEach(
            BucketId.Lease, (_, lease) => !(found = Lease.Parser.ParseFrom(lease).RemainingTTL > 0));
        return found;
    }

    private bool IsIntact(string path)
    {
        new ReplaySnapshot(_inputs, path).Dispose();
        bool hasChecksum;
        try
        {
            var file = new SnapshotCopy(_inputs, path, skipHashCheck: false);
            hasChecksum = file.Verify(BeginStep($"Verifying {path}", true));
        }
        catch (OfflineException)
        {
            return false;
        }

        return hasChecksum || _inputs.DescribeUser(path) is not { } user ? true : throw new OfflineException(
            $"{path} is a database that {user} has open; save a snapshot with `etcdctl snapshot save` instead");
    }

    private ReplayDifference? ReplayOnCopy(ReplaySnapshot before, ReplaySnapshot after, ReplayInterval interval)
    {
        RequireRoom(Math.Max(before.Size, after.Size) + after.Size);
        string directory = Path.Join(TemporaryDirectory, $"etcdutl-replay-{world.Random.NextInt64():x16}");
        world.Disk.CreateDirectory(directory);
        try
        {
            (string replayed, string expected) = (Path.Join(directory, "replayed"), after.Path);
            var settings = new V3ApplierOptions(StoresCheckpoints(before) || StoresCheckpoints(after));
            if (Apply(interval, before, replayed, settings) is { } failure)
            {
                return failure;
            }

            if (ReplayStore.IsCompacting(after.Reader))
            {
                using ReplayStore store = OpenCopy(after, expected = Path.Join(directory, "expected"), settings);
                Action<long, long> progress = BeginStep("Finishing its compaction", false);
                store.Commit(() => progress(0, 0));
            }

            return Compare(replayed, expected, interval);
        }
        finally
        {
            world.Disk.DeleteDirectory(directory);
        }
    }

    /// <summary>The copies must not fill a disk that the running member may use too.</summary>
    private void RequireRoom(long bytes)
    {
        const long Margin = 128 << 20;
        if (!world.Disk.DirectoryExists(TemporaryDirectory)
            || world.Disk.FreeBytes(TemporaryDirectory) < bytes + Margin)
        {
            throw new OfflineException(
                $"{TemporaryDirectory} is not a directory with {(bytes + Margin) >> 20} MiB of free space for the "
                + "temporary copies; name another with --temp-dir");
        }
    }

    private ReplayStore OpenCopy(ReplaySnapshot snapshot, string path, V3ApplierOptions settings)
    {
        var file = new SnapshotCopy(world.Disk, snapshot.Path, skipHashCheck: true);
        file.WriteTo(path, BeginStep($"Copying {snapshot.Path}", true));
        BeginStep("Indexing its keys", false);
        return new ReplayStore(world, path, ElectionTimeout, settings);
    }

    /// <returns>The entry at which a netcd member would stop, or null.</returns>
    private ReplayDifference? Apply(
        ReplayInterval interval, ReplaySnapshot before, string path, V3ApplierOptions settings)
    {
        using ReplayStore store = OpenCopy(before, path, settings);
        Action<long, long> progress = BeginStep($"Applying {interval.Count} entries", false);
        ulong index = 0;
        Action report = () => progress(interval.Done(index), interval.Count);
        foreach (WalEntry entry in interval.Entries)
        {
            index = entry.Index;
            ReplayKind kind = ReplayKind.Of(entry);
            _kinds[kind] = _kinds.GetValueOrDefault(kind) + 1;
            try
            {
                if (kind.IsApplied)
                {
                    _records.Observe(entry.Data.Span);
                    store.Apply(entry);
                }
            }
            catch (Exception e) when (e is not (IOException or OutOfMemoryException))
            {
                return new ReplayDifference($"entry {index}", $"cannot apply it: {e.Message}", "applied");
            }

            store.CatchUp(report);
            report();
        }

        store.Commit(report);
        return _kinds.Keys.Any(static kind => kind.IsWrite) ? null : throw interval.NoWrites();
    }

    private ReplayDifference? Compare(string replayedPath, string expectedPath, ReplayInterval interval)
    {
        using var replayed = new ReplaySnapshot(world.Disk, replayedPath);
        using var expected = new ReplaySnapshot(world.Disk, expectedPath);
        ReplayDifference? difference = HistoryComparison.Run(replayed, expected, BeginStep("Comparing", false))
            ?? (replayed.Compacted == expected.Compacted
                ? _records.Run(replayed.Reader, expected.Reader)
                : new ReplayDifference("the compacted revision", $"{replayed.Compacted}", $"{expected.Compacted}"));
        if (difference is not null)
        {
            interval.RequireRelatedKeys();
        }

        bool isOfKeys = difference?.Key is not null && replayed.Compacted == expected.Compacted;
        return difference is not null && !isOfKeys && interval.HasUncertainEnd
            ? throw new OfflineException(
                $"{difference.Subject} differs, but it may have changed after entry {interval.Last}, because etcd 3.4 "
                + "records its position only when a key changes; put a key, and save the second snapshot again")
            : difference;
    }
}
