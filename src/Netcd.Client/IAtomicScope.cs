using System.ComponentModel;
using Netcd.Client.Kv;

namespace Netcd.Client;

/// <summary>
/// The reads and writes of one run of <see cref="EtcdClientExtensions.AtomicallyAsync{T}"/>. Reads see the scope's
/// earlier writes. Not thread-safe.
/// </summary>
public interface IAtomicScope
{
    /// <summary>Reads a key.</summary>
    /// <returns>The entry, or null if the key does not exist. An entry that this scope wrote has revision 0.</returns>
    Task<EtcdEntry?> GetAsync(EtcdBytes key);

    /// <summary>Reads a range in key order.</summary>
    Task<IReadOnlyList<EtcdEntry>> ListAsync(KeyRange range);

    /// <inheritdoc cref="EtcdKeys.StringIsOneKey"/>
    [Obsolete(EtcdKeys.StringIsOneKey), EditorBrowsable(EditorBrowsableState.Never)]
    Task<IReadOnlyList<EtcdEntry>> ListAsync(string key) => ListAsync(KeyRange.One(key));

    /// <summary>
    /// Stores a value when the scope commits. Without a lease ID, a key that this scope has read keeps its lease. To
    /// remove the lease, delete the key first.
    /// </summary>
    void Put(EtcdBytes key, EtcdBytes value, long leaseId = 0);

    /// <summary>Deletes a key when the scope commits.</summary>
    void Delete(EtcdBytes key);
}
