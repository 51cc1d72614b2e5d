using Google.Protobuf;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.State.Leases;

/// <summary>Makes all members agree on the TTL of a lease.</summary>
/// <remarks>
/// In etcd, each member raises a short TTL to its own minimum when it applies the grant, so members with different
/// election timeouts disagree. Here, the proposer raises it, and marks it as final with a field that etcd ignores.
/// </remarks>
internal static class FinalTtl
{
    private const int MarkField = 1000;

    /// <summary>Encodes a grant for the Raft log.</summary>
    public static byte[] Encode(LeaseGrantRequest request, long minimum)
    {
        var raised = new LeaseGrantRequest { ID = request.ID, TTL = Math.Max(request.TTL, minimum) };
        byte[] encoded = new byte[raised.CalculateSize() + ProtoSize.VarintField(MarkField, 1)];
        var writer = new ProtoWriter(encoded);
        writer.Raw(raised.ToByteArray());
        writer.VarintField(MarkField, 1);
        return encoded;
    }

    /// <summary>Returns whether the TTL of an encoded grant must not be raised.</summary>
    public static bool IsMarked(ReadOnlySpan<byte> grant) => ProtoReader.NumberIn(grant, MarkField) == 1;
}
