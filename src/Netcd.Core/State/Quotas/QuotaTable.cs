using Netcd.Core.State.Mvcc;

namespace Netcd.Core.State.Quotas;

/// <summary>Finds the accounts that apply to a key or a user. Thread-safe.</summary>
internal sealed class QuotaTable
{
    private readonly QuotaAccount[] _prefixes;
    private readonly Dictionary<string, QuotaAccount> _users;

    public QuotaTable(IEnumerable<QuotaRule> rules, MvccStore store)
    {
        QuotaAccount[] all = All = [.. rules.Select(rule => new QuotaAccount(rule, store))];
        _users = all.Where(static account => account.Rule.IsUser).ToDictionary(static account => account.Rule.Name);
        _prefixes = [.. all.Where(static account => !account.Rule.IsUser)];
        Array.Sort(_prefixes, static (a, b) => a.Prefix.AsSpan().SequenceCompareTo(b.Prefix));
        for (int i = 1; i < _prefixes.Length; i++)
        {
            _prefixes[i].Parent = Enclosing(_prefixes[i - 1], _prefixes[i].Prefix);
        }
    }

    public QuotaAccount[] All { get; }

    public QuotaAccount? OfUser(string? name) =>
        name is not null && _users.TryGetValue(name, out QuotaAccount? account) ? account : null;

    /// <summary>Returns the account of the longest prefix of a key. Its parents apply too.</summary>
    public QuotaAccount? OfKey(ReadOnlySpan<byte> key)
    {
        (int low, int high) = (0, _prefixes.Length);
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            (low, high) = key.SequenceCompareTo(_prefixes[middle].Prefix) >= 0 ? (middle + 1, high) : (low, middle);
        }

        return low == 0 ? null : Enclosing(_prefixes[low - 1], key);
    }

    // Every prefix of a key is also a prefix of whatever sorts between the two.
    private static QuotaAccount? Enclosing(QuotaAccount? account, ReadOnlySpan<byte> key)
    {
        while (account is not null && !key.StartsWith(account.Prefix))
        {
            account = account.Parent;
        }

        return account;
    }
}
