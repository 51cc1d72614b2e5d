using Netcd.Client.Auth;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Checks;
using Netcd.Protocol.Auth;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Cluster;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Sessions;

/// <summary>Lists users and roles. A user other than root sees only its own entry and roles.</summary>
internal static class UserList
{
    /// <summary>Each user and each role costs one request.</summary>
    private const int MaxEntries = 500;

    /// <summary>Handles <c>GET users</c>.</summary>
    public static async Task<IAnswer> ReadAsync(ConsoleExchange exchange, Viewer viewer)
    {
        KeyAccess access = await viewer.Access.ReadAsync(exchange.Aborted);
        string? only = access.IsRoot ? null : viewer.User;
        return await Quorum.TryAsync(viewer.Client, end => ReadAsync(viewer.Client.Auth, only, end), exchange.Aborted)
            ?? throw ConsoleException.NeedsQuorum("Users and roles");
    }

    private static async Task<UsersAnswer> ReadAsync(AuthClient auth, string? only, CancellationToken cancellation)
    {
        string[] userNames = only is null ? [.. (await auth.ListUsersAsync(cancellation)).Users] : [only];
        var users = new List<UserEntry>();
        foreach (string name in userNames.Take(MaxEntries))
        {
            users.Add(new UserEntry(name, (await auth.GetUserAsync(name, cancellation)).Roles));
        }

        IReadOnlyList<string> roleNames =
            only is null ? (await auth.ListRolesAsync(cancellation)).Roles : users[0].Roles;
        var roles = new List<RoleEntry>();
        foreach (string name in roleNames.Take(MaxEntries))
        {
            roles.Add(new RoleEntry(name, [.. (await auth.GetRoleAsync(name, cancellation)).Perm.Select(Describe)]));
        }

        return new UsersAnswer(users, roles, only is null && Math.Max(userNames.Length, roleNames.Count) <= MaxEntries);
    }

    private static PermissionAnswer Describe(Permission permission) => new(
        permission.PermType.ToString().ToLowerInvariant(),
        permission.Key.ToByteArray(),
        permission.RangeEnd.ToByteArray(),
        KeyRange.Prefix(permission.Key) == new KeyRange(permission.Key, permission.RangeEnd));
}
