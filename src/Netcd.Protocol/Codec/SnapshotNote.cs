using Google.Protobuf;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Protocol.Codec;

/// <summary>A field in the last message of a snapshot, which proxies pass on and etcd's clients ignore.</summary>
internal static class SnapshotNote
{
    /// <summary>What a tool says about a snapshot that has the field.</summary>
    public const string OmitsV2Text =
        "the snapshot leaves out the v2 keys and users, because only the v2 API has authentication. To include them, "
        + "enable authentication for v3 too and run this command as root, or start the members with --backup-to";

    private const int OmitsV2Field = 1000;

    /// <summary>Marks the last message of a snapshot whose caller may not read the v2 data.</summary>
    public static void MarkOmitsV2(SnapshotResponse last)
    {
        byte[] field = new byte[ProtoSize.VarintField(OmitsV2Field, 1)];
        new ProtoWriter(field).VarintField(OmitsV2Field, 1);
        last.MergeFrom(field);
    }

    /// <summary>Returns whether a message has the mark.</summary>
    public static bool OmitsV2(SnapshotResponse piece) =>
        piece.RemainingBytes == 0 && ProtoReader.NumberIn(piece.ToByteArray(), OmitsV2Field) != 0;
}
