using System.Text.Json;
using Netcd.Diagnosis.Answers;

namespace Netcd.WebConsole.Answers;

/// <summary>The users and roles that a viewer may see.</summary>
/// <param name="Users">The users.</param>
/// <param name="Roles">The roles.</param>
/// <param name="IsComplete">Whether these are all users and roles of the cluster.</param>
internal sealed record UsersAnswer(IReadOnlyList<UserEntry> Users, IReadOnlyList<RoleEntry> Roles, bool IsComplete)
    : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) =>
        json.Put("users", Users).Put("roles", Roles).Put("isComplete", IsComplete);
}

/// <summary>A user with the names of its roles.</summary>
internal sealed record UserEntry(string Name, IReadOnlyList<string> Roles) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("name", Name).Put("roles", Roles);
}

/// <summary>A role with its permissions.</summary>
internal sealed record RoleEntry(string Name, IReadOnlyList<PermissionAnswer> Permissions) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("name", Name).Put("permissions", Permissions);
}

/// <summary>A permission of a role.</summary>
/// <param name="Type"><c>read</c>, <c>write</c> or <c>readwrite</c>.</param>
/// <param name="Key">The first key.</param>
/// <param name="RangeEnd">The key after the range. It is empty for a single key and a zero byte for no end.</param>
/// <param name="IsPrefix">Whether the range holds exactly the keys that start with the first key.</param>
internal sealed record PermissionAnswer(string Type, byte[] Key, byte[] RangeEnd, bool IsPrefix) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) =>
        json.Put("type", Type).Put("key", Key).Put("rangeEnd", RangeEnd).Put("isPrefix", IsPrefix);
}
