using Google.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Bench.Load;

/// <summary>The keys and values of a simulated Kubernetes cluster, and the requests that API servers send.</summary>
internal static class KubernetesObjects
{
    public const string Leases = "leases";
    public const string Pods = "pods";
    public const string Events = "events";

    /// <summary>The etcd lease that all events share.</summary>
    public const long EventLease = 1;

    private static readonly ByteString SmallObject = Filler.Value(500);

    /// <summary>Returns the key of an object. Keys are not in the order of their numbers, as names are not.</summary>
    public static ByteString Key(string resource, int number) => KeyOfHash(resource, (uint)number * 2_654_435_761);

    public static PutRequest Put(string resource, int number, ByteString pod) => new()
    {
        Key = Key(resource, number),
        Value = resource == Pods ? pod : SmallObject,
        Lease = resource == Events ? EventLease : 0,
    };

    /// <summary>Returns the transaction that writes an object if it still has the given revision.</summary>
    public static TxnRequest Update(string resource, int number, long revision, ByteString pod)
    {
        PutRequest put = Put(resource, number, pod);
        var unchanged = new Compare { Target = Compare.Types.CompareTarget.Mod, Key = put.Key, ModRevision = revision };
        return new TxnRequest
        {
            Compare = { unchanged },
            Success = { new RequestOp { RequestPut = put } },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = put.Key } } },
        };
    }

    public static RangeRequest FirstPage(string resource) =>
        new() { Key = Start(resource), RangeEnd = End(resource), Limit = 500 };

    /// <summary>Returns the request for the first page of a range that holds about the given share of pods.</summary>
    public static RangeRequest FirstPodPage(double share) =>
        new(FirstPage(Pods)) { RangeEnd = KeyOfHash(Pods, (uint)(Math.Min(share, 1) * uint.MaxValue)) };

    public static WatchCreateRequest Watch(string resource) =>
        new() { Key = Start(resource), RangeEnd = End(resource), PrevKv = true };

    private static ByteString KeyOfHash(string resource, uint hash) =>
        ByteString.CopyFromUtf8($"/registry/{resource}/default/object-{hash:x8}");

    private static ByteString Start(string resource) => ByteString.CopyFromUtf8($"/registry/{resource}/");

    private static ByteString End(string resource) => ByteString.CopyFromUtf8($"/registry/{resource}0");
}
