using System.Globalization;
using Netcd.Core.Api;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.State.Membership;
using Netcd.Rpc.Http;
using Netcd.Rpc.Server;
using Netcd.Server.Audit;
using Netcd.Server.Classic;
using Netcd.Server.Gateway;
using Netcd.Server.Hosting;
using Netcd.Server.Http;
using Netcd.Server.Metrics;
using Netcd.Server.Refusals;
using Netcd.Server.Statistics;
using Netcd.Server.Uploads;
using Netcd.Server.WebConsole;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup.Parts;

/// <summary>The HTTP endpoints of the client ports.</summary>
internal sealed class ClientEndpoints
{
    /// <summary>Creates the endpoints for a member.</summary>
    /// <param name="member">The member.</param>
    /// <param name="options">The server's settings.</param>
    /// <param name="gateway">Calls the member's gRPC methods for JSON requests.</param>
    /// <param name="console">The console, or null if these ports do not serve it.</param>
    /// <param name="status">The endpoints that are already being served.</param>
    /// <param name="peers">Statistics about peer traffic.</param>
    /// <param name="audit">The audit log, or null.</param>
    /// <param name="metrics">Counts requests of the v2 API.</param>
    /// <param name="log">The log.</param>
    public ClientEndpoints(EtcdMember member, EtcdOptions options, LocalChannel gateway, ConsoleHandler? console, StatusEndpoints status, PeerStatistics peers, AuditLog? audit, MetricRegistry metrics, ILog log)
    {
        KeyValuePair<string, IHttpHandler>[] debugging = options.Monitoring.EnablePprof
            ? [new(ProfileEndpoints.Path, new ProfileEndpoints(TimeProvider.System)), new("/config/local/log", new LogLevelEndpoint(options.Log.Switch, log))]
            : [];
        var classic = !options.V2.Enable ? null : new V2RequestMetrics(
            new ClassicApi(
                member.V2, member.Members, options, peers, TimeProvider.System, log, member.Scheduler.Work,
                member.Auth),
            metrics,
            TimeProvider.System);
        Classic = classic is null
            ? null
            : new ClassicGuard(audit is null ? classic : new ClassicAudit(classic, audit), member.Fitness);
        var endpoints = new AccessControl(
            options,
            new PathRouter(
                [
                    .. status.All,
                    status.Version,
                    new("/debug/vars", new VarsEndpoint(() => RaftStatus(member.Members, member.AppliedIndex.Value))),
                    .. debugging,
                    .. console is null ? [] : (KeyValuePair<string, IHttpHandler>[])[new(ConsoleHandler.Path, console), new(ConsoleHandler.Path + "/", console)],
                    .. options.Http.EnableGateway ? JsonGateway.EndpointsOf(gateway, member.Scheduler) : [],
                ],
                Classic)
            {
                KeepsMethod = member.Members.Release.IsSince(EtcdRelease.V37.Line),
            },
            log)
        {
            CertificatesNameUsers = () => options.Tls.Client.ClientCertAuth && options.Http.EnableGateway && member.Auth.View.IsEnabled,
        };
        Client = new BodyBudget(
            classic is null ? new DisabledApiHint(endpoints, member.Members.Release, log) : endpoints,
            member.Scheduler);
    }

    /// <summary>The client port.</summary>
    public IHttpHandler Client { get; }

    /// <summary>Guards the v1 and v2 APIs, or is null if they are disabled.</summary>
    public ClassicGuard? Classic { get; }

    private static string RaftStatus(ClusterApi cluster, ulong applied)
    {
        RaftView view = cluster.Raft;
        return string.Create(CultureInfo.InvariantCulture, $"{{\"id\":\"{MemberIds.ToText(cluster.MemberId)}\",\"term\":{view.Term},\"lead\":\"{MemberIds.ToText(view.Leader)}\",\"raftState\":\"State{view.Role}\",\"applied\":{applied}}}");
    }
}
