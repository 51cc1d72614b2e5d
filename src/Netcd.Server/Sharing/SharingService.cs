using Netcd.Client;
using Netcd.Core.Auth;
using Netcd.Core.LocalMember;
using Netcd.Core.Usage;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Grpc;
using Netcd.Server.Hosting;
using Netcd.Storage;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;
using Netcd.WebConsole.Cluster;
using Netcd.WebConsole.Sharing;

namespace Netcd.Server.Sharing;

/// <summary>
/// Serves <c>netcd.Sharing</c>. A member forwards a call to the peer ports of the others, so that one reachable
/// endpoint is enough to see and limit the clients of the whole cluster.
/// </summary>
internal sealed class SharingService : IDisposable
{
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(3);

    private readonly EtcdMember _member;
    private readonly CallerAuthenticator _callers;
    private readonly CallScheduling _scheduling;
    private readonly QuotaFile _quotas;
    private readonly ILog _log;

    public SharingService(
        EtcdMember member, LimitOptions limits, CallerAuthenticator callers, CallScheduling scheduling,
        MetricRegistry metrics, ILog log)
    {
        (_member, _callers, _scheduling, _log) = (member, callers, scheduling, log);
        TimeProvider clock = TimeProvider.System;
        _quotas = new QuotaFile(limits.QuotaFile, member.Kv.Quotas.SetRules, clock, metrics, log);
        Throttles = new Throttles(member.Auth, callers, clock);
        Accounting = new CallAccounting(member.Scheduler.Totals, scheduling, callers, clock, log);
        Meter = new LoadMeter(member.Scheduler.Totals, member.Watches, clock);
        Meter.WindowBegan += Accounting.BeginWindow;
        Meter.WindowBegan += Throttles.DropExpired;
    }

    /// <summary>Lists the members and provides the credentials to call them.</summary>
    public required IClusterSource Cluster { get; init; }

    public Throttles Throttles { get; }

    public CallAccounting Accounting { get; }

    public LoadMeter Meter { get; }

    public void Register(RpcServiceTable table)
    {
        table.Unary(SharingCalls.Usage, UsageRequest.Parser, UsageAsync);
        table.Unary(SharingCalls.Load, LoadRequest.Parser, LoadAsync);
        table.Unary(SharingCalls.Throttle, ThrottleRequest.Parser, ThrottleAsync);
    }

    public void Dispose()
    {
        _quotas.Dispose();
        Meter.Dispose();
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
        }
        catch (InvalidDatabaseException)
        {
            Require(_member.Kv.DamageError);
        }

        return scan.Finish();
    }

    private async ValueTask<ClusterReport?> LoadAsync(RpcCall call, LoadRequest request)
    {
        Require(_member.Auth.RequireRoot(_callers.CredentialsOf(call), out _));

        // Counting many watches would hold up the other calls on this connection.
        await Task.Yield();
        var own = new MemberReport
        {
            Clients = { Meter.Recent() },
            Writers = { Meter.Writers() },
            QuotaHash = _quotas.Hash,
            QuotaError = _quotas.Error,
        };
        return await GatherAsync(own, request.Local ? null : static peer => peer.LoadAsync(isLocal: true));
    }

    private async ValueTask<ClusterReport?> ThrottleAsync(RpcCall call, ThrottleRequest request)
    {
        Require(_member.Auth.RequireRoot(_callers.CredentialsOf(call), out _));
        Throttle throttle = request.Throttle ?? new();
        Throttles.Set(throttle);
        _log.Warn(throttle.Milliseconds > 0 ? "throttled a client" : "lifted a throttle",
        [
            ("user", throttle.User), ("address", throttle.Address), ("rate", throttle.Rate),
            ("duration", TimeSpan.FromMilliseconds(throttle.Milliseconds)), ("by", _callers.UserOf(call) ?? ""),
            ("remote", ClientAddress.Of(call)),
        ]);
        return await GatherAsync(new(), request.Local ? null : peer => peer.ThrottleAsync(throttle, isLocal: true));
    }

    private async Task<ClusterReport> GatherAsync(MemberReport own, Func<EtcdClient, Task<ClusterReport>>? forward)
    {
        (own.Id, own.Name) = (_member.MemberId, _member.Membership.View.Find(_member.MemberId)?.Name ?? "");
        own.Throttles.AddRange(Throttles.List());
        bool isAlone = forward is null || _member.Membership.View.Members.Length == 1;
        IEnumerable<Member> members = isAlone ? [] : await Cluster.ListAsync(CancellationToken.None);

        // A member without a name has never started, so it has no clients.
        MemberReport[] others = await Task.WhenAll(
            members.Where(peer => peer.ID != own.Id && peer.Name.Length > 0).Select(peer => AskAsync(peer, forward!)));
        return new() { Members = { others.Append(own).OrderBy(static m => m.Name, StringComparer.Ordinal) } };
    }

    private async Task<MemberReport> AskAsync(Member member, Func<EtcdClient, Task<ClusterReport>> forward)
    {
        string problem = "it is not connected";
        try
        {
            if (_member.Members.IsConnected(member.ID) && Cluster.SettingsOf(member) is { } settings)
            {
                await using var peer = new EtcdClient(settings with { RequestTimeout = PeerTimeout });
                if ((await forward(peer)).Members is [var report] && report.Id == member.ID)
                {
                    return report;
                }

                problem = "its address leads to another member";
            }
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.Unimplemented)
        {
            problem = "it runs etcd or an older release of netcd";
        }
        catch (Exception e) when (e is RpcException or ArgumentException or IOException)
        {
            problem = e.Message;
        }

        return new MemberReport { Id = member.ID, Name = member.Name, Problem = problem };
    }
}
