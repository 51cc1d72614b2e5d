namespace Netcd.Etcdctl.Access;

/// <summary>The users and roles that a cluster has or that a file declares.</summary>
internal sealed class AuthState
{
    /// <summary>The name of the administrator, and of the built-in role that allows everything.</summary>
    public const string Root = "root";

    /// <summary>Begins the name of a role that exists only while a file is applied.</summary>
    public const string TemporaryPrefix = "auth-apply-temporary-";

    /// <summary>Whether authentication is enabled, or null if a file does not say.</summary>
    public bool? IsEnabled { get; set; }

    /// <summary>The permissions of each role. The role root is never among them.</summary>
    public SortedDictionary<string, Grant[]> Roles { get; } = new(StringComparer.Ordinal);

    /// <summary>The roles of each user.</summary>
    public SortedDictionary<string, string[]> Users { get; } = new(StringComparer.Ordinal);

    /// <summary>The passwords that a file refers to, by user. A cluster reveals none.</summary>
    public Dictionary<string, string> Passwords { get; } = [];

    public static bool IsTemporary(string role) => role.StartsWith(TemporaryPrefix, StringComparison.Ordinal);

    /// <summary>Returns whether a user exists and has the role root.</summary>
    public bool IsAdministrator(string user) => Users.GetValueOrDefault(user, []).Contains(Root);
}
