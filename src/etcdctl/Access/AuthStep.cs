using Netcd.Client.Auth;

namespace Netcd.Etcdctl.Access;

/// <summary>One step toward the declared users and roles.</summary>
/// <param name="Change">A printable line of the difference, or null if the step only prepares another one.</param>
/// <param name="RunAsync">Makes the change.</param>
internal sealed record AuthStep(string? Change, Func<AuthClient, Task> RunAsync)
{
    /// <summary>Returns a step that grants a permission, or changes what the permission for its range allows.</summary>
    public static AuthStep Granting(string? change, string role, Grant grant) =>
        new(change, auth => auth.GrantPermissionAsync(role, grant.Type, grant.Range));
}
