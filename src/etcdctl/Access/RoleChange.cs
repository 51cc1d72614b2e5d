using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.WebConsole.Values;

namespace Netcd.Etcdctl.Access;

/// <summary>The steps that change the permissions of one role. They first widen it, and then narrow it.</summary>
internal sealed class RoleChange
{
    private readonly string _role;

    public RoleChange(string role, Grant[] current, Grant[] target)
    {
        _role = role;
        Dictionary<KeyRange, Grant> old = Grant.Merge(current).ToDictionary(static grant => grant.Range);
        ILookup<EtcdBytes, Grant> byStart = current.Concat(target.Where(grant => !old.ContainsKey(grant.Range)))
            .ToLookup(static grant => grant.Range.Start);
        foreach (Grant wanted in Grant.Merge(target))
        {
            if (!old.Remove(wanted.Range, out Grant had))
            {
                Grows = true;
                Widening.Add(AuthStep.Granting(Line('+', wanted), role, wanted));
            }
            else if (had != wanted)
            {
                Replace(had, wanted, sharesStart: byStart[wanted.Range.Start].Count() > 1);
            }
        }

        foreach (Grant surplus in old.Values)
        {
            Narrowing.Add(Revoking(Line('-', surplus), surplus));
        }
    }

    /// <summary>The steps after which the role has at most its old and its new permissions.</summary>
    public List<AuthStep> Widening { get; } = [];

    /// <summary>The steps after which the role has exactly its new permissions.</summary>
    public List<AuthStep> Narrowing { get; } = [];

    /// <summary>Whether the role gains anything.</summary>
    public bool Grows { get; private set; }

    /// <summary>Whether the role lacks one of its new permissions at some point while it is narrowed.</summary>
    public bool HasGap { get; private set; }

    private void Replace(Grant had, Grant wanted, bool sharesStart)
    {
        string line = $"{Line('~', wanted)} (was {had.Access})";
        Grant both = wanted with { Allowed = had.Allowed | wanted.Allowed };
        Grows |= both != had;

        // etcd updates only the first permission with a start key in place, and would add a duplicate of any other.
        if (sharesStart)
        {
            HasGap = true;
            Narrowing.Add(Revoking(null, had));
            Narrowing.Add(AuthStep.Granting(line, _role, wanted));
            return;
        }

        if (both != had)
        {
            Widening.Add(AuthStep.Granting(both == wanted ? line : null, _role, both));
        }

        if (both != wanted)
        {
            Narrowing.Add(AuthStep.Granting(line, _role, wanted));
        }
    }

    private AuthStep Revoking(string? change, Grant grant) =>
        new(change, auth => auth.RevokePermissionAsync(_role, grant.Range));

    private string Line(char sign, Grant grant) => $"{sign} role {YamlWriter.Scalar(_role)}: {grant}";
}
