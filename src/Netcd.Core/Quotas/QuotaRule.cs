namespace Netcd.Core.Quotas;

/// <summary>One line of the quota file. A null limit does not apply.</summary>
/// <param name="IsUser">Whether the rule names a user instead of a key prefix.</param>
/// <param name="Name">The user or the prefix.</param>
/// <param name="Bytes">The maximum size of the current keys and values.</param>
/// <param name="Keys">The maximum number of keys.</param>
/// <param name="WriteRate">The maximum bytes per second that may be written through one member.</param>
internal sealed record QuotaRule(bool IsUser, string Name, long? Bytes, long? Keys, long? WriteRate)
{
    public string Subject => $"{(IsUser ? "user" : "prefix")} \"{Name}\"";
}
