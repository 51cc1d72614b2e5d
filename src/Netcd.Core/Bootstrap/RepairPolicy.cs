using Netcd.Core.State.Backend;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Decides whether a member runs with its database or without it, and is the only writer of the
/// <see cref="RepairRecord"/>. Each start of a member has one instance. Thread-safe.
/// </summary>
/// <remarks>
/// The rule is the same wherever damage is found. A member that can run on its database keeps it until an intact
/// leader can send a replacement and the disk has room, and takes it back if that stops being true. The file stays in
/// place until a verified copy has arrived. A decision to do without it lasts for one start, so it cannot outlive the
/// damage. A database whose keys differ is the exception, because running on it would destroy the writes that only it
/// has.
/// </remarks>
internal sealed class RepairPolicy(IDisk disk, Markers markers, MemberOptions options, ILog log)
{
    private const int ScrubBytes = 1 << 20;

    // The first commit extends the new file by this much.
    private static readonly long SpareBytes = new BoltOptions().GrowthStep;

    private readonly Lock _gate = new();
    private RepairRecord? _found;
    private bool _isRestarting;
    private long _leaderSize;

    /// <summary>Whether the previous start decided that this one does not open the database.</summary>
    public bool SkipsDatabase => _found is { SkipsDatabase: true };

    /// <summary>Whether the database still served when the previous start gave it up.</summary>
    public bool CanTakeBack => _found?.Step is RepairStep.Fetch;

    private string SnapshotPath => options.SnapshotPath;

    /// <summary>Takes over the inspected record, whose decision to skip the database lasts for one start.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public void BeginStart(RepairRecord? found)
    {
        _found = found;
        _leaderSize = found is { Step: not RepairStep.Install } ? (long)found.Number : 0;
        if (_found is { SkipsDatabase: true, IsOfDivergence: false })
        {
            Record(_found.Cause, RepairStep.Check);
        }
    }

    /// <summary>Notes that the member starts without its database.</summary>
    public void OnStartWithoutDatabase(string cause)
    {
        if (_found is null)
        {
            Record(cause, RepairStep.Check);
        }
    }

    /// <summary>Verifies a database that was damaged before, so that the member does not call it intact.</summary>
    public void OnOpened(BackendStore backend)
    {
        if (_found is null)
        {
            return;
        }

        if (!_found.IsOfDivergence)
        {
            log.Info("verifying the database, because an earlier start found damage", [("cause", _found.Cause)]);
            for (long offset = 0; offset < backend.Size && !backend.Damage.IsFound; offset += ScrubBytes)
            {
                backend.Scrub(offset, ScrubBytes);
            }
        }

        Forget();
    }

    /// <summary>Decides about damage that keeps the member from opening its database or applying an entry.</summary>
    /// <returns>The exception with which the member restarts or stops.</returns>
    public Exception OnUnusable(InvalidDatabaseException damage, bool hasOtherVoters)
    {
        try
        {
            return options.RepairsDatabase && hasOtherVoters
                ? Fetch(damage.Message, RepairStep.FetchOrWait)
                : RecoveryAdvice.ForDamage(damage, options);
        }
        catch (IOException e)
        {
            return new IOException($"{damage.Message}, and the repair cannot begin: {e.Message}", damage);
        }
    }

    /// <summary>Returns what keeps a repair from succeeding now, or null.</summary>
    /// <param name="hasSource">Whether a leader with an intact database can send it.</param>
    /// <param name="ownSize">The size of this member's database, which is the estimate for the leader's.</param>
    public RepairObstacle? FindObstacle(bool hasSource, long ownSize = 0)
    {
        long needed = Math.Max(ownSize, Volatile.Read(ref _leaderSize)) + SpareBytes;
        if (needed - disk.FreeBytes(SnapshotPath) is > 0 and long missing)
        {
            return new($"disk space for the new database: free {(missing >> 20) + 1} MiB in {SnapshotPath}", missing);
        }

        return hasSource ? null : new(
            "a leader that can send an intact database: start the missing members, or move leadership to an intact "
            + $"one. If there is none, stop this member and put its intact file back at {SnapshotPath}/db, or restore "
            + "a backup");
    }

    /// <summary>Notes the size of the database that the leader has begun to send.</summary>
    public void OnLeaderSize(long bytes) => Volatile.Write(ref _leaderSize, bytes);

    /// <summary>Gives up a database that still serves. Call it only if there is no obstacle.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public MemberRestartException GiveUp(string cause) => Fetch(cause, RepairStep.Fetch);

    /// <summary>Gives up a database whose keys differ from those of the majority. Commit it first.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public MemberRestartException GiveUpDivergent() => Fetch(RepairRecord.Divergence, RepairStep.FetchOrWait);

    /// <summary>Returns to the damaged database because of an obstacle, or returns null if it cannot serve.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public MemberRestartException? TryTakeBack(RepairObstacle obstacle)
    {
        // A reader from before the restart in this process may still hold the file.
        if (!CanTakeBack || DirectoryLockWait.IsLocked(disk, SnapshotPath + "/db"))
        {
            return null;
        }

        Record(_found!.Cause, RepairStep.Check);
        return Restart($"the member returns to its damaged database while it waits for {obstacle.Text}");
    }

    /// <summary>Asks for another database, because the received one was discarded.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public MemberRestartException Reject(string cause, string objection)
    {
        Record(cause, SkipsDatabase ? _found!.Step : RepairStep.FetchOrWait);
        return Restart($"the received database was not used because {objection}");
    }

    /// <summary>Durably records that a received database is verified and that the WAL reaches its index.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public MemberRestartException Accept(string cause, ulong index)
    {
        Record(cause, RepairStep.Install, index);
        return Restart("a verified database has arrived; the member must restart to use it");
    }

    private static MemberRestartException Restart(string message) => new(RestartReason.Repair, message);

    private MemberRestartException Fetch(string cause, RepairStep step)
    {
        lock (_gate)
        {
            // Several loops can fail on the same page, and a late one must not overwrite the next start's record.
            if (!_isRestarting)
            {
                Record(cause, step);
                _isRestarting = true;
            }
        }

        return Restart($"{cause}; the member must restart to fetch a database from its leader");
    }

    private void Record(string cause, RepairStep step, ulong? index = null) =>
        markers.Write(Marker.Repair, new RepairRecord(cause, step, index ?? (ulong)_leaderSize).ToLines());

    private void Forget()
    {
        markers.Delete(Marker.Repair);
        _found = null;
    }

    /// <summary>After a crash in between, the next start continues or finds the new database in place.</summary>
    public void Install(MemberFiles files, ulong index)
    {
        bool isDivergent = _found is { IsOfDivergence: true };
        var setAside = new SetAsideData(disk, options.DataDirectory, log);
        string aside = !disk.FileExists(options.DatabasePath) ? ""
            : isDivergent ? setAside.MoveDivergent(options.DatabasePath)
            : setAside.MoveDamaged(options.DatabasePath);
        if (isDivergent && aside.Length > 0)
        {
            new DivergentWrites(disk, log).Export(aside, files.Snapshots.DatabasePath(index));
        }

        disk.Rename(files.Snapshots.DatabasePath(index), options.DatabasePath);
        disk.SyncDirectory(options.SnapshotPath);
        if (disk.FileExists(MemberFiles.ReceivedChecksumPath(options)))
        {
            disk.Rename(MemberFiles.ReceivedChecksumPath(options), MemberFiles.ChecksumPath(options));
        }

        Forget();
        files.Snapshots.RemoveTemporary();
        files.Snapshots.ReleaseDatabases(index);
        log.Warn(
            isDivergent
                ? "replaced the database with a verified copy of the majority's. The old one may have the only copy of "
                  + "some writes; `etcdctl doctor` shows how to compare it and to restore from it"
                : "replaced the damaged database with a verified copy from another member; check the disk, then move "
                  + "the damaged file to other storage",
            [(isDivergent ? "divergent-file" : "damaged-file", aside), ("snapshot-index", index)]);
    }
}
