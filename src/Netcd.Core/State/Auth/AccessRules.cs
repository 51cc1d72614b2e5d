using System.Collections.Concurrent;
using Netcd.Core.State.V2;
using Netcd.Protocol.Auth;

namespace Netcd.Core.State.Auth;

/// <summary>
/// The newest users and roles. What is derived from them follows each change, so that the cost of a change does not
/// grow with their number. Apply loop only.
/// </summary>
internal sealed class AccessRules
{
    private readonly SortedDictionary<string, AuthUser> _users = new(Utf8Order.Instance);
    private readonly SortedDictionary<string, Role> _roles = new(Utf8Order.Instance);
    private readonly Dictionary<string, SortedSet<string>> _holders = [];
    private readonly List<string> _changedUsers = [];
    private readonly ConcurrentDictionary<AccessHolder, ulong> _parts = new();
    private UserTable _table = UserTable.Empty;
    private ulong _digestSum;

    /// <summary>The users in the order of their names.</summary>
    public IReadOnlyDictionary<string, AuthUser> Users => _users;

    /// <summary>The roles in the order of their names. They must not be modified.</summary>
    public IReadOnlyDictionary<string, Role> Roles => _roles;

    /// <summary>The part of the <see cref="AccessDigest"/> of each user and role. Any thread may read it.</summary>
    public IReadOnlyDictionary<AccessHolder, ulong> Parts => _parts;

    /// <summary>Returns the <see cref="AccessDigest"/>.</summary>
    public long DigestOf(bool isEnabled) => AccessDigest.Of(isEnabled, _digestSum);

    /// <summary>Returns the users that have a role, in the order of their names.</summary>
    public AuthUser[] HoldersOf(string role) =>
        _holders.TryGetValue(role, out SortedSet<string>? names) ? [.. names.Select(name => _users[name])] : [];

    /// <summary>Returns the users as a table that later changes do not affect.</summary>
    public UserTable FreezeUsers()
    {
        _table = _table.With(_changedUsers, _users);
        _changedUsers.Clear();
        return _table;
    }

    /// <summary>Adds or replaces a user.</summary>
    public void Put(AuthUser user)
    {
        RemoveUser(user.Name);
        _users.Add(user.Name, user);
        _changedUsers.Add(user.Name);
        _digestSum += _parts[new(IsRole: false, user.Name)] = AccessDigest.PartOf(user);
        foreach (string role in user.Stored.Roles)
        {
            if (!_holders.TryGetValue(role, out SortedSet<string>? names))
            {
                _holders[role] = names = new(Utf8Order.Instance);
            }

            names.Add(user.Name);
        }
    }

    /// <summary>Removes a user and returns it, or returns null if there is none.</summary>
    public AuthUser? RemoveUser(string name)
    {
        if (!_users.Remove(name, out AuthUser? user))
        {
            return null;
        }

        _changedUsers.Add(name);
        RemovePart(new(IsRole: false, name));
        foreach (string role in user.Stored.Roles)
        {
            if (_holders.TryGetValue(role, out SortedSet<string>? names) && names.Remove(name) && names.Count == 0)
            {
                _holders.Remove(role);
            }
        }

        return user;
    }

    /// <summary>Adds or replaces a role. Its holders keep their old permissions until they are put again.</summary>
    public void Put(string name, Role role)
    {
        RemoveRole(name);
        _roles.Add(name, role);
        _digestSum += _parts[new(IsRole: true, name)] = AccessDigest.PartOf(role);
    }

    /// <summary>Removes a role and returns it, or returns null if there is none. Its holders still list it.</summary>
    public Role? RemoveRole(string name)
    {
        RemovePart(new(IsRole: true, name));
        return _roles.Remove(name, out Role? role) ? role : null;
    }

    private void RemovePart(AccessHolder holder) => _digestSum -= _parts.TryRemove(holder, out ulong part) ? part : 0;
}
