using System.IO.Hashing;
using System.Text;
using Netcd.Core.State.Backend;
using Netcd.Core.State.V2;

namespace Netcd.Backup.Restoring;

/// <summary>What a proof compares between a member and its restored backup.</summary>
/// <param name="Fingerprint">The fingerprint of the keys.</param>
/// <param name="Records">The hash of the other stored records that clients own: leases, users and roles.</param>
/// <param name="V2">The hash of the v2 keys and users.</param>
internal readonly record struct DataDigest(long Fingerprint, ulong Records, ulong V2 = 0)
{
    private static readonly BucketId[] Buckets =
        [BucketId.Auth, BucketId.AuthRoles, BucketId.AuthUsers, BucketId.Lease];

    /// <summary>Returns the digest without the v2 keys.</summary>
    public static DataDigest Of(long fingerprint, IBackendReader database)
    {
        ulong sum = 0;
        Array.ForEach(Buckets, bucket => database.ForEach(bucket, (key, value) =>
        {
            sum += Hash(value, Hash(key, (ulong)bucket));
            return true;
        }));
        return new(fingerprint, sum);
    }

    /// <summary>Returns a short stand-in for a v2 value. Like the stored form, it replaces invalid UTF-8.</summary>
    public static string Shorten(string value) =>
        value.Length == 0 ? "" : $"{Hash(Encoding.UTF8.GetBytes(value), 0):x}";

    /// <summary>Adds the v2 keys, without the members.</summary>
    /// <param name="view">The keys, or null if there are none.</param>
    /// <param name="isShortened">Whether their values are the results of <see cref="Shorten"/>.</param>
    public DataDigest With(V2View? view, bool isShortened)
    {
        ulong sum = 0;
        var directories = new Stack<(ulong Path, V2Node Node)>(
            from space in view?.Root.Children ?? V2Node.NoChildren
            where space.Key != V2Path.ClusterPrefix[1..]
            select (Hash(Encoding.UTF8.GetBytes(space.Key), 0), space.Value));
        while (directories.TryPop(out var directory))
        {
            foreach ((string name, V2Node node) in directory.Node.Children ?? V2Node.NoChildren)
            {
                ulong path = Hash(Encoding.UTF8.GetBytes(name), directory.Path);
                string value = isShortened ? node.Value : Shorten(node.Value);
                string content = $"{node.IsDirectory} {node.CreatedIndex} {node.ModifiedIndex} {node.ExpireAt} {value}";
                sum += Hash(Encoding.UTF8.GetBytes(content), path);
                if (node.IsDirectory)
                {
                    directories.Push((path, node));
                }
            }
        }

        return this with { V2 = sum };
    }

    /// <summary>Names the first part in which another digest differs, or returns null.</summary>
    public string? DifferenceFrom(DataDigest other) =>
        Fingerprint != other.Fingerprint ? "keys"
        : Records != other.Records ? "leases, users or roles"
        : V2 != other.V2 ? "v2 keys"
        : null;

    private static ulong Hash(ReadOnlySpan<byte> bytes, ulong seed) => XxHash3.HashToUInt64(bytes, (long)seed);
}
