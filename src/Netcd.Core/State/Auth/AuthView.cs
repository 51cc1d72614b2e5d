using System.Text;
using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Auth;

/// <summary>Users and permissions as of one auth revision. Immutable, thread-safe.</summary>
internal sealed class AuthView
{
    private const int ShortName = 128;

    private readonly UserTable _users;

    internal AuthView(bool isEnabled, ulong revision, UserTable users)
    {
        IsEnabled = isEnabled;
        Revision = revision;
        _users = users;
    }

    /// <summary>Whether requests need a user at all.</summary>
    public bool IsEnabled { get; }

    /// <summary>Counts the changes of users, roles and permissions; at least 1.</summary>
    public ulong Revision { get; }

    /// <summary>Whether the cluster has ever continued from old data, so that clients may know a later state.</summary>
    public bool IsRestored => Restore is not null;

    /// <summary>The record of the last restore, or null if there was none.</summary>
    public RestoreRecord? Restore { get; init; }

    /// <summary>Whether there is any user.</summary>
    public bool HasUsers => !_users.IsEmpty;

    /// <summary>Finds a user; null when there is none.</summary>
    public AuthUser? Find(string name) => _users.Find(name);

    /// <summary>What a caller may do.</summary>
    public Permit PermitOf(in AuthCaller caller) =>
        IsEnabled ? new Permit(this, Find(caller.Name ?? ""), caller.Name is { Length: > 0 }, caller.Revision) : default;

    /// <summary>What the user may do whom an entry names.</summary>
    /// <param name="username">Name in UTF-8, empty when the entry names nobody.</param>
    /// <param name="revision">Auth revision in the entry.</param>
    public Permit PermitOf(ReadOnlySpan<byte> username, ulong revision) =>
        IsEnabled ? new Permit(this, Find(username), !username.IsEmpty, revision) : default;

    private AuthUser? Find(ReadOnlySpan<byte> name)
    {
        if (name.Length > ShortName)
        {
            return Find(Encoding.UTF8.GetString(name));
        }

        Span<char> text = stackalloc char[ShortName];
        int length = Encoding.UTF8.GetChars(name, text);
        return _users.Find(text[..length]);
    }
}
