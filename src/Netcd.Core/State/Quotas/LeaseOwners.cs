using System.Runtime.InteropServices;
using System.Text;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Mvcc.Index;

namespace Netcd.Core.State.Quotas;

/// <summary>Counts the leases of each user. Thread-safe.</summary>
/// <remarks>
/// etcd's format stores no user with a lease, but the entry that grants it names one. A member therefore knows the
/// user of each lease whose entry it has applied since it started, whichever member proposed it.
/// </remarks>
internal sealed class LeaseOwners(Lessor lessor, MvccStore store)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<long, Owner> _byLease = [];
    private readonly Dictionary<string, Owner> _byName = new(StringComparer.Ordinal);
    private readonly WeakReference<KeyIndex> _index = new(store.Index);

    /// <summary>Records an applied grant. Without authentication, the name is empty and nothing is recorded.</summary>
    public void OnGranted(long lease, ReadOnlySpan<byte> user)
    {
        if (user.IsEmpty)
        {
            return;
        }

        string name = Encoding.UTF8.GetString(user);
        lock (_lock)
        {
            Forget(lease);
            Owner owner = _byLease[lease] = OwnerOf(name);
            owner.Leases++;
            owner.Pending.Remove(lease);
        }
    }

    public void OnRevoked(long lease)
    {
        lock (_lock)
        {
            Forget(lease);
        }
    }

    /// <summary>Counts a grant that is about to be proposed, unless the user has reached the limit.</summary>
    public bool TryReserve(string user, long lease, long limit)
    {
        lock (_lock)
        {
            DropMissing();
            Owner owner = OwnerOf(user);
            bool fits = owner.Leases + owner.Pending.Count < limit;
            if (fits)
            {
                owner.Pending.Add(lease);
            }

            return fits;
        }
    }

    /// <summary>Ends a reservation after its grant was applied or has failed.</summary>
    public void Release(string user, long lease)
    {
        lock (_lock)
        {
            _byName.GetValueOrDefault(user)?.Pending.Remove(lease);
        }
    }

    /// <summary>Returns the number of leases of each user that has any.</summary>
    public Dictionary<string, long> Count()
    {
        lock (_lock)
        {
            DropMissing();
            return _byName.Values.Where(static owner => owner.Leases > 0)
                .ToDictionary(static owner => owner.Name, static owner => owner.Leases);
        }
    }

    private Owner OwnerOf(string name) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_byName, name, out _) ??= new Owner(name);

    private void Forget(long lease)
    {
        if (_byLease.Remove(lease, out Owner? owner) && --owner.Leases == 0 && owner.Pending.Count == 0)
        {
            _byName.Remove(owner.Name);
        }
    }

    // A snapshot from the leader replaces the leases and then the index, and reports no revocations.
    private void DropMissing()
    {
        KeyIndex current = store.Index;
        if (!_index.TryGetTarget(out KeyIndex? known) || known != current)
        {
            _index.SetTarget(current);
            Array.ForEach([.. _byLease.Keys.Where(lease => !lessor.TryGet(lease, out _))], Forget);
        }
    }

    private sealed class Owner(string name)
    {
        public string Name => name;

        public long Leases { get; set; }

        public HashSet<long> Pending { get; } = [];
    }
}
