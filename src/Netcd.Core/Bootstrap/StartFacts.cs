using Netcd.Storage;
using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>Everything that <see cref="StartDecision"/> knows. The defaults describe an empty directory.</summary>
internal sealed record StartFacts(MemberOptions Options)
{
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

    /// <summary>Why a member with peers must not start, according to <see cref="ForcedStart"/>.</summary>
    public string? ForgottenForce { get; init; }

    /// <summary>Why a member without peers must not start, according to <see cref="SeparateRestore"/>.</summary>
    public string? SeparateCluster { get; init; }

    public bool MayRepair => Options.RepairsDatabase && !Options.ForceNewCluster;
}
