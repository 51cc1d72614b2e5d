using System.Buffers;
using Netcd.Core.Api;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.V2;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Grpc;

/// <summary><c>etcdserverpb.Maintenance</c>.</summary>
/// <param name="maintenance">Answers the requests.</param>
/// <param name="v2">Provides the v2 keys for a snapshot.</param>
/// <param name="callers">Finds the credentials of calls.</param>
/// <param name="responses">Writes responses.</param>
/// <param name="scheduling">Limits the hashes that run at the same time.</param>
/// <param name="lastBackup">Told when a client has a whole snapshot.</param>
/// <param name="log">Takes the progress of snapshots.</param>
internal sealed class MaintenanceService(
    MaintenanceApi maintenance, V2Api v2, CallerAuthenticator callers, ResponseWriter responses,
    CallScheduling scheduling, Gauge lastBackup, ILog log)
{
    public void Register(RpcServiceTable table)
    {
        table.Unary("/etcdserverpb.Maintenance/Alarm", AlarmRequest.Parser, Alarm);
        table.Unary("/etcdserverpb.Maintenance/Status", StatusRequest.Parser, Status);
        table.Unary("/etcdserverpb.Maintenance/Defragment", DefragmentRequest.Parser, Defragment);
        table.Unary("/etcdserverpb.Maintenance/Hash", HashRequest.Parser, Hash);
        table.Unary("/etcdserverpb.Maintenance/HashKV", HashKVRequest.Parser, HashKv);
        table.Unary("/etcdserverpb.Maintenance/MoveLeader", MoveLeaderRequest.Parser, MoveLeader);
        table.Unary("/etcdserverpb.Maintenance/Downgrade", DowngradeRequest.Parser, Downgrade);
        table.ServerStream("/etcdserverpb.Maintenance/Snapshot", Snapshot);
    }

    private ValueTask<AlarmResponse?> Alarm(RpcCall call, AlarmRequest request) =>
        responses.CompleteAsync<AlarmResponse>(call, maintenance.AlarmAsync(callers.CredentialsOf(call), request), static (response, header) => response.Header = header);

    private ValueTask<StatusResponse?> Status(RpcCall call, StatusRequest request) =>
        responses.CompleteAsync<StatusResponse>(call, new(maintenance.Status(callers.CredentialsOf(call))), static (response, header) => response.Header = header);

    private ValueTask<HashResponse?> Hash(RpcCall call, HashRequest request) => responses.CompleteAsync<HashResponse>(
        call,
        scheduling.HashInTurnAsync(call, _ => maintenance.HashAsync(callers.CredentialsOf(call)).AsTask()),
        static (response, header) => response.Header = header);

    // This reads the whole history, so it must not occupy one of the threads that serve connections.
    private ValueTask<HashKVResponse?> HashKv(RpcCall call, HashKVRequest request) =>
        responses.CompleteAsync<HashKVResponse>(
            call,
            scheduling.HashInTurnAsync(
                call, world => world.RunAsync("hash", () => maintenance.HashKv(callers.CredentialsOf(call), request))),
            static (response, header) => response.Header = header);

    private ValueTask<DowngradeResponse?> Downgrade(RpcCall call, DowngradeRequest request) =>
        responses.CompleteAsync<DowngradeResponse>(call, maintenance.DowngradeAsync(callers.CredentialsOf(call), request), static (response, header) => response.Header = header);

    private async ValueTask Snapshot(RpcCall call, ReadOnlySequence<byte> request)
    {
        // A caller that is identified, and then passes the check of the snapshot, is root.
        bool isIdentified = callers.IsIdentified(call);
        ApplyResult opened = await maintenance.OpenSnapshotAsync(callers.CredentialsOf(call));
        if (IsDone(call, opened.Error))
        {
            using var image = (BackendImage)opened.Response!;
            V2View? data = v2.BackupView;
            bool omitsV2 = V2Api.IsHiddenFromSnapshots(data, isIdentified);
            await SnapshotStream.WriteAsync(
                call, image, maintenance.SnapshotVersion, log, omitsV2 ? null : data, omitsV2);
            lastBackup.Set(DateTimeOffset.UtcNow.ToUnixTimeSeconds());
        }
    }

    private async ValueTask<DefragmentResponse?> Defragment(RpcCall call, DefragmentRequest request) =>
        IsDone(call, await maintenance.DefragmentAsync(callers.CredentialsOf(call))) ? new() : null;

    private async ValueTask<MoveLeaderResponse?> MoveLeader(RpcCall call, MoveLeaderRequest request) =>
        IsDone(call, await maintenance.MoveLeaderAsync(callers.CredentialsOf(call), request, call.Cancellation)) ? new() : null;

    private bool IsDone(RpcCall call, EtcdError error)
    {
        if (error != EtcdError.None)
        {
            responses.Fail(call, error);
        }

        return error == EtcdError.None;
    }
}
