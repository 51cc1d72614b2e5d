namespace Netcd.Client.Leases;

/// <summary>
/// Counts the users of a lease's keys in lock and election queues. A lease has one key in each queue, which must stay
/// until its last user leaves. Thread-safe.
/// </summary>
internal sealed class QueueKeyUsage
{
    private readonly Dictionary<EtcdBytes, int> _users = [];
    private readonly HashSet<EtcdBytes> _guarded = [];
    private readonly Dictionary<EtcdBytes, Func<Task>> _deletions = [];

    /// <summary>Only one at a time creates a key.</summary>
    public LocalQueues Creation { get; } = new();

    /// <summary>Somebody needs the key.</summary>
    /// <returns>Whether others need it too, so that it is there.</returns>
    public bool Enter(EtcdBytes key)
    {
        lock (_users)
        {
            int others = _users.GetValueOrDefault(key);
            _users[key] = others + 1;
            return others > 0;
        }
    }

    /// <summary>Whether the caller is the first who wants to guard the key.</summary>
    public bool MustGuard(EtcdBytes key)
    {
        lock (_users)
        {
            return _guarded.Add(key);
        }
    }

    /// <summary>Somebody does not need it any more.</summary>
    /// <returns>Whether nobody does.</returns>
    public bool Exit(EtcdBytes key)
    {
        lock (_users)
        {
            int left = _users.GetValueOrDefault(key) - 1;
            if (left > 0)
            {
                _users[key] = left;
                return false;
            }

            _deletions.Remove(key);
            return _users.Remove(key);
        }
    }

    /// <summary>Whether anybody needs the key.</summary>
    public bool Has(EtcdBytes key)
    {
        lock (_users)
        {
            return _users.ContainsKey(key);
        }
    }

    /// <summary>Records how to delete a key in use if a put has detached it from the lease.</summary>
    public void Track(EtcdBytes key, Func<Task> deleteIfDetached)
    {
        lock (_users)
        {
            _deletions[key] = deleteIfDetached;
        }
    }

    /// <summary>Deletes the keys in use that revoking the lease would leave behind.</summary>
    public Task DeleteDetachedAsync()
    {
        Func<Task>[] deletions;
        lock (_users)
        {
            deletions = [.. _deletions.Values];
        }

        return Task.WhenAll(deletions.Select(static delete => delete()));
    }
}
