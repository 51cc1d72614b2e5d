using System.Buffers.Binary;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Failpoints;

namespace Netcd.Core.State.Backend;

/// <summary>
/// Advances the durable state that readers see, either by committing the buffered writes or by switching to another
/// file. Its methods require <see cref="DatabaseFile.WriteLock"/>.
/// </summary>
internal sealed class Committer(
    IWorld world,
    BackendOptions options,
    DatabaseFile file,
    BufferedState buffered,
    SpaceReturn space,
    BackendMetrics metrics,
    Action beforeCommit)
{
    private ulong _durableIndex;
    private long _startedAt = long.MinValue;

    /// <summary>Raised when a commit has taken the buffer, and new writes go to an empty one.</summary>
    public event Action? Frozen;

    /// <summary>The writes of the backend loop's jobs, which go into the next commit together.</summary>
    public JobWrites JobWrites { get; private set; } = new();

    /// <summary>The index of the last entry whose effects are on disk. Thread-safe.</summary>
    public ulong DurableIndex => Volatile.Read(ref _durableIndex);

    /// <summary>How long the current commit has taken, or zero if there is none. Thread-safe.</summary>
    public TimeSpan CommitTime => Volatile.Read(ref _startedAt) is not long.MinValue and var startedAt
        ? world.Clock.GetElapsedTime(startedAt)
        : TimeSpan.Zero;

    /// <inheritdoc cref="SpaceReturn.IsActive"/>
    public bool NeedsAnotherCommit => space.IsActive;

    /// <summary>Adopts the applied position that is stored in the database.</summary>
    public void LoadAppliedPosition()
    {
        ulong index = ReadMetaNumber(BucketNames.ConsistentIndex);
        buffered.SetPosition(index, ReadMetaNumber(BucketNames.Term));
        _durableIndex = index;
    }

    /// <summary>Commits all pending writes.</summary>
    /// <returns>The records that were committed, or null if no commit was needed.</returns>
    public RevisionBuffer? Commit(MaintenancePace? pace)
    {
        bool isForced = !JobWrites.IsEmpty || space.WantsCommit || file.Database.Stamp != file.Database.StoredStamp;
        if (buffered.Freeze(isForced, _durableIndex, out ulong index, out ulong term) is not { } frozen)
        {
            return null;
        }

        Frozen?.Invoke();
        beforeCommit();
        long start = world.Clock.GetTimestamp();
        Volatile.Write(ref _startedAt, start);
        JobWrites jobWrites = JobWrites;
        Write(frozen, jobWrites, index, term, pace);
        JobWrites = new JobWrites();
        Failpoint.Reach("beforeWritebackBuf");
        Publish();
        Failpoint.Reach("afterWritebackBuf");
        Volatile.Write(ref _durableIndex, index);
        Volatile.Write(ref _startedAt, long.MinValue);
        metrics.Commit.Observe(world.Clock.GetElapsedTime(start).TotalSeconds);
        jobWrites.Complete();
        space.OnCommitted(file.Database);
        return frozen.Revisions;
    }

    /// <summary>Switches to a database that has just been renamed over the current one.</summary>
    public void SwitchTo(BoltDatabase next, bool dropBuffer)
    {
        BoltDatabase previous = file.SwitchTo(next);
        space.Reset();
        if (dropBuffer)
        {
            buffered.DropCurrent();
        }

        Publish();
        file.CloseReplaced(previous);
    }

    /// <summary>Renames a received database over the current one, and discards all pending writes.</summary>
    public void Install(BoltDatabase received, string receivedPath)
    {
        JobWrites = new JobWrites();
        world.Disk.Rename(receivedPath, options.Path);
        SwitchTo(received, dropBuffer: true);
        LoadAppliedPosition();
        if (options.ReceivedChecksumPath is { } path)
        {
            world.Disk.TryDelete(path);
        }
    }

    private void Write(WriteBuffer frozen, JobWrites jobWrites, ulong index, ulong term, MaintenancePace? pace)
    {
        Failpoint.Reach("beforeStartDBTxn");
        using WriteTransaction write = file.Database.BeginWrite();
        Failpoint.Reach("afterStartDBTxn");
        space.Take(write);
        CommitWriter.WriteRevisions(write, frozen, jobWrites, pace is { IsOn: true } ? options.CommitBytes : 0);
        CommitWriter.WriteSmallBuckets(write, frozen);
        Failpoint.Reach("commitBeforePreCommitHook");
        CommitWriter.WriteMeta(write, jobWrites, index, term);
        Failpoint.Reach("commitAfterPreCommitHook");
        Failpoint.Reach("beforeCommit");
        write.Commit();
        metrics.ObserveParts(file.Database.LastCommit);
        Failpoint.Reach("afterCommit");
    }

    private void Publish()
    {
        buffered.PublishCommitted(new CommittedPages(file.Database.BeginRead(), metrics.OpenReads)).Release();
        file.PublishSize();
    }

    private ulong ReadMetaNumber(ReadOnlySpan<byte> key) =>
        buffered.Snapshot.Pages.Read.TryGetBucket(BucketNames.Of(BucketId.Meta), out ReadBucket meta)
        && meta.TryGet(key, out ReadOnlySpan<byte> value)
        && value.Length == sizeof(ulong)
            ? BinaryPrimitives.ReadUInt64BigEndian(value)
            : 0;
}
