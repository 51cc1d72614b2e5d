using Netcd.Storage;
using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>Everything that a start knows about the files. The defaults describe an empty directory.</summary>
internal sealed record StartFacts(MemberOptions Options, Markers Markers)
{
    /// <summary>The name that <c>etcdutl backup</c> gives its member, until that publishes its own.</summary>
    public const string NameInCopies = "etcdctl-v2-backup";

    /// <summary>The cluster according to the peers, once a plan has asked them.</summary>
    public FormedCluster? Cluster { get; init; }

    /// <summary>With <c>--auto-join</c>, the record that this member was removed.</summary>
    public LostDataVerdict? Removal { get; init; }

    public LostDataVerdict? LostData { get; init; }

    public TakeoverRecord Takeover { get; init; } = TakeoverRecord.None;

    public RepairRecord? Repair { get; init; }

    /// <summary>Whether a repair has received and verified a database that is not in place yet.</summary>
    public bool HasReplacement { get; init; }

    /// <summary>Whether the directory has keys from etcd 0.x.</summary>
    public bool HasLegacyKeys { get; init; }

    /// <summary>The highest index in the names of the snapshot files, or 0.</summary>
    public ulong NewestSnapshotName { get; init; }

    /// <summary>The database, which is blank if it is missing or damaged.</summary>
    public StoredDatabase Database { get; init; } = StoredDatabase.Blank;

    public InvalidDatabaseException? DatabaseDamage { get; init; }

    /// <summary>The Raft log, or null if the WAL is missing or damaged.</summary>
    public InspectedLog? Log { get; init; }

    public WalException? LogDamage { get; init; }

    /// <summary>Why a member without a WAL must not bootstrap, according to <see cref="NearbyData"/>.</summary>
    public string? MisplacedData { get; init; }

    /// <inheritdoc cref="UnfinishedRestore.Exists"/>
    public bool HasUnfinishedRestore { get; init; }

    public bool MayRepair => Options.RepairsDatabase && !Options.ForceNewCluster;

    /// <summary>The first of the states that fits, which selects the guards and the plans that can apply.</summary>
    public FileState State => this switch
    {
        { Removal: not null } => FileState.Removed,
        { HasReplacement: true } => FileState.Replacement,
        { LogDamage: not null } => FileState.DamagedLog,
        { Log: { } log } => IsUnused(log) ? FileState.Unused : FileState.Log,
        _ => FileState.NoLog,
    };

    /// <summary>Whether a member without a WAL must learn its cluster from a running member.</summary>
    public bool NeedsPeers => Cluster is null && (Options.AutoRejoin || !Options.IsNewCluster);

    /// <summary>Whether a restore created the data.</summary>
    /// <remarks>
    /// The restore of either etcdutl leaves a Raft snapshot that covers only the initial members. The marker is needed
    /// because the next snapshot replaces that evidence.
    /// </remarks>
    public bool IsRestored => Markers.Has(Marker.Restored)
        || (this is { Log: { Start: { Term: StoredBootstrap.Term, Index: > 0 } } log, HasLegacyKeys: false }
            && StoredBootstrap.Read(Markers, log.Owner) is not { BeganEmpty: true });

    /// <summary>
    /// Returns whether the files hold nothing but the initial members, and either the member is known to have lost its
    /// data or a crash tore those entries. The database is created only after they are durable.
    /// </summary>
    private bool IsUnused(InspectedLog log)
    {
        WalContent wal = log.Wal.Content;
        bool isTorn = Options.IsNewCluster && Database.IsBlank && wal is { LastIndex: > 0, State.Term: 0 };
        return (isTorn || log.Owner == LostData?.Owner)
            && NewestSnapshotName == 0 && !Database.HoldsKeys && Database.AppliedIndex <= wal.LastIndex
            && wal.Marks.All(static mark => mark.Index == 0)
            && wal.Entries.All(static entry => entry.Term == StoredBootstrap.Term);
    }
}
