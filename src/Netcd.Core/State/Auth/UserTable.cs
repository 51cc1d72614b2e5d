namespace Netcd.Core.State.Auth;

/// <summary>Users by name. Immutable and thread-safe.</summary>
/// <remarks>
/// It consists of many small dictionaries, so that a change copies only one of them. Unlike an immutable tree, it keeps
/// the lookup that every request makes fast.
/// </remarks>
internal sealed class UserTable
{
    private const int PartCount = 256;

    private readonly Dictionary<string, AuthUser>?[] _parts;

    private UserTable(Dictionary<string, AuthUser>?[] parts) => _parts = parts;

    public static UserTable Empty { get; } = new(new Dictionary<string, AuthUser>?[PartCount]);

    public bool IsEmpty => !_parts.Any(static part => part is { Count: > 0 });

    public AuthUser? Find(ReadOnlySpan<char> name) =>
        _parts[PartOf(name)] is { } part
        && part.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out AuthUser? user)
            ? user
            : null;

    /// <summary>Returns a table in which the changed names have their entries of <paramref name="users"/>.</summary>
    public UserTable With(IEnumerable<string> changed, IReadOnlyDictionary<string, AuthUser> users)
    {
        Dictionary<string, AuthUser>?[] parts = [.. _parts];
        foreach (string name in changed)
        {
            int index = PartOf(name);
            Dictionary<string, AuthUser> part =
                parts[index] != _parts[index] ? parts[index]! : parts[index] = new(_parts[index] ?? []);
            if (users.TryGetValue(name, out AuthUser? user))
            {
                part[name] = user;
            }
            else
            {
                part.Remove(name);
            }
        }

        return new(parts);
    }

    private static int PartOf(ReadOnlySpan<char> name) => string.GetHashCode(name) & (PartCount - 1);
}
