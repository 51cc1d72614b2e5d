using Netcd.Core.State.Auth;

namespace Netcd.Core.State.Quotas;

/// <summary>One line of the quota file. A null limit does not apply.</summary>
/// <param name="IsUser">Whether the rule names a user instead of a key prefix.</param>
/// <param name="Name">The user or the prefix.</param>
/// <param name="Bytes">The maximum size of the current keys and values.</param>
/// <param name="Keys">The maximum number of keys.</param>
/// <param name="WriteRate">The maximum bytes per second that may be written through one member.</param>
/// <param name="Leases">The maximum number of leases that the user may have.</param>
internal sealed record QuotaRule(
    bool IsUser, string Name, long? Bytes, long? Keys, long? WriteRate, long? Leases = null)
{
    public string Kind => IsUser ? "user" : "prefix";

    public string Subject => $"{Kind} \"{Name}\"";

    /// <summary>Returns why the rule probably limits nothing, or null.</summary>
    public string? WarningFor(AuthView auth) =>
        Name.AsSpan().ContainsAny("“”„‘’‚«»") ? $"{Subject} has typographic quotes in its name; use straight quotes"
        : IsUser && !auth.IsEnabled ? $"{Subject} is not limited, because authentication is disabled"
        : IsUser ? (auth.Find(Name) is null ? $"{Subject} does not exist" : null)
        : Name.Contains('*') ? $"{Subject} matches only keys with a literal *; write the prefix without a wildcard"
        : null;
}
