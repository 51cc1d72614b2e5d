using System.Text;
using Netcd.Client.Auth;
using Netcd.Client.Kv;
using Netcd.Protocol.Auth;

namespace Netcd.Interop.Tests.Auth;

/// <summary>Random users and roles. With few names and ranges, two such states overlap in many ways.</summary>
internal sealed class RandomAccess
{
    public const string RootPassword = "secret";

    /// <summary>Each range has one of these keys that another range lacks.</summary>
    public static readonly byte[][] Keys = [[1], [97], [97, 49], [98], [99], [110, 111], [122], [255, 1]];

    /// <summary>The ranges in the order of an export. etcd treats the three with the same start specially.</summary>
    private static readonly (KeyRange Range, string Yaml)[] Ranges =
    [
        (KeyRange.All, "prefix: \"\""),
        (KeyRange.One("a"), "key: a"),
        (KeyRange.Prefix("a"), "prefix: a"),
        (KeyRange.Between("a", "c"), "from: a\n      to: c"),
        (KeyRange.From("c"), "from: c"),
        (KeyRange.One("no"), "key: \"no\""),
        (KeyRange.One(new byte[] { 255, 1 }), "key: !!binary /wE="),
    ];

    public SortedDictionary<string, SortedDictionary<int, Permission.Types.Type>> Roles { get; } = [];

    /// <summary>Each user's roles, and the password or null. The user u3 never has a password.</summary>
    public SortedDictionary<string, (string[] Roles, string? Password)> Users { get; } = [];

    public static RandomAccess Create(Random random)
    {
        var access = new RandomAccess();
        foreach (string role in ((string[])["r0", "r1", "r2", "r3"]).Where(_ => random.Next(5) > 0))
        {
            access.Roles[role] = [];
            foreach (int range in Enumerable.Range(0, Ranges.Length).Where(i => random.Next(i == 0 ? 12 : 3) == 0))
            {
                access.Roles[role][range] = (Permission.Types.Type)random.Next(3);
            }
        }

        access.Users["root"] = (["root"], RootPassword);
        foreach (string user in ((string[])["u0", "u1", "u2", "u3"]).Where(_ => random.Next(5) > 0))
        {
            string[] roles = [.. access.Roles.Keys.Where(_ => random.Next(5) < 2)];
            access.Users[user] =
                (random.Next(12) == 0 ? [.. roles, "root"] : roles, user == "u3" ? null : $"p{random.Next(2)}");
        }

        return access;
    }

    public static bool Covers(KeyRange range, byte[] key) => range.End.Length == 0
        ? range.Start.Bytes.Span.SequenceEqual(key)
        : range.Start.Bytes.Span.SequenceCompareTo(key) <= 0
            && (range.End.Bytes.Span is [0] || range.End.Bytes.Span.SequenceCompareTo(key) > 0);

    /// <summary>Returns these users and roles, and those of an earlier state that have other names.</summary>
    public RandomAccess Over(RandomAccess earlier)
    {
        var both = new RandomAccess();
        earlier.Roles.Concat(Roles).ToList().ForEach(role => both.Roles[role.Key] = role.Value);
        earlier.Users.Concat(Users).ToList().ForEach(user => both.Users[user.Key] = user.Value);
        return both;
    }

    public bool Allows(string user, byte[] key, Permission.Types.Type type) =>
        Users.TryGetValue(user, out var found) && found.Roles.Any(role => role == "root" || Roles[role].Any(
            grant => Covers(Ranges[grant.Key].Range, key)
                && (grant.Value == type || grant.Value == Permission.Types.Type.Readwrite)));

    /// <summary>Returns the file. Each password is in a file that has the password as its name.</summary>
    public string ToYaml(bool withPasswords)
    {
        var text = new StringBuilder("enabled: true\nroles:" + (Roles.Count == 0 ? " {}\n" : "\n"));
        foreach ((string role, var grants) in Roles)
        {
            text.Append($"  {role}:" + (grants.Count == 0 ? " []\n" : "\n"));
            text.AppendJoin("", grants.Select(static grant =>
                $"    - {Ranges[grant.Key].Yaml}\n      access: {grant.Value.ToString().ToLowerInvariant()}\n"));
        }

        return text.Append("users:\n").AppendJoin("", Users.Select(user =>
            $"  {user.Key}:\n    roles: [{string.Join(", ", user.Value.Roles)}]\n"
            + (withPasswords && user.Value.Password is { } name ? $"    password-file: {name}\n" : ""))).ToString();
    }

    /// <summary>Replaces everything except root with plain calls of the API.</summary>
    public async Task InstallAsync(AuthClient auth)
    {
        foreach (string user in (await auth.ListUsersAsync()).Users.Except(["root"]))
        {
            await auth.DeleteUserAsync(user);
        }

        foreach (string role in (await auth.ListRolesAsync()).Roles)
        {
            await auth.DeleteRoleAsync(role);
        }

        foreach ((string role, var grants) in Roles)
        {
            await auth.AddRoleAsync(role);
            foreach ((int range, Permission.Types.Type type) in grants.Reverse())
            {
                await auth.GrantPermissionAsync(role, type, Ranges[range].Range);
            }
        }

        foreach ((string user, (string[] roles, string? password)) in Users.Where(static user => user.Key != "root"))
        {
            await auth.AddUserAsync(user, password);
            foreach (string role in roles)
            {
                await auth.GrantRoleAsync(user, role);
            }
        }
    }
}
