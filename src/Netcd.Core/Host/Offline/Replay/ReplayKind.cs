using Netcd.Core.State.Auth;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.Raft;
using Netcd.Storage.Wal;
using static Netcd.Protocol.Codec.InternalRequestKind;

namespace Netcd.Core.Host.Offline.Replay;

/// <summary>The kind of an entry in the report of a replay.</summary>
/// <param name="Name">Its name in the report.</param>
/// <param name="IsWrite">Whether it can change the state that is compared.</param>
/// <param name="IsApplied">False if it concerns only the members or the v2 store, which are not compared.</param>
internal readonly record struct ReplayKind(string Name, bool IsWrite = true, bool IsApplied = true)
{
    private static readonly ReplayKind Membership = new("membership", IsWrite: false, IsApplied: false);
    private static readonly ReplayKind Version = new("cluster-version", IsWrite: false);
    private static readonly ReplayKind Query = new("login-or-query", IsWrite: false);
    private static readonly ReplayKind Unknown = new("unknown");

    public static ReplayKind Of(WalEntry entry) =>
        entry.Type != (int)EntryType.Normal ? Membership
        : entry.Data.IsEmpty ? new("leader-change", IsWrite: false)
        : InternalRequestView.TryParse(entry.Data.Span, out InternalRequestView request) ? Of(request)
        : !V2RequestCodec.TryDecode(entry.Data.Span, out V2Request? v2) ? Unknown
        : v2.Path == MembershipPaths.Version ? Version
        : V2Path.IsBelow(v2.Path, V2Path.ClusterPrefix) ? Membership
        : new("v2", IsWrite: false, IsApplied: false);

    private static ReplayKind Of(in InternalRequestView request) => request.Kind switch
    {
        Put => new("put"),
        DeleteRange => new("delete"),
        Txn => new("transaction"),
        Compaction => new("compaction"),
        LeaseGrant => new("lease-grant"),
        LeaseRevoke => new("lease-revoke"),
        InternalRequestKind.LeaseCheckpoint => new("lease-checkpoint", IsWrite: false),
        Alarm when AlarmRequest.Parser.ParseFrom(request.Body).Action == AlarmRequest.Types.AlarmAction.Get => Query,
        Alarm => new("alarm"),
        ClusterVersionSet => Version,
        ClusterMemberAttrSet or DowngradeInfoSet or DowngradeVersionTest => Membership,
        InternalRequestKind.Range or Authenticate or AuthStatus => Query,
        AuthUserGet or AuthUserList or AuthRoleGet or AuthRoleList => Query,
        _ => RequestPermissions.IsAuthRequest(request.Kind) ? new("user-or-role") : Unknown,
    };
}
