using System.Buffers.Binary;
using System.Security.Cryptography;
using Netcd.Core.State.Membership;
using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>The bootstrap that a member's data descends from.</summary>
/// <remarks>
/// etcd computes the cluster ID from flags, so a second bootstrap with the same flags gets the same ID. The bootstrap
/// ID is the hash of the first committed request instead, which contains the time at which it was made. All members of
/// one history compute the same value without exchanging anything, even if their leader is upstream etcd.
/// </remarks>
/// <param name="Id">The bootstrap ID.</param>
/// <param name="BeganEmpty">Whether the member saw the history begin empty, rather than from a snapshot.</param>
internal sealed record StoredBootstrap(ulong Id, bool BeganEmpty)
{
    /// <summary>The term of the entries that add the initial members. No leader ever has this term.</summary>
    public const ulong Term = 1;

    private const string Empty = "began-empty";

    /// <summary>Returns whether an entry is a request. The first committed one determines the bootstrap ID.</summary>
    public static bool IsRequest(ulong term, ReadOnlySpan<byte> data) => term > Term && !data.IsEmpty;

    /// <summary>Computes the bootstrap ID from the first committed request. The result is never 0.</summary>
    public static ulong IdOf(ReadOnlySpan<byte> request) =>
        Math.Max(1, BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(request)));

    /// <summary>Returns the stored ID, or null if there is none for that member.</summary>
    public static StoredBootstrap? Read(Markers markers, WalMetadata owner) =>
        markers[Marker.BootstrapId] is [var name, var id, var origin, _]
        && name == NameOf(owner)
        && MemberIds.TryParse(id, out ulong found)
            ? new StoredBootstrap(found, origin == Empty)
            : null;

    public static string NameOf(WalMetadata owner) => $"cluster {owner.ClusterId:x} member {owner.NodeId:x}";

    /// <summary>Stores the ID durably, with the lines that its file had up to netcd 0.9.</summary>
    public void Write(Markers markers, WalMetadata owner)
    {
        string[] lines = [NameOf(owner), MemberIds.ToText(Id), BeganEmpty ? Empty : "began-from-snapshot"];
        markers.Write(Marker.BootstrapId, [.. lines, Markers.ChecksumOf(lines)]);
    }
}
