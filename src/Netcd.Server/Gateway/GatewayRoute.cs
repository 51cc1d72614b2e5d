using Google.Protobuf.Reflection;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;

namespace Netcd.Server.Gateway;

/// <summary>A call that can be made as JSON.</summary>
/// <param name="Method">The gRPC path.</param>
/// <param name="Request">Its request message.</param>
/// <param name="Response">Its response message.</param>
/// <param name="TakesStream">Whether the body may hold several requests.</param>
/// <param name="GivesStream">Whether the answer is a line per message.</param>
/// <param name="Waits">Whether the call may last until other clients do something.</param>
internal sealed record GatewayRoute(
    string Method, MessageDescriptor Request, MessageDescriptor Response, bool TakesStream, bool GivesStream,
    bool Waits)
{
    private const string Put = "/etcdserverpb.KV/Put";
    private const string DeleteRange = "/etcdserverpb.KV/DeleteRange";
    private const string Txn = "/etcdserverpb.KV/Txn";
    private const string Authenticate = "/etcdserverpb.Auth/Authenticate";

    /// <summary>Whether the call may wait in a queue or scan many keys, and so should end with its caller.</summary>
    public bool MayQueue => AlwaysWrites || Method is "/etcdserverpb.KV/Range" or Txn
        or "/etcdserverpb.Lease/LeaseTimeToLive" or "/etcdserverpb.Lease/LeaseLeases"
        or "/etcdserverpb.Maintenance/Hash" or "/etcdserverpb.Maintenance/HashKV"
        or Authenticate or "/v3electionpb.Election/Leader";

    public bool IsLogin => Method == Authenticate;

    /// <summary>Whether the call can be a read of keys with one large response.</summary>
    public bool MayRead => Method is "/etcdserverpb.KV/Range" or Txn;

    /// <summary>Whether each call becomes an entry. That includes the queries about users and roles.</summary>
    private bool AlwaysWrites => Method is Put or DeleteRange
        or "/etcdserverpb.Lease/LeaseGrant" or "/etcdserverpb.Lease/LeaseRevoke" or "/v3lockpb.Lock/Unlock"
        or "/v3electionpb.Election/Proclaim" or "/v3electionpb.Election/Resign"
        || (Method.StartsWith("/etcdserverpb.Auth/", StringComparison.Ordinal) && !IsLogin);

    /// <summary>Returns whether an encoded request of this route can change keys, leases or users.</summary>
    public bool IsWrite(byte[] request)
    {
        if (Method != Txn || !TxnRequestView.TryParse(request, out TxnRequestView txn))
        {
            return AlwaysWrites;
        }

        using (txn)
        {
            return !TxnFacts.IsReadOnly(txn);
        }
    }
}
