using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// The guards that need no readable Raft log. Each returns its refusal or null, and may rely on the guards before it.
/// </summary>
internal sealed class FileCheck(StartFacts facts)
{
    private readonly MemberOptions _options = facts.Options;
    private readonly FileState _state = facts.State;
    private readonly string _advice = RecoveryAdvice.For(facts).Anywhere(facts.Options.Name);

    /// <summary>The guards of the Raft log, or null if the plan does not use one.</summary>
    public RestartCheck? Restart { get; } = facts.State == FileState.Log ? new(facts, facts.Log!) : null;

    /// <summary>The cluster that a member without a WAL would enter, or null while that is not known.</summary>
    private FormedCluster? Cluster =>
        _state == FileState.NoLog && !facts.NeedsPeers ? facts.Cluster ?? ClusterFormation.Describe(_options) : null;

    public Exception? TakeoverWithForce() => BootstrapException.If(
        _options is { TakeOverFrom.Length: > 0, ForceNewCluster: true },
        "--take-over-from and --force-new-cluster exclude each other; remove one");

    public Exception? RemovedWithWalDirectory() => BootstrapException.If(
        facts.Removal is not null && _options.WalDirectory is not null,
        $"member {facts.Removal?.Owner.NodeId:x} was removed from its cluster. To join as a new member, move the "
        + $"contents of {_options.DataDirectory} and {_options.WalDirectory} elsewhere");

    public Exception? DamagedMarkers() => BootstrapException.If(
        facts.Markers.DamagedFile is not null && _state != FileState.Removed,
        $"{facts.Markers.DamagedFile} is damaged, or was written by a later release, so this member may have forgotten "
        + "a takeover, a repair or the loss of its data. If the cluster works without this member, "
        + $"{RecoveryAdvice.Replace("ID", _options.Name)}. Otherwise, make sure that the members that were removed "
        + "stay stopped, and delete that file");

    /// <remarks>A member that joins a running cluster gets its data from there, so it may start.</remarks>
    public Exception? UnfinishedRestore() => BootstrapException.If(
        facts.HasUnfinishedRestore && (facts.Log is not null || Cluster is { Remotes.IsEmpty: true }),
        $"a restore or a copy into {_options.DataDirectory} has not finished, so this member has no data. Wait if it "
        + "is still running, and otherwise repeat it. To start without it, empty that directory"
        + (_options.WalDirectory is { } wal ? $" and {wal}" : ""));

    public Exception? DatabaseWithoutWal()
    {
        string what = facts.DatabaseDamage?.Message ?? (facts.Database.IsBlank
            ? $"there is a snapshot at entry {facts.NewestSnapshotName} next to {_options.DatabasePath}"
            : $"the database {_options.DatabasePath} has applied entry {facts.Database.AppliedIndex}");
        return BootstrapException.If(
            _state == FileState.NoLog
                && facts is not { DatabaseDamage: null, Database.IsBlank: true, NewestSnapshotName: 0 },
            $"{what}, but there is no write-ahead log in {_options.WalPath}: it was lost, is on a volume that is not "
            + $"mounted, or was not copied. {_advice}");
    }

    public Exception? LostId() => facts.LostData is { } verdict && _state switch
    {
        FileState.NoLog => verdict.Owner == Cluster?.Identity,
        FileState.Removed or FileState.Unused => false,
        _ => verdict.HasActed && !_options.ForceNewCluster,
    } ? new BootstrapException(verdict.Explain(_options)) : null;

    public Exception? MisplacedData() =>
        facts is { MisplacedData: { } nearby, HasLegacyKeys: false } && Cluster is { Remotes.IsEmpty: true }
            ? new BootstrapException(nearby)
            : null;

    public Exception? DamagedWal() => facts.LogDamage is not { } damage ? null : new WalException(
        damage.Failure,
        $"{damage.Message}: the write-ahead log in {_options.WalPath} is damaged, or parts of it or the snapshot "
        + $"before it are missing. {_advice}",
        damage);

    public Exception? DamagedDatabase() =>
        _state == FileState.Unused ? facts.DatabaseDamage : Restart?.DamagedDatabase();
}
