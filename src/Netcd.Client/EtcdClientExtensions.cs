using System.ComponentModel;
using System.Diagnostics;
using Netcd.Client.Concurrency;
using Netcd.Client.Kv;
using Netcd.Client.Recipes;
using Netcd.Protocol.Rpc;

namespace Netcd.Client;

/// <summary>
/// Locks, conditional writes, atomic changes, mirrors, registrations and typed values, built on
/// <see cref="IEtcdClient"/>. These methods throw <see cref="EtcdException"/> if a call fails, and
/// <see cref="OperationCanceledException"/> if they are canceled.
/// </summary>
public static partial class EtcdClientExtensions
{
    /// <summary>Reads a key.</summary>
    /// <inheritdoc cref="IEtcdClient.GetAsync"/>
    public static Task<EtcdEntry?> GetAsync(this IEtcdClient etcd, EtcdBytes key, CancellationToken cancellation) => etcd.GetAsync(key, default, cancellation);

    /// <summary>Stores a value.</summary>
    /// <inheritdoc cref="IEtcdClient.PutAsync"/>
    public static Task<long> PutAsync(this IEtcdClient etcd, EtcdBytes key, EtcdBytes value, CancellationToken cancellation) => etcd.PutAsync(key, value, default, cancellation);

    /// <summary>
    /// Waits for a lock and holds it until the result is disposed. The lock has its own session, with a time to live of
    /// 15 seconds.
    /// </summary>
    /// <param name="etcd">The client.</param>
    /// <param name="name">The name of the lock, which all contenders share.</param>
    /// <param name="cancellation">Cancels the wait. It has no effect once the lock is held.</param>
    /// <exception cref="EtcdException">The call failed, or the session was lost during the wait.</exception>
    /// <example>
    /// <code>
    /// await using HeldLock held = await etcd.LockAsync("invoices");
    /// await WriteInvoicesAsync(held.Lost);
    /// </code>
    /// </example>
    public static async Task<HeldLock> LockAsync(this IEtcdClient etcd, EtcdBytes name, CancellationToken cancellation = default) =>
        await OwnSession.HoldAsync(etcd, session => session.LockAsync(name, cancellation)!, cancellation).ConfigureAwait(false) ?? throw new UnreachableException();

    /// <summary>Acquires a lock if it becomes free in time. The lock has its own session.</summary>
    /// <param name="etcd">The client.</param>
    /// <param name="name">The name of the lock.</param>
    /// <param name="wait">
    /// How long to wait for the lock. Zero does not wait. An infinite wait, or one of 25 days or more, has no limit.
    /// </param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <returns>The lock, or null if it did not become free in time.</returns>
    /// <exception cref="EtcdException">The call failed, or the session was lost during the wait.</exception>
    public static Task<HeldLock?> TryLockAsync(this IEtcdClient etcd, EtcdBytes name, TimeSpan wait = default, CancellationToken cancellation = default) =>
        OwnSession.HoldAsync(etcd, session => session.TryLockAsync(name, wait, cancellation), cancellation);

    /// <summary>
    /// Stores a value if the key has not changed since it was read. The key keeps its lease, and so its time to live.
    /// </summary>
    /// <param name="etcd">The client.</param>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="ifRevision">
    /// The <see cref="EtcdEntry.Revision"/> that was read, or 0 if the key must not exist.
    /// </param>
    /// <param name="cancellation">Cancels the call. The write may still take effect.</param>
    /// <returns>Whether the value was stored.</returns>
    public static async Task<bool> TryPutAsync(
        this IEtcdClient etcd, EtcdBytes key, EtcdBytes value, long ifRevision, CancellationToken cancellation = default)
    {
        var put = new PutRequest { Key = key, Value = value, IgnoreLease = ifRevision != 0 };
        EtcdTransaction write = new EtcdTransaction().IfRevision(key, ifRevision).Then(Operation.Of(put));
        return (await etcd.CommitAsync(write, cancellation).ConfigureAwait(false)).Succeeded;
    }

    /// <summary>Deletes a key if it has not changed since it was read.</summary>
    /// <param name="etcd">The client.</param>
    /// <param name="key">The key.</param>
    /// <param name="ifRevision">The <see cref="EtcdEntry.Revision"/> that was read.</param>
    /// <param name="cancellation">Cancels the call. The write may still take effect.</param>
    /// <returns>Whether the key was deleted.</returns>
    public static async Task<bool> TryDeleteAsync(this IEtcdClient etcd, EtcdBytes key, long ifRevision, CancellationToken cancellation = default) =>
        (await etcd.CommitAsync(
            new EtcdTransaction().IfExists(key).IfRevision(key, ifRevision).Delete(key), cancellation)
            .ConfigureAwait(false)).Succeeded;

    /// <summary>
    /// Reads, decides and writes as one atomic step. If another client changes something that the body has read, the
    /// body runs again, so it must have no side effects.
    /// </summary>
    /// <param name="etcd">The client.</param>
    /// <param name="body">Reads and writes through the given scope. If it throws, nothing is written.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <returns>The result of the body's last run.</returns>
    /// <example>
    /// <code>
    /// long next = await etcd.AtomicallyAsync(async scope =>
    /// {
    ///     long number = long.Parse((await scope.GetAsync("counter"))?.Value.ToString() ?? "0") + 1;
    ///     scope.Put("counter", number.ToString());
    ///     return number;
    /// });
    /// </code>
    /// </example>
    public static Task<T> AtomicallyAsync<T>(this IEtcdClient etcd, Func<IAtomicScope, Task<T>> body, CancellationToken cancellation = default) =>
        AtomicScope.RunAsync(etcd, body, cancellation);

    /// <summary>Reads, decides and writes as one atomic step, with a body that has no result.</summary>
    /// <inheritdoc cref="AtomicallyAsync{T}"/>
    public static Task AtomicallyAsync(this IEtcdClient etcd, Func<IAtomicScope, Task> body, CancellationToken cancellation = default) =>
        AtomicScope.RunAsync(
            etcd,
            async scope =>
            {
                await body(scope).ConfigureAwait(false);
                return true;
            },
            cancellation);

    /// <summary>
    /// Keeps an up-to-date copy of a range in memory. The task completes once the whole range has been read. A key
    /// whose value cannot be converted is left out, and makes the mirror stale until it is corrected.
    /// </summary>
    /// <param name="etcd">The client.</param>
    /// <param name="range">The keys, for example <c>EtcdKeys.Prefix("settings/")</c>.</param>
    /// <param name="read">Converts an entry into the value that the mirror holds.</param>
    /// <param name="cancellation">Cancels the start. Dispose the result to stop it later.</param>
    /// <exception cref="EtcdException">The initial read failed.</exception>
    public static Task<EtcdMirror<T>> MirrorAsync<T>(this IEtcdClient etcd, KeyRange range, Func<EtcdEntry, T> read, CancellationToken cancellation = default) =>
        EtcdMirror<T>.StartAsync(etcd, range, read, cancellation);

    /// <inheritdoc cref="EtcdKeys.StringIsOneKey"/>
    [Obsolete(EtcdKeys.StringIsOneKey), EditorBrowsable(EditorBrowsableState.Never)]
    public static Task<EtcdMirror<T>> MirrorAsync<T>(
        this IEtcdClient etcd, string key, Func<EtcdEntry, T> read, CancellationToken cancellation = default) =>
        etcd.MirrorAsync(KeyRange.One(key), read, cancellation);

    /// <inheritdoc cref="EtcdKeys.StringIsOneKey"/>
    [Obsolete(EtcdKeys.StringIsOneKey), EditorBrowsable(EditorBrowsableState.Never)]
    public static Task<EtcdMirror<string>> MirrorAsync(
        this IEtcdClient etcd, string key, CancellationToken cancellation = default) =>
        etcd.MirrorAsync(KeyRange.One(key), cancellation);

    /// <summary>Keeps an up-to-date copy of a range in memory, with the values decoded as UTF-8.</summary>
    /// <inheritdoc cref="MirrorAsync{T}(IEtcdClient, KeyRange, Func{EtcdEntry, T}, CancellationToken)"/>
    public static Task<EtcdMirror<string>> MirrorAsync(this IEtcdClient etcd, KeyRange range, CancellationToken cancellation = default) =>
        etcd.MirrorAsync(range, static entry => entry.Value.ToString(), cancellation);

    /// <summary>
    /// Returns a mirror immediately, which connects in the background and keeps trying while the cluster is
    /// unreachable. It is empty and stale until <see cref="EtcdMirror{T}.IsLoaded"/> is true.
    /// </summary>
    /// <param name="etcd">The client.</param>
    /// <param name="range">The keys, for example <c>EtcdKeys.Prefix("settings/")</c>.</param>
    /// <param name="read">Converts an entry into the value that the mirror holds.</param>
    public static EtcdMirror<T> StartMirror<T>(this IEtcdClient etcd, KeyRange range, Func<EtcdEntry, T> read) =>
        EtcdMirror<T>.Start(etcd, range, read);

    /// <inheritdoc cref="EtcdKeys.StringIsOneKey"/>
    [Obsolete(EtcdKeys.StringIsOneKey), EditorBrowsable(EditorBrowsableState.Never)]
    public static EtcdMirror<T> StartMirror<T>(this IEtcdClient etcd, string key, Func<EtcdEntry, T> read) =>
        etcd.StartMirror(KeyRange.One(key), read);

    /// <summary>
    /// Writes a key that exists for as long as this process runs. If the key is deleted, or expires during an outage,
    /// the registration writes it again. If another process overwrites the key, that value stays until it is deleted.
    /// </summary>
    /// <param name="etcd">The client.</param>
    /// <param name="key">The key, for example <c>services/web/host-1</c>.</param>
    /// <param name="value">The value, for example an address.</param>
    /// <param name="timeToLive">How long the key remains after this process dies. The minimum is one second.</param>
    /// <param name="cancellation">Cancels the start. Dispose the result to stop it later.</param>
    public static Task<EtcdRegistration> RegisterAsync(
        this IEtcdClient etcd, EtcdBytes key, EtcdBytes value, TimeSpan timeToLive, CancellationToken cancellation = default) =>
        EtcdRegistration.StartAsync(etcd, key, value, timeToLive, cancellation);

    /// <summary>Completes as soon as a key does not exist.</summary>
    /// <exception cref="EtcdException">A call failed, or the watch reconnected and has to be started again.</exception>
    internal static async Task WaitUntilMissingAsync(
        this IEtcdClient etcd, EtcdBytes key, CancellationToken cancellation)
    {
        // A restore removes the key without an event, so the key is read again after every reconnect.
        var options = new WatchOptions { FeedsMirror = true };
        EtcdWatch watch = await etcd.WatchAsync(key, options, cancellation).ConfigureAwait(false);
        await using (((IAsyncDisposable)watch).ConfigureAwait(false))
        {
            if (await etcd.GetAsync(key, cancellation).ConfigureAwait(false) is not null)
            {
                await watch
                    .FirstAsync(change => change.Entry is null && change.Revision >= watch.Revision, cancellation)
                    .ConfigureAwait(false);
            }
        }
    }
}
