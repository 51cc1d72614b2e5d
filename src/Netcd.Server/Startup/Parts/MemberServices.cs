using Netcd.Backup.Recording;
using Netcd.Core.Api;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Health;
using Netcd.Server.Audit;
using Netcd.Server.Calls;
using Netcd.Server.Grpc;
using Netcd.Server.Grpc.Coordination;
using Netcd.Server.Hosting;
using Netcd.Server.Limits;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup.Parts;

/// <summary>Registers the gRPC services of a member.</summary>
internal static class MemberServices
{
    /// <summary>Fills the method table.</summary>
    /// <param name="table">The table to fill.</param>
    /// <param name="member">The member that serves the calls.</param>
    /// <param name="callers">Identifies the caller.</param>
    /// <param name="scheduling">Connects calls to the member's queues.</param>
    /// <param name="inflight">Limits the memory of large responses, or null for no limit.</param>
    /// <param name="health">The health service.</param>
    /// <param name="options">The server's settings.</param>
    /// <param name="metrics">The registry for watch metrics.</param>
    /// <param name="log">The log for maintenance operations.</param>
    /// <param name="audit">Records denied watches, or null without an audit log.</param>
    public static void Register(
        RpcServiceTable table, EtcdMember member, CallerAuthenticator callers, CallScheduling scheduling,
        InflightLimiter? inflight, HealthService health, EtcdOptions options, MetricRegistry metrics, ILog log,
        CallAudit? audit)
    {
        var large = new LargeResponseSender(member.Header, member.Kv, scheduling, inflight);
        var responses = new Grpc.ResponseWriter(member.Header, new CallErrors(member.Members.Release), large);
        new KvService(member.Kv, callers, responses, scheduling).Register(table);
        new WatchService(member.Watches, callers, member.Members.Release.IsSince(EtcdRelease.V37.Line) ? new WatchSendMetrics(metrics, TimeProvider.System) : null)
        {
            Refusals = new RefusalLog(callers, TimeProvider.System, log),
            Audit = audit is null ? null : audit.OnWatchRefused,
        }.Register(table);
        var lists = new LeaseListSender(member.Scheduler, scheduling, responses);
        new LeaseService(member.Leases, callers, responses, scheduling, lists).Register(table);
        new ClusterService(member.Members, callers, responses).Register(table);
        new MaintenanceService(
            member.Maintenance, member.V2, callers, responses, scheduling, BackupStatus.LastBackupIn(metrics), log)
            .Register(table);
        metrics.GaugeFrom(
            "netcd_snapshot_omits_v2_keys",
            "1 if snapshots leave out the v2 keys, because only the v2 API has authentication, otherwise 0.",
            () => V2Api.IsHiddenFromSnapshots(member.V2.BackupView, member.Auth.View.IsEnabled) ? 1 : 0);
        new AuthService(member.Auth, callers, responses, scheduling).Register(table);
        var coordination =
            new CoordinationApis(member.Kv, member.Leases, member.Watches, callers, responses, scheduling);
        new LockService(coordination).Register(table);
        new ElectionService(coordination).Register(table);
        health.Register(table);
        if (options.Storage.StopGrpcOnDefrag)
        {
            member.Maintenance.Defragmenting += isRunning => health.SetStatus("", isRunning ? ServingStatus.NotServing : ServingStatus.Serving);
        }
    }
}
