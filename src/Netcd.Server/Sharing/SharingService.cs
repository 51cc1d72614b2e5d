using Netcd.Core.Host;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Quotas;
using Netcd.Core.State.Usage;
using Netcd.Diagnosis.Sharing;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Audit;
using Netcd.Server.Calls;
using Netcd.Server.Events;
using Netcd.Server.Grpc;
using Netcd.Server.Hosting;
using Netcd.Server.Peers.Calls;
using Netcd.Storage;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Sharing;

/// <summary>
/// Serves <c>netcd.Sharing</c>. A member forwards a call to the peer ports of the others, so that one reachable
/// endpoint is enough to see and limit the clients of the whole cluster.
/// </summary>
internal sealed class SharingService
{
    private readonly EtcdMember _member;
    private readonly CallerAuthenticator _callers;
    private readonly CallScheduling _scheduling;
    private readonly LocalReports _local;

    public SharingService(
        EtcdMember member, EtcdOptions options, CallerAuthenticator callers, CallScheduling scheduling,
        ClientCredentials credentials, PeerHttpClient? peers, AuditLog? audit, EventJournal events,
        MetricRegistry metrics, ILog log)
    {
        (_member, _callers, _scheduling) = (member, callers, scheduling);
        TimeProvider clock = TimeProvider.System;
        var quotas = new QuotaMonitor(member, metrics, log);
        _local = new LocalReports(member, metrics, audit, log)
        {
            Throttles = new Throttles(member.Auth, callers, clock),
            Meter = new LoadMeter(member.Scheduler.Totals, member.Watches, member.Tasks, clock),
            QuotaFile = new QuotaFile(options.Limits.QuotaFile, SetRules, member.Tasks, clock, metrics, log),
            Quotas = quotas,
            Credentials = credentials,
            Events = new EventRecorder(member, events, metrics, clock),
            Times = new RevisionTimes(() => member.Header.Revision, member.Tasks, clock),
        };
        Members = new OperatorCalls(member.Members, _local, peers, options);
        PeerEndpoint = new OperatorEndpoint(member.Members, _local);
        Accounting = new CallAccounting(member.Scheduler.Totals, scheduling, callers, clock, log);
        Meter.WindowBegan += Accounting.BeginWindow;
        Meter.WindowBegan += Throttles.DropExpired;
        Meter.WindowBegan += quotas.Update;
        Meter.WindowBegan += _local.Events.CheckStorage;

        void SetRules(QuotaRule[] rules)
        {
            member.Kv.Quotas.SetRules(rules);
            quotas.LogWarnings();
        }
    }

    /// <summary>Calls any member on behalf of an operator.</summary>
    public OperatorCalls Members { get; }

    /// <summary>Serves such calls from the other members.</summary>
    public OperatorEndpoint PeerEndpoint { get; }

    public Throttles Throttles => _local.Throttles;

    public CallAccounting Accounting { get; }

    public LoadMeter Meter => _local.Meter;

    public RevisionTimes Times => _local.Times;

    public void Register(RpcServiceTable table)
    {
        table.Unary(SharingCalls.Usage, UsageRequest.Parser, UsageAsync);
        table.Unary(SharingCalls.Load, LoadRequest.Parser, LoadAsync);
        table.Unary(SharingCalls.Throttle, ThrottleRequest.Parser, ThrottleAsync);
        table.Unary(SharingCalls.Inspect, InspectRequest.Parser, InspectAsync);
    }

    private static void Require(EtcdError error)
    {
        if (error != EtcdError.None)
        {
            throw new RpcException((RpcStatusCode)error.Code(), error.Message());
        }
    }

    private async ValueTask<UsageResponse?> UsageAsync(RpcCall call, UsageRequest request)
    {
        Require(_member.Auth.RequireUser(_callers.CredentialsOf(call), out AuthCaller caller));
        Permit permit = _member.Auth.PermitOf(caller);

        // An outdated token must fail instead of hiding every key.
        EtcdError access = permit.Read(request.Prefix.Span, []);
        Require(access == EtcdError.PermissionDenied ? EtcdError.None : access);
        var scan = new UsageScan(_member.Store, request, permit);
        try
        {
            // An operator who looks for the most expensive client must not become it.
            bool isCharged = permit.Admin != EtcdError.None;
            Require(await scan.RunAsync(_scheduling.Work, _scheduling.OriginOf(call), isCharged));
            UsageResponse usage = scan.Finish();
            await _local.Quotas.AddToAsync(usage, request, permit);
            return usage;
        }
        catch (InvalidDatabaseException)
        {
            Require(_member.Kv.DamageError);
            throw;
        }
    }

    private async ValueTask<MemberReport?> InspectAsync(RpcCall call, InspectRequest request)
    {
        // Every user may read a member's status, and its metrics page needs no user at all.
        Require(_member.Auth.RequireUser(_callers.CredentialsOf(call), out _));
        await Task.Yield();
        ulong id = request.MemberId == 0 ? _member.MemberId : request.MemberId;
        return await Members.AskAsync(id, new OperatorRequest { Inspect = request });
    }

    private ValueTask<ClusterReport?> LoadAsync(RpcCall call, LoadRequest request) =>
        GatherAsync(call, new OperatorRequest { Load = request }, request.Local);

    private ValueTask<ClusterReport?> ThrottleAsync(RpcCall call, ThrottleRequest request) =>
        GatherAsync(call, new OperatorRequest { Throttle = request.Throttle ?? new() }, request.Local);

    private async ValueTask<ClusterReport?> GatherAsync(RpcCall call, OperatorRequest request, bool isLocal)
    {
        Require(_member.Auth.RequireRoot(_callers.CredentialsOf(call), out _));
        request.User = _callers.UserOf(call) ?? "";

        // Counting many watches would hold up the other calls on this connection.
        await Task.Yield();
        MemberReport own = _local.Serve(request, ClientAddress.Of(call));

        // A member without a name has never started, so it has no clients.
        MemberReport[] others = await Task.WhenAll(_member.Membership.View.Members
            .Where(peer => !isLocal && peer.Id != own.Id && peer.Name.Length > 0)
            .Select(peer => Members.AskAsync(peer.Id, request)));
        return new() { Members = { others.Append(own).OrderBy(static m => m.Name, StringComparer.Ordinal) } };
    }
}
