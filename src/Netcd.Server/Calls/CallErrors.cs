using System.Collections.Frozen;
using Netcd.Core.Membership;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Calls;

/// <summary>Ends calls with errors of the API, by the code that their callers know them by. Thread-safe.</summary>
/// <param name="release">What this member stands for.</param>
internal sealed class CallErrors(EtcdRelease release)
{
    /// <summary>Metadata in which clients say their own release line, e.g. <c>3.6</c>.</summary>
    private const string ClientVersion = "client-api-version";

    /// <summary>Metadata that only calls of the JSON gateway have.</summary>
    public const string OfGateway = "grpcgateway-accept";

    /// <summary>etcd 3.5 refuses callers of these methods with the text of the inner error and without its code.</summary>
    private static readonly FrozenSet<string> RefusedWithoutCode = FrozenSet.Create(
        "/etcdserverpb.Maintenance/Defragment", "/etcdserverpb.Maintenance/Snapshot", "/etcdserverpb.Maintenance/Hash", "/etcdserverpb.Maintenance/HashKV");

    /// <summary>Ends a call.</summary>
    public void Fail(RpcCall call, EtcdError error)
    {
        if (!release.IsSince(EtcdRelease.V36.Line) && error is EtcdError.InvalidAuthToken or EtcdError.UserEmpty or EtcdError.UserNotFound or EtcdError.PermissionDenied && RefusedWithoutCode.Contains(call.Path))
        {
            call.Fail(RpcStatusCode.Unknown, error == EtcdError.UserNotFound ? "auth: user not found" : error.Message().Replace("etcdserver: ", "auth: ", StringComparison.Ordinal));
            return;
        }

        call.Fail(CodeFor(call, error), error.Message());
    }

    /// <summary>Ends a running call, from any thread.</summary>
    public void Abort(RpcCall call, EtcdError error) => call.Abort(CodeFor(call, error), error.Message());

    /// <summary>
    /// etcd 3.6 changed the code of some errors, and clients go by code and text: those of 3.6 and later try their next endpoint only with the
    /// new one, older ones only with the old one.
    /// </summary>
    private RpcStatusCode CodeFor(RpcCall call, EtcdError error) =>
        error is EtcdError.NotSupportedForLearner or EtcdError.NotCapable or EtcdError.ClusterVersionUnavailable && KnowsNewCodes(call)
            ? RpcStatusCode.FailedPrecondition
            : (RpcStatusCode)error.Code();

    /// <summary>Who sends JSON does not say what it is, and gets the status of this member's release.</summary>
    private bool KnowsNewCodes(RpcCall call) =>
        EtcdVersion.TryParse(call.GetMetadata(ClientVersion) + ".0", out EtcdVersion client) ? client >= EtcdRelease.V36.Line
            : call.GetMetadata(OfGateway) is not null && release.IsSince(EtcdRelease.V36.Line);
}
