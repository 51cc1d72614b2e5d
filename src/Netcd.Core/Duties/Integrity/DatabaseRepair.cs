using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Errors;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// Runs in a member that has started without its database. Such a member votes and stores entries, but serves
/// no clients. This class waits for the leader's snapshot, verifies it, and then asks for a restart.
/// </summary>
internal sealed class DatabaseRepair(
    MemberOptions options, BootstrappedMember files, RaftLoop raft, WalLoop wal, IWorld world, ILog log)
{
    // An obstacle that lasts for this many election timeouts is more than a change of leader.
    private const int ObstacleLimit = 5;

    // A comparison fails if a compaction runs meanwhile, or if a witness is behind.
    private const int SourceAttempts = 3;

    private const string Unconfirmed = "no member with an intact database could confirm it";

    // A leader whose data differs would send the same again, and each attempt is expensive.
    private static readonly TimeSpan PauseAfterMismatch = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private ReceivedDatabase? _newest;
    private bool _isDecided;
    private int _transfers;
    private long _bytes;
    private ulong _snapshotIndex = files.SnapshotIndex;

    /// <summary>The policy and its helpers.</summary>
    public required RepairContext Context { get; init; }

    /// <summary>Refuses a database that would fill the disk, before any of it is written. Thread-safe.</summary>
    /// <returns>The action to call once when the transfer has ended.</returns>
    /// <exception cref="IOException">There is no room for it.</exception>
    public Action BeginTransfer(long bytes)
    {
        Volatile.Write(ref _bytes, bytes);
        Context.Policy.OnLeaderSize(bytes);
        if (Context.Policy.FindObstacle(hasSource: true) is { } obstacle)
        {
            raft.Repair!.HasRoom = false;
            throw new IOException($"the repair is waiting for {obstacle.Text}");
        }

        Interlocked.Increment(ref _transfers);
        return () => Interlocked.Decrement(ref _transfers);
    }

    /// <summary>Takes the database of a snapshot that has arrived. Thread-safe.</summary>
    /// <returns>False if Raft must not see the snapshot, because the next start would install it unverified.</returns>
    public bool OnReceived(ReceivedDatabase database)
    {
        lock (_gate)
        {
            // A leader may have applied fewer entries than this member's own snapshot covers.
            if (!_isDecided && database.Index >= _snapshotIndex && !(database.Index <= _newest?.Index))
            {
                (_newest, raft.Repair!.IsOpen) = (database, false);
            }

            return !_isDecided;
        }
    }

    /// <summary>
    /// Allows a Raft snapshot if the member waits for room, because its WAL would otherwise use that room up. It then
    /// cannot return to its old database, and needs one that is at least as new as the snapshot. Thread-safe.
    /// </summary>
    public bool TryAllowSnapshot(ulong index)
    {
        lock (_gate)
        {
            bool isAllowed = !raft.Repair!.HasRoom && !Context.Policy.CanTakeBack && _newest is null
                && Volatile.Read(ref _transfers) == 0;
            _snapshotIndex = isAllowed ? index : _snapshotIndex;
            return isAllowed;
        }
    }

    /// <summary>Waits for a database, and records it if it passes.</summary>
    /// <returns>The reason why the member must now be restarted.</returns>
    /// <exception cref="IOException">The disk failed.</exception>
    public async Task<Exception> RunAsync(CancellationToken cancellation)
    {
        if (await WaitForDatabaseAsync(cancellation) is { } takenBack)
        {
            return takenBack;
        }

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
            Discard(files.Snapshots.DatabasePath(received.Index), objection == Unconfirmed || !raft.HasIntactLeader);
            return Context.Policy.Reject(files.RepairCause!, objection);
        }

        await wal.SyncToEndAsync(startsSegment: false, cancellation);

        // The verdict is about the old database, and would keep the new one from serving.
        await world.RunAsync("save divergent members", () => Context.Divergent.Forget(files.MemberId));
        return Context.Policy.Accept(files.RepairCause!, received.Index);
    }

    /// <returns>Null once a database has arrived, or the reason to restart on the damaged one.</returns>
    private async Task<Exception?> WaitForDatabaseAsync(CancellationToken cancellation)
    {
        TimeSpan blocked = TimeSpan.Zero;
        RepairObstacle? obstacle = null;
        while (true)
        {
            Context.Status.Report(
                obstacle,
                "waiting for the leader to send a database, because this member cannot use its own; it still votes, "
                + "but serves no clients",
                files.RepairCause!);
            await world.Clock.DelayAsync(options.HeartbeatInterval, cancellation);
            if (Volatile.Read(ref _newest) is not null)
            {
                return null;
            }

            // A transfer in progress has passed the check for room, and is now using that room up.
            obstacle = Volatile.Read(ref _transfers) > 0 ? null : Context.Policy.FindObstacle(raft.HasIntactLeader);
            raft.Repair!.HasRoom = !(obstacle?.MissingBytes > 0);
            blocked = obstacle is null ? TimeSpan.Zero : blocked + options.HeartbeatInterval;
            if (blocked >= ObstacleLimit * options.ElectionTimeout
                && Context.Policy.TryTakeBack(obstacle!) is { } reason && TryDecide(null))
            {
                return reason;
            }
        }
    }

    private void Discard(string path, bool mayBeLastCopy)
    {
        if (!mayBeLastCopy || !world.Disk.FileExists(path))
        {
            world.Disk.Delete(path);
            return;
        }

        string aside = new SetAsideData(world.Disk, options.DataDirectory, log).MoveDamaged(path);
        log.Warn(
            "set the received database aside, because it is not confirmed and its sender is gone. It may be the only "
            + "intact copy, so keep it until this member is repaired",
            [("path", aside), ("if-no-member-returns", new RecoveryAdvice(aside).AsNewCluster)]);
    }

    private bool TryDecide(ReceivedDatabase? examined)
    {
        lock (_gate)
        {
            return _isDecided = examined == _newest;
        }
    }

    /// <summary>
    /// A digest proves that the file holds what the sender once wrote, so it is enough to compare the sender with the
    /// other members. etcd sends none and does not notice its own damage, so another member must have the same keys as
    /// the file. The same goes for a sender that is in doubt, or that cannot be compared.
    /// </summary>
    private async Task<string?> FindObjectionAsync(ReceivedDatabase received, CancellationToken cancellation)
    {
        bool isSealed = received.HadDigest && !Context.Sources.IsInDoubt(received.Sender);
        for (int attempt = 0; isSealed && attempt < SourceAttempts; attempt++)
        {
            switch (await Context.Sources.RunAsync(received.Sender, Volatile.Read(ref _bytes), cancellation))
            {
                case SourceVerdict.Trusted:
                    return null;
                case SourceVerdict.Contradicted:
                    return await RejectDifferentKeysAsync(received, cancellation);
                default:
                    await world.Clock.DelayAsync(options.HeartbeatInterval, cancellation);
                    break;
            }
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

        int roundsWithoutSource = 0;
        while (true)
        {
            // Asked for exactly its compaction revision, a member answers with the hash from before that compaction.
            bool asksForNewest = own.HashRevision == own.CompactRevision;
            var answers = await Context.Peers.AskAsync(asksForNewest ? 0 : own.HashRevision, size, cancellation);
            var trusted = answers.Where(peer => !Context.Divergent.Contains(peer.Id)).ToArray();
            var witnesses = trusted.Where(peer => peer.Id != received.Sender || trusted.Length == 1).ToArray();
            var hashes = PeerHashes.Comparable(witnesses, own.CompactRevision, asksForNewest ? own.HashRevision : null);
            hashes[files.MemberId] = own.Hash;
            if (new KeyVote<uint>(hashes).HasWitness(files.MemberId))
            {
                return null;
            }

            if (hashes.Count > 1)
            {
                return await RejectDifferentKeysAsync(received, cancellation);
            }

            if (witnesses.Any(peer => peer.Answer.Error == EtcdError.Compacted
                || peer.Answer.Value?.CompactRevision > own.CompactRevision
                || (asksForNewest && peer.Answer.Value?.CurrentRevision > own.HashRevision)))
            {
                return "a compaction ran before another member could confirm it";
            }

            // A confirmation may now never come. The next start returns to the damaged database, which can serve.
            roundsWithoutSource = raft.HasIntactLeader ? 0 : roundsWithoutSource + 1;
            if (roundsWithoutSource > ObstacleLimit && Context.Policy.CanTakeBack)
            {
                return Unconfirmed;
            }

            log.Warn("waiting for another member to confirm the received database", [("revision", own.HashRevision)]);
            await world.Clock.DelayAsync(options.ElectionTimeout, cancellation);
        }
    }

    private async Task<string> RejectDifferentKeysAsync(ReceivedDatabase received, CancellationToken cancellation)
    {
        string sender = MemberIds.ToText(received.Sender);
        log.Error("not using the leader's database, because its keys differ", [("leader-id", sender)]);
        await world.Clock.DelayAsync(PauseAfterMismatch, cancellation);
        return $"member {sender} has different keys than the other members";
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
