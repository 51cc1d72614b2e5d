using System.IO.Hashing;
using System.Text;
using Netcd.Protocol.Auth;

namespace Netcd.Core.State.Auth;

/// <summary>Hashes the rules that decide who may do what. Members compare it, so it must never change.</summary>
/// <remarks>
/// Two things are left out, because they differ in sound clusters that came from etcd: the auth revision, and the
/// password hashes, which each member of etcd 3.4 salts by itself. A role counts by the keys that it grants, because
/// etcd stores some repeated grants twice, and an unstable sort decides which.
/// </remarks>
internal static class AccessDigest
{
    /// <summary>Returns the digest, which is never 0, from the sum of the parts of all users and roles.</summary>
    public static long Of(bool isEnabled, ulong parts) => (long)(parts + (isEnabled ? 2UL : 0)) | 1;

    public static ulong PartOf(AuthUser user)
    {
        ulong name = Hash(user.Stored.Name.Span, user.HasNoPassword ? 1UL : 2UL);
        ulong sum = name;
        foreach (string role in user.Stored.Roles.Distinct())
        {
            sum += Hash(Encoding.UTF8.GetBytes(role), name);
        }

        return sum;
    }

    public static ulong PartOf(Role role)
    {
        ulong name = Hash(role.Name.Span, 3);
        ulong sum = name;
        foreach (var access in (Permission.Types.Type[])[Permission.Types.Type.Read, Permission.Types.Type.Write])
        {
            foreach ((byte[] start, byte[]? end) in KeyRanges.Of(role.KeyPermission, access).Ranges)
            {
                sum += Hash(end, Hash(start, name + (ulong)access));
            }
        }

        return sum;
    }

    private static ulong Hash(ReadOnlySpan<byte> bytes, ulong seed) => XxHash3.HashToUInt64(bytes, (long)seed);
}
