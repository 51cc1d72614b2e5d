using System.Security.Cryptography;
using System.Text;
using Netcd.Client.Auth;
using static Netcd.WebConsole.Values.YamlWriter;

namespace Netcd.Etcdctl.Access;

/// <summary>Orders the calls that lead from one state of users and roles to another.</summary>
/// <remarks>
/// <para>
/// etcd has no transaction for these calls. After each step, every user therefore has at most its old and new
/// permissions together, and at least those that both have. The usual order gives before it takes: roles are widened,
/// users join roles, roles are narrowed, and users leave roles.
/// </para>
/// <para>
/// That order gives too much to a user who leaves a role that grows, or joins a role that shrinks. Such a user leaves
/// first and joins last. A temporary role with its new permissions covers the time in between. No order could replace
/// that role: if two users swap their roles while the roles swap their permissions, any first step is wrong.
/// </para>
/// <para>
/// A plan from any intermediate state keeps these bounds too, and deletes the temporary roles that it finds.
/// </para>
/// </remarks>
internal sealed class AuthPlan
{
    private readonly AuthState _current;
    private readonly AuthState _target;
    private readonly Dictionary<string, RoleChange> _roles;
    private readonly HashSet<string> _temporaryRoles = [];
    private readonly List<AuthStep> _beforeWidening = [];
    private readonly List<AuthStep> _beforeNarrowing = [];
    private readonly List<AuthStep> _afterNarrowing = [];

    private AuthPlan(AuthState current, AuthState target)
    {
        (_current, _target) = (current, target);
        _roles = target.Roles.ToDictionary(
            static role => role.Key,
            role => new RoleChange(role.Key, current.Roles.GetValueOrDefault(role.Key, []), role.Value));
        foreach ((string user, string[] roles) in target.Users)
        {
            MoveUser(user, current.Users.GetValueOrDefault(user, []), roles);
        }
    }

    /// <summary>Returns the steps, which must run one after the other. Equal states need none.</summary>
    /// <param name="current">What the cluster has.</param>
    /// <param name="target">What it must have in the end.</param>
    /// <param name="stale">The existing users whose password must be set.</param>
    /// <param name="caller">Who runs the steps. Its new password would end its login, so that comes last.</param>
    public static List<AuthStep> Of(
        AuthState current, AuthState target, IReadOnlySet<string> stale, ApplyingUser caller)
    {
        var plan = new AuthPlan(current, target);
        ILookup<bool, AuthStep> passwords = target.Users.Keys.Where(stale.Contains)
            .ToLookup(user => current.IsEnabled == true && caller.MayBe(user, current), plan.SetPassword);
        List<AuthStep> steps =
        [
            .. current.Users.Keys.Except(target.Users.Keys).Select(static user =>
                new AuthStep($"- user {Scalar(user)}", auth => auth.DeleteUserAsync(user))),
            .. passwords[false],
            .. target.Roles.Keys.Except(current.Roles.Keys).Select(static role =>
                new AuthStep($"+ role {Scalar(role)}", auth => auth.AddRoleAsync(role))),
            .. target.Users.Keys.Except(current.Users.Keys).Select(plan.AddUser),
            .. plan._beforeWidening,
            .. plan._roles.Values.SelectMany(static role => role.Widening),
            .. plan._beforeNarrowing,
            .. plan._roles.Values.SelectMany(static role => role.Narrowing),
            .. plan._afterNarrowing,
            .. current.Roles.Keys.Union(plan._temporaryRoles).Except(target.Roles.Keys).Select(role => new AuthStep(
                current.Roles.ContainsKey(role) ? $"- role {Scalar(role)}" : null, auth => auth.DeleteRoleAsync(role))),
            .. passwords[true],
        ];
        if (target.IsEnabled == true && current.IsEnabled != true)
        {
            steps.Add(new AuthStep("+ authentication", static auth => auth.EnableAsync()));
        }

        return steps;
    }

    private AuthStep AddUser(string user)
    {
        string? password = _target.Passwords.GetValueOrDefault(user);
        return new(
            $"+ user {Scalar(user)}{(password is null ? " (no password)" : "")}",
            auth => auth.AddUserAsync(user, password));
    }

    private AuthStep SetPassword(string user)
    {
        string password = _target.Passwords[user];
        return new(
            $"~ user {Scalar(user)}: password",
            auth => _current.IsEnabled == true ? auth.ChangePasswordAsync(user, password) : RecreateAsync(auth));

        // etcd silently ignores the new password of a user who was added without one, which could lock root out.
        // While authentication is disabled, no login can reveal that, and no client notices that a user is missing.
        async Task RecreateAsync(AuthClient auth)
        {
            await auth.DeleteUserAsync(user);
            await auth.AddUserAsync(user, password);
            foreach (string role in _current.Users[user])
            {
                await auth.GrantRoleAsync(user, role);
            }
        }
    }

    private void MoveUser(string user, string[] held, string[] wanted)
    {
        string[] joined = [.. wanted.Except(held)];
        string[] left = [.. held.Except(wanted).Where(static role => !AuthState.IsTemporary(role))];
        bool Any(string[] roles, Func<RoleChange, bool> holds) =>
            roles.Any(role => _roles.TryGetValue(role, out RoleChange? change) && holds(change));

        // With the role root on either side, no permission is too much, and that role covers any gap.
        bool leavesFirst = !held.Contains(AuthState.Root) && !wanted.Contains(AuthState.Root)
            && (Any(left, static role => role.Grows) || Any(joined, static role => role.Narrowing.Count > 0)
                || Any(wanted, static role => role.HasGap));
        if (leavesFirst && held.Length > 0 && wanted.Length > 0)
        {
            string temporary = AddTemporaryRole(wanted);
            if (!held.Contains(temporary))
            {
                _beforeWidening.Add(new AuthStep(null, auth => auth.GrantRoleAsync(user, temporary)));
            }
        }

        (leavesFirst ? _afterNarrowing : _beforeNarrowing).AddRange(joined.Select(role =>
            new AuthStep($"+ user {Scalar(user)}: role {Scalar(role)}", auth => auth.GrantRoleAsync(user, role))));
        (leavesFirst ? _beforeWidening : _afterNarrowing).AddRange(left.Select(role =>
            new AuthStep($"- user {Scalar(user)}: role {Scalar(role)}", auth => auth.RevokeRoleAsync(user, role))));
    }

    /// <summary>Plans a role with the new permissions of these roles, and returns its name.</summary>
    private string AddTemporaryRole(string[] roles)
    {
        // The name follows from the permissions, so a leftover with this name has some of them and no others.
        Grant[] grants = Grant.Merge(roles.SelectMany(role => _target.Roles[role]));
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', grants)));
        string name = AuthState.TemporaryPrefix + Convert.ToHexStringLower(hash, 0, 12);
        if (_temporaryRoles.Add(name))
        {
            if (!_current.Roles.TryGetValue(name, out Grant[]? present))
            {
                _beforeWidening.Add(new AuthStep(null, auth => auth.AddRoleAsync(name)));
            }

            _beforeWidening.AddRange(
                grants.Except(present ?? []).Select(grant => AuthStep.Granting(null, name, grant)));
        }

        return name;
    }
}
