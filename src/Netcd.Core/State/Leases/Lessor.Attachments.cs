using Netcd.Telemetry.Logging;

namespace Netcd.Core.State.Leases;

/// <content>Which key belongs to which lease.</content>
internal sealed partial class Lessor : ILeaseAttachments
{
    private readonly Dictionary<ReadOnlyMemory<byte>, LeasedKey> _attached = new(KeyComparer.Instance);

    /// <inheritdoc/>
    /// <remarks>Thread-safe.</remarks>
    public bool Exists(long leaseId) => _leases.ContainsKey(leaseId);

    /// <inheritdoc/>
    public long LeaseOf(ReadOnlySpan<byte> key) => _attached.Count > 0 && Find(key) is { } leased ? leased.Lease.Id : 0;

    /// <inheritdoc/>
    /// <remarks>
    /// A key has at most one lease, so it is detached from its previous one. The key's memory is kept.
    /// </remarks>
    public void Attach(long leaseId, ReadOnlyMemory<byte> key)
    {
        if (!_leases.TryGetValue(leaseId, out Lease? lease))
        {
            // A database from an older etcd can contain such keys. They are kept without a lease.
            _log.Warn("failed to attach a lease", [("lease-id", leaseId.ToString("x16")), ("error", "lease not found")]);
            return;
        }

        if (Find(key.Span) is { } old)
        {
            if (old.Lease == lease)
            {
                return;
            }

            old.Lease.Detach(old);
        }

        var leased = new LeasedKey(key, lease);
        _attached[key] = leased;
        lease.Attach(leased);
    }

    /// <inheritdoc/>
    public void Detach(long leaseId, ReadOnlySpan<byte> key)
    {
        // The lease almost always matches, so removing the key first saves a lookup for each key of a revocation.
        if (!_attached.GetAlternateLookup<ReadOnlySpan<byte>>().Remove(key, out _, out LeasedKey? leased))
        {
            return;
        }

        if (leased.Lease.Id == leaseId)
        {
            leased.Lease.Detach(leased);
        }
        else
        {
            _attached.Add(leased.Key, leased);
        }
    }

    /// <inheritdoc/>
    public IEnumerable<(ReadOnlyMemory<byte> Key, long Lease)> Attachments() =>
        _leases.SelectMany(static lease => lease.Value.Keys(), static (lease, key) => (key, lease.Key));

    private LeasedKey? Find(ReadOnlySpan<byte> key) =>
        _attached.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out LeasedKey? leased) ? leased : null;

    private void ForgetKeys(Lease lease)
    {
        foreach (ReadOnlyMemory<byte> key in lease.Keys())
        {
            Detach(lease.Id, key.Span);
        }
    }
}
