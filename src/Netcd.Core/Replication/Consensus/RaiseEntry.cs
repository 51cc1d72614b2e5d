using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>The entry that raises the revision of all members at the same index.</summary>
/// <remarks>
/// It is an empty lease checkpoint with two more fields, because no client can propose that. etcd and earlier releases
/// would skip one or both and diverge, so they never get this entry: <see cref="PeerOutbox"/> withholds it, and they
/// receive a snapshot instead.
/// </remarks>
internal static class RaiseEntry
{
    private const int ReadingField = 1001;
    private const int RecordField = 1002;
    private const int MaxBytes = 64;

    /// <summary>Encodes the lease checkpoint. The reading is stored plus one, because 0 stands for no field.</summary>
    public static byte[] Encode(long reading)
    {
        byte[] request =
            new byte[ProtoSize.VarintField(ReadingField, (ulong)reading + 1) + ProtoSize.VarintField(RecordField, 1)];
        var writer = new ProtoWriter(request);
        writer.VarintField(ReadingField, (ulong)reading + 1);
        writer.VarintField(RecordField, 1);
        return request;
    }

    /// <summary>Returns the proposer's clock reading, or null for an ordinary lease checkpoint.</summary>
    public static long? ReadingIn(ReadOnlySpan<byte> checkpoint) =>
        (long)ProtoReader.NumberIn(checkpoint, ReadingField) is > 0 and var stored ? stored - 1 : null;

    /// <summary>Returns false for an entry of netcd 0.10, which must keep the effect that it has there.</summary>
    public static bool LeavesRecord(ReadOnlySpan<byte> checkpoint) => ProtoReader.NumberIn(checkpoint, RecordField) > 0;

    /// <summary>Returns whether a request is such an entry.</summary>
    public static bool Is(in InternalRequestView request) =>
        request.Kind == InternalRequestKind.LeaseCheckpoint && ReadingIn(request.Body) is not null;

    /// <summary>Returns the index of the first such entry, or null if there is none.</summary>
    public static ulong? FindIn(ReadOnlySpan<Entry> entries)
    {
        foreach (ref readonly Entry entry in entries)
        {
            if (entry is { Type: EntryType.Normal, Data.Length: <= MaxBytes }
                && InternalRequestView.TryParse(entry.Data.Span, out InternalRequestView request) && Is(request))
            {
                return entry.Index;
            }
        }

        return null;
    }
}
