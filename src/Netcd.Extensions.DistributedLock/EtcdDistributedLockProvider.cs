using Medallion.Threading;
using Netcd.Client;

namespace Netcd.Extensions.DistributedLock;

/// <summary>
/// Creates locks that are stored in etcd and are compatible with <c>etcdctl lock</c>. All locks share one session,
/// which is opened for the first lock and again after a loss. Disposing the provider releases its locks. Thread-safe.
/// </summary>
public sealed class EtcdDistributedLockProvider : IDistributedLockProvider, IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(2);

    private readonly IEtcdClient _etcd;
    private readonly TimeSpan _timeToLive;
    private readonly SemaphoreSlim _opening = new(1);
    private IEtcdSession? _session;
    private bool _isDisposed;

    /// <summary>Creates a provider. It makes no call until a lock is acquired.</summary>
    /// <param name="etcd">The client. The provider does not dispose it.</param>
    /// <param name="timeToLive">
    /// How long locks stay held after this process dies. The minimum is one second, and the default is 15 seconds.
    /// </param>
    public EtcdDistributedLockProvider(IEtcdClient etcd, TimeSpan? timeToLive = null)
    {
        _etcd = etcd;
        _timeToLive = timeToLive ?? TimeSpan.FromSeconds(15);
        ArgumentOutOfRangeException.ThrowIfLessThan(_timeToLive, TimeSpan.FromSeconds(1), nameof(timeToLive));
    }

    /// <inheritdoc/>
    public IDistributedLock CreateLock(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return new EtcdDistributedLock(name, this);
    }

    /// <summary>Releases all locks. It waits for the cluster for at most two seconds.</summary>
    public async ValueTask DisposeAsync()
    {
        await _opening.WaitAsync().ConfigureAwait(false);
        try
        {
            _isDisposed = true;
            await (_session?.DisposeAsync() ?? default).AsTask().WaitAsync(ReleaseTimeout)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            _opening.Release();
        }
    }

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>The session that locks live on.</summary>
    internal async Task<IEtcdSession> GetSessionAsync(CancellationToken cancellation)
    {
        if (_session is { Lost.IsCancellationRequested: false } ready)
        {
            return ready;
        }

        await _opening.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_session is not { Lost.IsCancellationRequested: false })
            {
                await (_session?.DisposeAsync() ?? default).ConfigureAwait(false);
                _session = await _etcd.OpenSessionAsync(_timeToLive, cancellation).ConfigureAwait(false);
            }

            return _session;
        }
        finally
        {
            _opening.Release();
        }
    }
}
