using System.Buffers;
using Netcd.Core.Api;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Refusals;

/// <summary>Admits the calls that a member may serve or refuse depending on their request. Thread-safe.</summary>
internal sealed class RequestScreen(CallAdmission admission, KvApi kv)
{
    private static readonly (string Path, InternalRequestKind Entry)[] Methods =
    [
        (CallKinds.Range, InternalRequestKind.None),
        (CallKinds.RangeStream, InternalRequestKind.None),
        (CallKinds.MemberList, InternalRequestKind.None),
        (CallKinds.Txn, InternalRequestKind.Txn),
        ("/etcdserverpb.KV/Put", InternalRequestKind.Put),
        ("/etcdserverpb.KV/DeleteRange", InternalRequestKind.DeleteRange),
        ("/etcdserverpb.KV/Compact", InternalRequestKind.Compaction),
    ];

    /// <summary>Returns whether the calls of a method are admitted here, once their request has arrived.</summary>
    public static bool Covers(RpcMethod method) => Array.Exists(Methods, each => each.Path == method.Path);

    /// <summary>Puts the check in front of the handlers, which must have been registered.</summary>
    public void Install(RpcServiceTable table)
    {
        foreach ((string path, InternalRequestKind entry) in Methods)
        {
            table.Wrap(path, handler => (call, request) => admission.IsOpen && !kv.Store.Backend.Damage.IsFound
                ? handler(call, request)
                : ScreenAsync(call, request, entry, handler));
        }
    }

    private async ValueTask ScreenAsync(
        RpcCall call,
        ReadOnlySequence<byte> request,
        InternalRequestKind entry,
        Func<RpcCall, ReadOnlySequence<byte>, ValueTask> handler)
    {
        var hash = default(HashCode);
        hash.AddBytes(CallKinds.SpanOf(request));
        if (!await admission.AdmitAsync(call, CallKinds.Of(call.Method, request), hash.ToHashCode()))
        {
            return;
        }

        if (entry != InternalRequestKind.None && kv.Store.Backend.Damage.IsFound)
        {
            // The check reads the pages that the request needs.
            await DiskWait.LeaveServingThread();
            if (kv.NeedsIntactMember(entry, CallKinds.SpanOf(request)))
            {
                CallRefusals.Refuse(call, MemberRefusals.Repairing);
                return;
            }
        }

        await handler(call, request);
    }
}
