using System.ComponentModel;
using Netcd.Client.Kv;

namespace Netcd.Client;

/// <summary>
/// The operations that applications need from an etcd cluster. Thread-safe. <see cref="EtcdClientExtensions"/> adds
/// locks, conditional writes, atomic changes, mirrors, registrations and typed values.
/// </summary>
/// <remarks>
/// A failed call throws <see cref="EtcdException"/>, which reports whether a write may have taken effect. A canceled
/// call throws <see cref="OperationCanceledException"/>.
/// </remarks>
public interface IEtcdClient : IAsyncDisposable
{
    /// <summary>
    /// Whether the client can reach the cluster, judging by its most recent calls and streams. Reading it makes no
    /// call. It stays current while the client has a watch, a mirror or a registration.
    /// </summary>
    EtcdConnectionState ConnectionState => EtcdConnectionState.Connected;

    /// <summary>
    /// Occurs with the new value when <see cref="ConnectionState"/> changes, in order and on one thread at a time. A
    /// state that lasts less than 100 ms may be skipped.
    /// </summary>
    event Action<EtcdConnectionState>? ConnectionStateChanged
    {
        // The default state never changes.
        add { }
        remove { }
    }

    /// <summary>Reads a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="options">How to read.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <returns>The entry, or null if the key does not exist.</returns>
    Task<EtcdEntry?> GetAsync(EtcdBytes key, ReadOptions options = default, CancellationToken cancellation = default);

    /// <summary>Reads a range in key order, in pages that all have the same revision.</summary>
    /// <param name="range">The keys, for example <c>EtcdKeys.Prefix("jobs/")</c>.</param>
    /// <param name="options">How to read.</param>
    /// <param name="cancellation">Cancels the enumeration.</param>
    IAsyncEnumerable<EtcdEntry> ListAsync(KeyRange range, ReadOptions options = default, CancellationToken cancellation = default);

    /// <inheritdoc cref="EtcdKeys.StringIsOneKey"/>
    [Obsolete(EtcdKeys.StringIsOneKey), EditorBrowsable(EditorBrowsableState.Never)]
    IAsyncEnumerable<EtcdEntry> ListAsync(
        string key, ReadOptions options = default, CancellationToken cancellation = default) =>
        ListAsync(KeyRange.One(key), options, cancellation);

    /// <inheritdoc cref="EtcdKeys.StringIsOneKey"/>
    [Obsolete(EtcdKeys.StringIsOneKey), EditorBrowsable(EditorBrowsableState.Never)]
    Task<long> CountAsync(string key, ReadOptions options = default, CancellationToken cancellation = default) =>
        CountAsync(KeyRange.One(key), options, cancellation);

    /// <summary>Returns the number of keys in a range.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="options">How to read.</param>
    /// <param name="cancellation">Cancels the call.</param>
    Task<long> CountAsync(KeyRange range, ReadOptions options = default, CancellationToken cancellation = default);

    /// <summary>Stores a value.</summary>
    /// <param name="key">The key, which must not be empty.</param>
    /// <param name="value">The value.</param>
    /// <param name="options">The key's lease or time to live.</param>
    /// <param name="cancellation">Cancels the call. The write may still take effect.</param>
    /// <returns>The revision of the write.</returns>
    Task<long> PutAsync(EtcdBytes key, EtcdBytes value, PutOptions options = default, CancellationToken cancellation = default);

    /// <summary>Deletes keys.</summary>
    /// <param name="range">The keys. A string selects one key.</param>
    /// <param name="cancellation">Cancels the call. The write may still take effect.</param>
    /// <returns>The number of deleted keys.</returns>
    /// <exception cref="ArgumentException">The prefix is empty, and the client has no namespace.</exception>
    Task<long> DeleteAsync(KeyRange range, CancellationToken cancellation = default);

    /// <summary>Runs a transaction atomically, at one revision.</summary>
    /// <param name="transaction">The conditions and operations.</param>
    /// <param name="cancellation">Cancels the call. The write may still take effect.</param>
    Task<EtcdTransactionResult> CommitAsync(EtcdTransaction transaction, CancellationToken cancellation = default);

    /// <summary>
    /// Starts a watch. The task completes once the watch is established, which must happen within the request timeout.
    /// Every later change is delivered, also across failures of connections and members. Reading throws an
    /// <see cref="EtcdException"/> with the code OutOfRange if undelivered changes were compacted, or if the watch
    /// detects that the cluster was restored to an earlier state.
    /// </summary>
    /// <param name="range">The keys. A string selects one key.</param>
    /// <param name="options">Where to start, and whether to include previous entries.</param>
    /// <param name="cancellation">Cancels the watch, also after it has been established.</param>
    Task<EtcdWatch> WatchAsync(KeyRange range, WatchOptions options = default, CancellationToken cancellation = default);

    /// <summary>
    /// Opens a session. Its locks, leaderships and keys end when it is disposed, or when this process dies or loses
    /// contact with the cluster.
    /// </summary>
    /// <param name="timeToLive">
    /// How long the session lasts without a renewal. It is rounded up to whole seconds and must be at least one second.
    /// The server may raise a very short time.
    /// </param>
    /// <param name="cancellation">Cancels the call.</param>
    Task<IEtcdSession> OpenSessionAsync(TimeSpan timeToLive, CancellationToken cancellation = default);
}
