using Netcd.Core.Backend;
using Netcd.Core.Bootstrap;
using Netcd.Core.Consensus;
using Netcd.Core.Maintenance;
using Netcd.Core.Membership;
using Netcd.Core.Mvcc;
using Netcd.Core.World;
using Netcd.Protocol.Errors;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Integrity;

/// <summary>
/// Runs in a member that has started without its damaged database. Such a member votes and stores entries, but serves
/// no clients. This class waits for the leader's snapshot, verifies it, and then asks for a restart.
/// </summary>
internal sealed class DatabaseRepair(
    MemberOptions options, BootstrappedMember files, RaftLoop raft, WalLoop wal, IWorld world, ILog log)
{
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromSeconds(10);

    // A leader whose data differs would send the same again, and each attempt is expensive.
    private static readonly TimeSpan PauseAfterMismatch = TimeSpan.FromMinutes(1);

    private readonly TaskCompletionSource _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private ReceivedDatabase? _newest;
    private bool _isDecided;

    /// <summary>Confirms a database that came without a digest.</summary>
    public required PeerHashes Peers { get; init; }

    /// <summary>Takes the database of a snapshot that has arrived. Thread-safe.</summary>
    /// <returns>False if Raft must not see the snapshot, because the next start would install it unverified.</returns>
    public bool OnReceived(ReceivedDatabase database)
    {
        lock (_gate)
        {
            // A leader may have applied fewer entries than this member's own snapshot covers.
            if (!_isDecided && database.Index >= files.SnapshotIndex && !(database.Index <= _newest?.Index))
            {
                (_newest, raft.Repair!.IsOpen) = (database, false);
                _arrived.TrySetResult();
            }

            return !_isDecided;
        }
    }

    /// <summary>Gives leadership away whenever this member has it, until it is canceled.</summary>
    public async Task AvoidLeadingAsync(CancellationToken cancellation)
    {
        while (true)
        {
            await world.Clock.DelayAsync(options.HeartbeatInterval, cancellation);
            if (raft.View.IsLeader)
            {
                raft.HandOverToBetterDatabase();
            }
        }
    }

    /// <summary>Waits for a database, and records it if it passes.</summary>
    /// <returns>The reason why the member must now be restarted.</returns>
    /// <exception cref="IOException">The disk failed.</exception>
    public async Task<Exception> RunAsync(CancellationToken cancellation)
    {
        do
        {
            cancellation.ThrowIfCancellationRequested();
            log.Warn(
                "waiting for the leader to send a database, because this member's is damaged; it still votes, but "
                + "serves no clients",
                [("cause", files.RepairCause)]);
        }
        while (!await _arrived.Task.WaitOrCancelAsync(cancellation).WaitAtMostAsync(ReminderInterval, world.Clock));

        ReceivedDatabase received;
        string? objection;
        do
        {
            received = Volatile.Read(ref _newest)!;
            objection = await FindObjectionAsync(received, cancellation);

            // Neither netcd nor etcd can start from a database that is ahead of its WAL.
            while (raft.CommitIndex < received.Index && objection is null && received == Volatile.Read(ref _newest))
            {
                await world.Clock.DelayAsync(options.HeartbeatInterval, cancellation);
            }
        }
        while (!TryDecide(received));

        if (objection is not null)
        {
            world.Disk.Delete(files.Snapshots.DatabasePath(received.Index));
            return new RepairRestartException($"the received database was discarded because {objection}");
        }

        await wal.SyncToEndAsync(startsSegment: false, cancellation);
        new RepairRecord(world.Disk, options, log).Accept(received.Index);
        return new RepairRestartException("a verified database has arrived; the member must restart to use it");
    }

    private bool TryDecide(ReceivedDatabase examined)
    {
        lock (_gate)
        {
            return _isDecided = examined == _newest;
        }
    }

    /// <summary>
    /// A digest proves that the file holds what the sender once wrote. etcd sends none and does not notice its own
    /// damage, so another member must have the same keys.
    /// </summary>
    private async Task<string?> FindObjectionAsync(ReceivedDatabase received, CancellationToken cancellation)
    {
        if (received.HadDigest)
        {
            return null;
        }

        HashKvResult own;
        long size;
        try
        {
            (own, size) = await world.RunAsync("hash", () => PrepareAndHash(received));
        }
        catch (Exception e) when (e is InvalidDatabaseException or InvalidDataException)
        {
            await world.Clock.DelayAsync(options.ElectionTimeout, cancellation);
            return e.Message;
        }

        while (true)
        {
            // Asked for exactly its compaction revision, a member answers with the hash from before that compaction.
            bool asksForNewest = own.HashRevision == own.CompactRevision;
            var answers = await Peers.AskAsync(asksForNewest ? 0 : own.HashRevision, size, cancellation);
            var witnesses = answers.Where(peer => peer.Id != received.Sender || answers.Length == 1).ToArray();
            uint[] hashes =
            [
                .. witnesses.Where(peer => peer.Answer.Value?.CompactRevision == own.CompactRevision)
                    .Where(peer => !asksForNewest || peer.Answer.Value!.CurrentRevision == own.HashRevision)
                    .Select(static peer => peer.Answer.Value!.Hash),
            ];
            if (hashes.Contains(own.Hash))
            {
                return null;
            }

            if (hashes.Length > 0)
            {
                string sender = MemberIds.ToText(received.Sender);
                log.Error("not using the leader's database, because its keys differ", [("leader-id", sender)]);
                await world.Clock.DelayAsync(PauseAfterMismatch, cancellation);
                return $"member {sender} has different keys than the other members";
            }

            if (witnesses.Any(peer => peer.Answer.Error == EtcdError.Compacted
                || peer.Answer.Value?.CompactRevision > own.CompactRevision
                || (asksForNewest && peer.Answer.Value?.CurrentRevision > own.HashRevision)))
            {
                return "a compaction ran before another member could confirm it";
            }

            log.Warn("waiting for another member to confirm the received database", [("revision", own.HashRevision)]);
            await world.Clock.DelayAsync(options.ElectionTimeout, cancellation);
        }
    }

    private (HashKvResult Hash, long Size) PrepareAndHash(ReceivedDatabase received)
    {
        var settings = new BoltOptions { Checksums = true, ChecksumPath = MemberFiles.ReceivedChecksumPath(options) };
        using var database = BoltDatabase.Open(world.Disk, files.Snapshots.DatabasePath(received.Index), settings, log);
        using ReadTransaction read = database.BeginRead();
        var reader = new BoltReader(read);

        // etcd 3.4 stores the applied index only together with keys.
        if (reader.Number(BucketNames.ConsistentIndex) < received.Index)
        {
            using WriteTransaction write = database.BeginWrite();
            CommitWriter.WriteMeta(write, new JobWrites(), received.Index, received.Term);
            write.Commit();
        }

        return (StoredHistory.Hash(reader, 0), read.Size);
    }
}
