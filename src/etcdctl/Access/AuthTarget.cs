using Netcd.CommandLine.Commands;
using Netcd.Primitives.GoText;

namespace Netcd.Etcdctl.Access;

/// <summary>Decides which users and roles a cluster has after a file is applied, and checks that result.</summary>
/// <param name="current">What the cluster has.</param>
/// <param name="declared">What the file says.</param>
/// <param name="caller">Who applies it.</param>
/// <param name="prunes">Whether users and roles that the file lacks are deleted.</param>
internal sealed class AuthTarget(AuthState current, AuthState declared, ApplyingUser caller, bool prunes)
{
    /// <summary>Describes where the result will differ from the file.</summary>
    public IEnumerable<string> Warnings()
    {
        foreach (string user in current.Users.Keys.Where(user => prunes && IsKept(user)))
        {
            yield return $"user {GoQuote.Quote(user)} is not in the file, but root and the caller are never deleted.";
        }

        if (current.IsEnabled == true && declared.IsEnabled == false)
        {
            yield return "authentication stays enabled. Only `etcdctl auth disable` disables it.";
        }

        if (current.IsEnabled != true && declared.IsEnabled != true
            && declared.Passwords.Keys.Any(current.Users.ContainsKey))
        {
            yield return "the passwords of existing users were left as they are, because they cannot be compared "
                + "while authentication is disabled. A run with `enabled: true` sets them.";
        }
    }

    /// <summary>Returns the declared state, together with the undeclared users and roles that stay.</summary>
    /// <exception cref="CommandException">The file does not fit this cluster.</exception>
    public AuthState Build()
    {
        var target = new AuthState { IsEnabled = current.IsEnabled == true || declared.IsEnabled == true };
        var keptRoles = current.Roles.Where(role => !prunes && !AuthState.IsTemporary(role.Key));
        foreach ((string name, Grant[] grants) in keptRoles.Concat(declared.Roles))
        {
            target.Roles[name] = grants;
        }

        bool Exists(string role) => role == AuthState.Root || target.Roles.ContainsKey(role);
        foreach ((string name, string[] roles) in current.Users.Where(user => IsKept(user.Key)))
        {
            target.Users[name] = [.. roles.Where(Exists)];
        }

        foreach ((string name, string[] roles) in declared.Users)
        {
            target.Users[name] = roles.FirstOrDefault(role => !Exists(role)) is { } missing
                ? throw Refusal(
                    $"user {GoQuote.Quote(name)} has the role {GoQuote.Quote(missing)}, which the file does not "
                    + "declare. Add it under roles")
                : roles;
        }

        foreach ((string name, string password) in declared.Passwords)
        {
            target.Passwords[name] = password;
        }

        CheckDeletions(target);
        CheckAdministrators(target);
        return target;
    }

    private static CommandException Refusal(string cause) =>
        new(ExitCode.InvalidInput, $"{cause}. Nothing was changed");

    private bool IsKept(string user) =>
        !declared.Users.ContainsKey(user) && (!prunes || user == AuthState.Root || caller.MayBe(user, current));

    private void CheckDeletions(AuthState target)
    {
        bool deletesUsers = current.Users.Count > target.Users.Count;
        bool deletesAllRoles = prunes && declared.Roles.Count == 0 && current.Roles.Count > 0;
        if (declared.Users.Count == 0 && (deletesUsers || deletesAllRoles))
        {
            throw Refusal("the file declares no users, so --prune would delete everything. Check that it is complete");
        }
    }

    private void CheckAdministrators(AuthState target)
    {
        if (target.IsEnabled != true)
        {
            return;
        }

        if (!target.IsAdministrator(AuthState.Root))
        {
            throw Refusal(current.IsEnabled == true
                ? "the user root must keep the role root. Add `roles: [root]` to it"
                : "authentication needs the user root with `roles: [root]`. Add it under users");
        }

        if (current.IsEnabled == true)
        {
            // Without the role, the caller could neither finish the run nor repeat it.
            if (target.Users.Keys.FirstOrDefault(user => caller.MayBe(user, current) && !target.IsAdministrator(user))
                is { } demoted)
            {
                throw Refusal(
                    $"the file takes the role root from {GoQuote.Quote(demoted)}, which may be the user that you are "
                    + "logged in as. Apply it with --user root, or with the certificate of root");
            }
        }
        else if (!target.Passwords.Keys.Any(target.IsAdministrator))
        {
            // The API does not tell whether a user has a password, or whether certificates count as users.
            throw Refusal(
                "enabling authentication could lock everyone out, because the file gives root no password. Give it a "
                + "password-env or a password-file. If root logs in with a certificate and the members have "
                + "--client-cert-auth, apply the file with `enabled: false`, and then enable authentication yourself");
        }
    }
}
