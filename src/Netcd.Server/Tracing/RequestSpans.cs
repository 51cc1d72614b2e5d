using System.Buffers;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Netcd.Protocol.Rpc;

namespace Netcd.Server.Tracing;

/// <summary>The spans that etcd 3.7 has inside of calls: what is asked for, without values. Pure.</summary>
internal static class RequestSpans
{
    public const string Watch = "/etcdserverpb.Watch/Watch";
    public const string LeaseGrant = "/etcdserverpb.Lease/LeaseGrant";

    /// <summary>Name and attributes of a request's span.</summary>
    /// <returns>Null for requests that have none.</returns>
    public static Description? Describe(string path, in ReadOnlySequence<byte> request)
    {
        try
        {
            return path switch
            {
                "/etcdserverpb.KV/Range" => OfRange(RangeRequest.Parser.ParseFrom(request)),
                "/etcdserverpb.KV/RangeStream" => OfRangeStream(RangeRequest.Parser.ParseFrom(request)),
                "/etcdserverpb.KV/Put" => new("put", ("key", PutRequest.Parser.ParseFrom(request).Key.ToStringUtf8())),
                "/etcdserverpb.KV/DeleteRange" => OfDelete(DeleteRangeRequest.Parser.ParseFrom(request)),
                "/etcdserverpb.KV/Txn" => OfTxn(TxnRequest.Parser.ParseFrom(request)),
                "/etcdserverpb.KV/Compact" => OfCompaction(CompactionRequest.Parser.ParseFrom(request)),
                LeaseGrant => OfGrant(LeaseGrantRequest.Parser.ParseFrom(request)),
                "/etcdserverpb.Lease/LeaseRevoke" => new("lease_revoke", ("id", LeaseRevokeRequest.Parser.ParseFrom(request).ID)),
                "/etcdserverpb.Lease/LeaseKeepAlive" => new("lease_renew", ("id", LeaseKeepAliveRequest.Parser.ParseFrom(request).ID)),
                Watch => OfWatch(WatchRequest.Parser.ParseFrom(request).CreateRequest),
                _ => null,
            };
        }
        catch (InvalidProtocolBufferException)
        {
            // Whoever serves the call refuses it.
            return null;
        }
    }

    private static Description OfRange(RangeRequest range) =>
        new("range", [.. OfRangeStream(range).Tags, ("keys_only", range.KeysOnly)]);

    private static Description OfRangeStream(RangeRequest range) => new(
        "range_streaming",
        ("range_begin", range.Key.ToStringUtf8()), ("range_end", range.RangeEnd.ToStringUtf8()),
        ("rev", range.Revision), ("limit", range.Limit), ("count_only", range.CountOnly));

    private static Description OfDelete(DeleteRangeRequest delete) =>
        new("delete_range", ("range_begin", delete.Key.ToStringUtf8()), ("range_end", delete.RangeEnd.ToStringUtf8()));

    private static Description OfCompaction(CompactionRequest compaction) => new("compact", ("is_physical", compaction.Physical), ("rev", compaction.Revision));

    private static Description OfGrant(LeaseGrantRequest grant) => new("lease_grant", ("id", grant.ID), ("ttl", grant.TTL));

    private static Description? OfWatch(WatchCreateRequest? watch) => watch is null ? null : new(
        "watch",
        ("key", watch.Key.ToStringUtf8()), ("range_end", watch.RangeEnd.ToStringUtf8()), ("start_rev", watch.StartRevision),
        ("progress_notify", watch.ProgressNotify), ("prev_kv", watch.PrevKv), ("fragment", watch.Fragment));

    private static Description OfTxn(TxnRequest txn) => new(
        "txn",
        ("compare_first_key", txn.Compare.FirstOrDefault(static c => c.Key.Length > 0)?.Key.ToStringUtf8() ?? ""),
        ("success_first_key", txn.Success.Select(KeyOf).FirstOrDefault(static key => key is { Length: > 0 })?.ToStringUtf8() ?? ""),
        ("success_first_type", txn.Success.Select(TypeOf).FirstOrDefault(static type => type.Length > 0) ?? ""),
        ("success_first_lease", txn.Success.FirstOrDefault(static o => o.RequestPut is not null)?.RequestPut.Lease ?? -1),
        ("compare_len", txn.Compare.Count), ("success_len", txn.Success.Count), ("failure_len", txn.Failure.Count),
        ("read_only", IsReadOnly(txn.Success) && IsReadOnly(txn.Failure)));

    private static ByteString? KeyOf(RequestOp operation) => operation.RequestCase switch
    {
        RequestOp.RequestOneofCase.RequestPut => operation.RequestPut.Key,
        RequestOp.RequestOneofCase.RequestRange => operation.RequestRange.Key,
        RequestOp.RequestOneofCase.RequestDeleteRange => operation.RequestDeleteRange.Key,
        _ => null,
    };

    private static string TypeOf(RequestOp operation) => operation.RequestCase switch
    {
        RequestOp.RequestOneofCase.RequestPut => "put",
        RequestOp.RequestOneofCase.RequestRange => "range",
        RequestOp.RequestOneofCase.RequestDeleteRange => "delete_range",
        RequestOp.RequestOneofCase.RequestTxn => "txn",
        _ => "",
    };

    private static bool IsReadOnly(RepeatedField<RequestOp> operations) => operations.All(static o =>
        o.RequestRange is not null || (o.RequestTxn is { } inner && IsReadOnly(inner.Success) && IsReadOnly(inner.Failure)));

    /// <summary>The name and attributes of a span.</summary>
    internal sealed record Description(string Name, params (string Key, object Value)[] Tags);
}
