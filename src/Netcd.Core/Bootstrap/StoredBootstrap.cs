using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Netcd.Core.State.Membership;
using Netcd.Primitives.Checksums;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>The content of <c>member/bootstrap-id</c>: the bootstrap that a member's data descends from.</summary>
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

    /// <summary>Returns the file in a data directory.</summary>
    public static SideFile FileIn(IDisk disk, string dataDirectory) => new(disk, dataDirectory, "bootstrap-id");

    /// <summary>Returns whether an entry is a request. The first committed one determines the bootstrap ID.</summary>
    public static bool IsRequest(ulong term, ReadOnlySpan<byte> data) => term > Term && !data.IsEmpty;

    /// <summary>Computes the bootstrap ID from the first committed request. The result is never 0.</summary>
    public static ulong IdOf(ReadOnlySpan<byte> request) =>
        Math.Max(1, BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(request)));

    /// <summary>Reads the file. Returns null if it is missing or damaged, or belongs to another member.</summary>
    public static StoredBootstrap? Read(SideFile file, WalMetadata owner) =>
        file.Read() is [var name, var id, var origin, var checksum]
        && checksum == ChecksumOf([name, id, origin])
        && name == NameOf(owner)
        && MemberIds.TryParse(id, out ulong found)
            ? new StoredBootstrap(found, origin == Empty)
            : null;

    /// <summary>Writes the file durably.</summary>
    public void Write(SideFile file, WalMetadata owner)
    {
        string[] lines = [NameOf(owner), MemberIds.ToText(Id), BeganEmpty ? Empty : "began-from-snapshot"];
        file.Write([.. lines, ChecksumOf(lines)]);
    }

    // With a damaged ID, the member and its peers would refuse each other.
    private static string ChecksumOf(string[] lines) =>
        $"crc {Crc32C.Append(0, Encoding.UTF8.GetBytes(string.Join('\n', lines))):x8}";

    private static string NameOf(WalMetadata owner) => $"cluster {owner.ClusterId:x} member {owner.NodeId:x}";
}
