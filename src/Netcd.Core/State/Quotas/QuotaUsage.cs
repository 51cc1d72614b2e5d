using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Auth;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Sharing;

namespace Netcd.Core.State.Quotas;

/// <summary>Reports how much of each limit is used.</summary>
internal static class QuotaUsage
{
    /// <summary>Returns each limit of some accounts, according to their last measurements.</summary>
    public static IEnumerable<QuotaUse> Of(IEnumerable<QuotaAccount> accounts, LeaseOwners owners)
    {
        Dictionary<string, long> leases = owners.Count();
        foreach (QuotaAccount account in accounts)
        {
            QuotaRule rule = account.Rule;
            (string, long?, long?)[] limits =
            [
                ("bytes", rule.Bytes, account.Used?.LiveBytes),
                ("keys", rule.Keys, account.Used?.Keys),
                ("leases", rule.Leases, leases.GetValueOrDefault(rule.Name)),
                ("write-rate", rule.WriteRate, account.Rate?.Recent),
            ];
            foreach ((string resource, long? limit, long? used) in limits)
            {
                if (limit is { } most)
                {
                    yield return new()
                    {
                        Kind = rule.Kind,
                        Name = rule.Name,
                        Resource = resource,
                        Limit = most,
                        Used = used ?? -1,
                    };
                }
            }
        }
    }

    /// <summary>Returns whether a rule concerns the keys below a prefix, and reveals nothing to a caller.</summary>
    public static bool IsShown(QuotaAccount account, ReadOnlySpan<byte> prefix, in Permit permit)
    {
        if (account.Rule.IsUser)
        {
            return prefix.IsEmpty && permit.SeeUser(account.Rule.Name) == EtcdError.None;
        }

        // UTF-8 has no byte 0xff, so the last byte can always be incremented.
        byte[] name = account.Prefix;
        byte[] end = name is [.. var start, var last] ? [.. start, (byte)(last + 1)] : [0];
        return (prefix.StartsWith(name) || name.StartsWith(prefix))
            && permit.Read(name.Length > 0 ? name : end, end) == EtcdError.None;
    }

    /// <summary>Measures the accounts whose keys have changed, except those that are too large to be due.</summary>
    /// <exception cref="Storage.InvalidDatabaseException">A page of the database is damaged.</exception>
    public static async Task RefreshAsync(IEnumerable<QuotaAccount> accounts, HeavyWork work, TimeSpan affordable)
    {
        foreach (QuotaAccount account in accounts.Where(account => account.IsDue(affordable)))
        {
            // If the member is too busy to measure, the previous result remains.
            _ = await account.RefreshAsync(work);
        }
    }
}
