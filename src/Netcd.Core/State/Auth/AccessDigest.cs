using System.IO.Hashing;
using System.Text;
using Netcd.Protocol.Auth;

namespace Netcd.Core.State.Auth;

/// <summary>Hashes the rules that decide who may do what. Members compare it, so it must never change.</summary>
/// <remarks>
/// Two things are left out, because they differ in sound clusters that came from etcd: the auth revision, and the
/// password hashes, which each member of etcd 3.4 salts by itself. The order of roles and permissions does not count.
/// </remarks>
internal static class AccessDigest
{
    /// <summary>Returns the digest, which is never 0.</summary>
    public static long Of(bool isEnabled, IEnumerable<AuthUser> users, IEnumerable<Role> roles)
    {
        ulong sum = isEnabled ? 2UL : 0;
        foreach (AuthUser user in users)
        {
            ulong name = Hash(user.Stored.Name.Span, user.HasNoPassword ? 1UL : 2UL);
            sum += name;
            foreach (string role in user.Stored.Roles)
            {
                sum += Hash(Encoding.UTF8.GetBytes(role), name);
            }
        }

        foreach (Role role in roles)
        {
            ulong name = Hash(role.Name.Span, 3);
            sum += name;
            foreach (Permission permission in role.KeyPermission)
            {
                sum += Hash(permission.RangeEnd.Span, Hash(permission.Key.Span, name + (ulong)permission.PermType));
            }
        }

        return (long)sum | 1;
    }

    private static ulong Hash(ReadOnlySpan<byte> bytes, ulong seed) => XxHash3.HashToUInt64(bytes, (long)seed);
}
