using Netcd.Core.Membership;
using Netcd.Core.V2;
using Netcd.Protocol.Codec;
using Netcd.Raft;
using Netcd.Storage;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Checks that a member's WAL, snapshots and database belong together, so that a replay restores every acknowledged
/// write. Files can be lost, truncated or copied at different times. The check only reads, so a refused start leaves
/// them unchanged.
/// </summary>
/// <remarks>
/// A database that is ahead of its WAL is refused even if the cluster has other members. They could supply the missing
/// entries, but they still count on this member's earlier votes and acknowledgments, which were lost with those
/// entries.
/// </remarks>
internal sealed class RestartCheck
{
    /// <summary>The newest snapshot that the WAL records, or null.</summary>
    public required RaftSnapshot? Snapshot { get; init; }

    /// <summary>
    /// The index after which the WAL is read: that of <see cref="Snapshot"/>, or of a snapshot record whose file is not
    /// needed.
    /// </summary>
    public required ulong Start { get; init; }

    /// <summary>Configuration that the member starts from.</summary>
    public required ConfState ConfState { get; init; }

    /// <summary>Members and versions that the member starts from.</summary>
    public required MembershipView Stored { get; init; }

    /// <summary>The v2 store in <see cref="Snapshot"/>.</summary>
    public required V2Store V2 { get; init; }

    /// <summary>The snapshots that the WAL records, whether or not their files exist.</summary>
    public required IReadOnlyList<WalSnapshotMark> Marks { get; init; }

    /// <summary>The state read from the database.</summary>
    public required StoredDatabase Database { get; init; }

    /// <summary>Whether the database that another member sent with <see cref="Snapshot"/> is there, and not yet in its place.</summary>
    public required bool HasDatabaseOfSnapshot { get; init; }

    /// <summary>Index of the newest readable snapshot file, whether the log knows it or not.</summary>
    public required ulong NewestSnapshotFile { get; init; }

    /// <summary>Whether the database that another member sent with <see cref="NewestSnapshotFile"/> is there, and not yet in its place.</summary>
    public required bool HasDatabaseOfNewestFile { get; init; }

    /// <summary>Path of the database.</summary>
    public required string DatabasePath { get; init; }

    /// <summary>Path of the log.</summary>
    public required string LogPath { get; init; }

    /// <summary>Whether <c>--force-new-cluster</c> is set.</summary>
    public bool ForcesNewCluster { get; init; }

    /// <summary>Chooses the etcd version to emulate.</summary>
    public required ReleaseChoice Releases { get; init; }

    /// <summary>Whether the directory contains keys from etcd 0.x, which only the first snapshot holds.</summary>
    public bool HasLegacyKeys { get; init; }

    /// <summary>The damage that keeps the database from being used, if any.</summary>
    public InvalidDatabaseException? Damage { get; set; }

    /// <summary>The cause of a repair that an earlier start did not finish, or null.</summary>
    public string? EarlierDamage { get; init; }

    /// <summary>Whether a repair is allowed. <see cref="Run"/> clears it if the log names no other voter.</summary>
    public bool CanBeRepaired { get; set; }

    /// <summary>Whether the database has its cluster version from before the WAL. <see cref="Run"/> sets it.</summary>
    public bool InheritsVersion { get; private set; }

    private bool _holdsRequestsOfV3;

    private RecoveryAdvice RecoveryAdvice => new(Database.IsBlank ? null : DatabasePath);

    /// <summary>Runs all checks.</summary>
    /// <param name="content">The WAL after <see cref="Snapshot"/>.</param>
    /// <param name="entries">Its entries.</param>
    /// <returns>The etcd version to emulate.</returns>
    /// <exception cref="BootstrapException">Something is missing that was acknowledged.</exception>
    /// <exception cref="IncompatibleClusterException">The cluster is one of a newer release.</exception>
    public EtcdRelease Run(WalContent content, Entry[] entries)
    {
        ulong end = entries.Length > 0 ? entries[^1].Index : Start;
        var configuration = new LogConfiguration(ConfState, entries);
        bool isAlone = configuration.Voters.Count <= 1;
        string wayOn = RecoveryAdvice.Of(content.Metadata.NodeId, isAlone);
        CheckEnd(content.State.Commit, end, wayOn);
        _holdsRequestsOfV3 = entries.Any(static entry => entry.Type == EntryType.Normal && InternalRequestView.TryParse(entry.Data.Span, out _));
        CanBeRepaired &= configuration.Voters.Any(id => id != content.Metadata.NodeId);
        if (CanBeRepaired && !Database.IsBlank && Database.AppliedIndex < Snapshot?.Index && !HasDatabaseOfSnapshot)
        {
            // This is what a lost write or a damaged meta page leaves behind.
            Damage = new InvalidDatabaseException(
                $"{DatabasePath} has applied entry {Database.AppliedIndex}, but the snapshot next to it is at entry "
                + $"{Snapshot!.Index}");
        }

        if (CanBeRepaired && EarlierDamage is not null && (Database.IsBlank || Database.AppliedIndex < Snapshot?.Index))
        {
            // A database that arrived during that repair has not been verified, so it must not fill the gap.
            Damage ??= new InvalidDatabaseException(EarlierDamage);
        }

        if (Damage is null)
        {
            CheckDatabase(wayOn);
        }
        else if (!CanBeRepaired)
        {
            CheckEntries(end > 0, $"{Damage.Message}, and the write-ahead log in {LogPath} is empty. {wayOn}");
            throw Damage;
        }

        if (ForcesNewCluster && (Stored.IsRemoved(content.Metadata.NodeId) || configuration.HasLeft(content.Metadata.NodeId)))
        {
            throw new BootstrapException(
                "this member was removed from its cluster, and its ID cannot be used again, even with "
                + $"--force-new-cluster. To keep using its data, {RecoveryAdvice.AsNewCluster}");
        }

        ulong committed = isAlone || ForcesNewCluster ? end : Math.Max(content.State.Commit, Database.AppliedIndex);

        // A member that starts from its database does not replay the entries that the database already holds.
        Entry[] replayed = Snapshot is null && Start > 0 ? [.. entries.Where(entry => entry.Index > Database.AppliedIndex)] : entries;
        var check = new ReleaseCheck(Stored.With(downgrade: Database.Membership.Downgrade), replayed, committed);
        EtcdRelease release = Releases.ForRestart(
            check.VersionToFollow(Database),
            isDecided: check.Highest > EtcdVersion.MinCluster,
            () => PendingV2Keys.Exist(V2, replayed, committed));
        InheritsVersion = Database.AppliedIndex < check.FirstVersionIndex;
        check.Check(release);
        return release;
    }

    private void CheckEnd(ulong committed, ulong end, string wayOn)
    {
        CheckEntries(
            Database.AppliedIndex <= end,
            $"the database has applied entry {Database.AppliedIndex}, but the write-ahead log in {LogPath} ends at "
            + $"entry {end}: entries were lost, or the WAL and the database were copied at different times. {wayOn}");
        CheckEntries(
            committed <= end,
            $"the write-ahead log in {LogPath} records that entry {committed} was committed, but ends at entry {end}: "
            + $"part of the WAL, or the snapshot that replaces that part, is missing. {wayOn}");
        CheckEntries(
            NewestSnapshotFile <= end || HasDatabaseOfNewestFile,
            $"there is a snapshot at entry {NewestSnapshotFile} next to {DatabasePath}, but the write-ahead log in "
            + $"{LogPath} ends at entry {end}: entries were lost, or the WAL and the snapshots were copied at "
            + $"different times. {wayOn}");
    }

    private void CheckDatabase(string wayOn)
    {
        if (Snapshot is null)
        {
            ulong marked = Marks.Count > 0 ? Marks.Max(static mark => mark.Index) : 0;
            Check(
                marked == 0 || !(Database.IsBlank || HasLegacyKeys),
                "failed to find database snapshot file (snap: snapshot file doesn't exist): the write-ahead log refers "
                + $"to a snapshot at entry {marked}, but neither that snapshot nor the database {DatabasePath} is "
                + $"present. {wayOn}");
            return;
        }

        Check(
            Database.AppliedIndex >= Snapshot.Index || HasDatabaseOfSnapshot || (Database.IsBlank && IsFromBeforeDatabases()),
            Database.IsBlank
                ? $"failed to find database snapshot file (snap: snapshot file doesn't exist): {DatabasePath} is "
                  + $"missing or empty, but the snapshot next to it is at entry {Snapshot.Index} and the WAL does not "
                  + $"hold its whole history. {wayOn}"
                : $"failed to find database snapshot file (snap: snapshot file doesn't exist): {DatabasePath} has "
                  + $"applied entry {Database.AppliedIndex}, but the snapshot next to it is at entry {Snapshot.Index} "
                  + "and the WAL cannot be replayed from the database's entry. A restore from this database loses all "
                  + $"later writes, so prefer a newer backup. {wayOn}");
    }

    /// <summary>
    /// Recognizes data from etcd 2.x, which had no database and a cluster version below 3. Data from before 2.1, or
    /// migrated from 0.x, has no cluster version at all. Two other cases also lack one and must be told apart: a
    /// restored backup, whose v2 store has seen only the initial members being added, and a new cluster, whose log
    /// holds v3 requests.
    /// </summary>
    private bool IsFromBeforeDatabases() =>
        !_holdsRequestsOfV3 && (Stored.ClusterVersion is { } version ? version < EtcdVersion.MinCluster : V2.Index > (ulong)ConfState.Voters.Length);

    private static void CheckEntries(bool condition, string message)
    {
        if (!condition)
        {
            throw new BootstrapException(message) { IsOfLostEntries = true };
        }
    }

    private static void Check(bool condition, string message)
    {
        if (!condition)
        {
            throw new BootstrapException(message);
        }
    }
}
