namespace Netcd.Client.Leases;

/// <summary>
/// Counts the users of a lease's keys in lock and election queues. A lease has one key in each queue, which must stay
/// until its last user leaves. Thread-safe.
/// </summary>
internal sealed class QueueKeyUsage
{
    private const int MaxRemembered = 10_000;

    private readonly Dictionary<EtcdBytes, int> _users = [];
    private readonly Dictionary<EtcdBytes, long> _created = [];
    private readonly HashSet<EtcdBytes> _guarded = [];
    private readonly Dictionary<EtcdBytes, Func<Task>> _deletions = [];
    private long _forgottenUpTo;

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

    /// <summary>Records a key's create revision, and how to delete it if a put detaches it from the lease.</summary>
    public void Track(EtcdBytes key, long revision, Func<Task> deleteIfDetached)
    {
        lock (_users)
        {
            if (_created.Count >= MaxRemembered + _users.Count)
            {
                foreach (EtcdBytes released in _created.Keys.Except(_users.Keys).ToArray())
                {
                    _created.Remove(released, out long created);
                    _forgottenUpTo = Math.Max(_forgottenUpTo, created);
                }
            }

            (_created[key], _deletions[key]) = (revision, deleteIfDetached);
        }
    }

    /// <summary>Returns whether the key with this create revision was released, or null if that is forgotten.</summary>
    public bool? WasReleased(EtcdBytes key, long revision)
    {
        lock (_users)
        {
            return _created.TryGetValue(key, out long last) ? revision < last || (revision == last && !Has(key))
                : revision <= _forgottenUpTo ? null
                : false;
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
