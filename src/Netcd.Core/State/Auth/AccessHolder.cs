namespace Netcd.Core.State.Auth;

/// <summary>Names a user or a role.</summary>
internal readonly record struct AccessHolder(bool IsRole, string Name)
{
    public override string ToString() => $"{(IsRole ? "role" : "user")} {Name}";
}
