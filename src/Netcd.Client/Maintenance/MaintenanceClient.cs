using System.Runtime.CompilerServices;
using Netcd.Client.Connection;
using Netcd.Protocol.Rpc;

namespace Netcd.Client.Maintenance;

/// <summary>
/// The Maintenance service. A call about one member goes to whichever member the client picks, so use
/// <see cref="EtcdClient.At"/> to choose one. Thread-safe. Every method throws <see cref="Netcd.Rpc.RpcException"/> if
/// its call fails, and <see cref="OperationCanceledException"/> if it is canceled.
/// </summary>
public sealed class MaintenanceClient
{
    private const string Service = "/etcdserverpb.Maintenance/";

    private readonly CallRunner _calls;

    internal MaintenanceClient(CallRunner calls) => _calls = calls;

    /// <summary>Runs the calls that only netcd's own tools make.</summary>
    internal CallRunner Calls => _calls;

    /// <summary>Returns the status of one member.</summary>
    public Task<StatusResponse> StatusAsync(CancellationToken cancellation = default) =>
        _calls.CallAsync(Service + "Status", new StatusRequest(), StatusResponse.Parser, Repeat.IfUnavailable, cancellation);

    /// <summary>Rewrites one member's database to release its free space.</summary>
    public Task<DefragmentResponse> DefragmentAsync(CancellationToken cancellation = default) =>
        _calls.CallAsync(Service + "Defragment", new DefragmentRequest(), DefragmentResponse.Parser, Repeat.IfUnsent, cancellation);

    /// <summary>
    /// Returns a hash of one member's keys and their history. Consistent members return the same hash.
    /// </summary>
    /// <param name="revision">The last revision to include, or 0 for all.</param>
    /// <param name="cancellation">Cancels the call.</param>
    public Task<HashKVResponse> HashKvAsync(long revision = 0, CancellationToken cancellation = default) =>
        _calls.CallAsync(Service + "HashKV", new HashKVRequest { Revision = revision }, HashKVResponse.Parser, Repeat.IfUnavailable, cancellation);

    /// <summary>Lists the active alarms of all members.</summary>
    public Task<AlarmResponse> AlarmsAsync(CancellationToken cancellation = default) =>
        _calls.CallAsync(Service + "Alarm", new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get }, AlarmResponse.Parser, Repeat.IfUnavailable, cancellation);

    /// <summary>Clears an alarm.</summary>
    /// <param name="member">The ID of the member that raised the alarm.</param>
    /// <param name="alarm">The type of the alarm.</param>
    /// <param name="cancellation">Cancels the call.</param>
    public Task<AlarmResponse> DisarmAsync(ulong member, AlarmType alarm, CancellationToken cancellation = default)
    {
        var request = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate, MemberID = member, Alarm = alarm };
        return _calls.CallAsync(Service + "Alarm", request, AlarmResponse.Parser, Repeat.IfUnsent, cancellation);
    }

    /// <summary>Clears all alarms.</summary>
    /// <returns>The cleared alarms. The response has no header, because it combines several calls.</returns>
    public async Task<AlarmResponse> DisarmAllAsync(CancellationToken cancellation = default)
    {
        AlarmResponse active = await AlarmsAsync(cancellation).ConfigureAwait(false);
        var ended = new AlarmResponse();
        foreach (AlarmMember alarm in active.Alarms)
        {
            ended.Alarms.AddRange((await DisarmAsync(alarm.MemberID, alarm.Alarm, cancellation).ConfigureAwait(false)).Alarms);
        }

        return ended;
    }

    /// <summary>Transfers the leadership to another member. The call must go to the current leader.</summary>
    public Task<MoveLeaderResponse> MoveLeaderAsync(ulong target, CancellationToken cancellation = default) =>
        _calls.CallAsync(Service + "MoveLeader", new MoveLeaderRequest { TargetID = target }, MoveLeaderResponse.Parser, Repeat.IfUnsent, cancellation);

    /// <summary>Validates, enables or cancels a downgrade to an older etcd version.</summary>
    /// <param name="action">The step to perform.</param>
    /// <param name="version">The target version, such as <c>3.5</c>, or an empty string to cancel.</param>
    /// <param name="cancellation">Cancels the call.</param>
    public Task<DowngradeResponse> DowngradeAsync(DowngradeRequest.Types.DowngradeAction action, string version, CancellationToken cancellation = default) =>
        _calls.CallAsync(Service + "Downgrade", new DowngradeRequest { Action = action, Version = version }, DowngradeResponse.Parser, Repeat.IfUnsent, cancellation);

    /// <summary>
    /// Streams a snapshot of one member's database. The last 32 bytes are the SHA-256 of the bytes before them. The
    /// snapshot is complete only if the sequence ends without an exception.
    /// </summary>
    public async IAsyncEnumerable<SnapshotResponse> SnapshotAsync([EnumeratorCancellation] CancellationToken cancellation = default)
    {
        MemberStream<SnapshotRequest, SnapshotResponse> stream =
            await _calls.OpenAsync<SnapshotRequest, SnapshotResponse>(Service + "Snapshot", SnapshotResponse.Parser, needsLeader: false, cancellation).ConfigureAwait(false);
        await using ConfiguredAsyncDisposable end = stream.ConfigureAwait(false);
        await stream.WriteAsync(new SnapshotRequest()).ConfigureAwait(false);
        stream.CompleteWrites();
        while (await stream.ReadAsync().ConfigureAwait(false) is { } piece)
        {
            yield return piece;
        }
    }
}
