using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client;

namespace Netcd.Embedded;

/// <summary>Runs a member for the lifetime of a host, and stops the host if the member stops.</summary>
internal sealed class EmbeddedEtcdService(EarlyStart early, IHostApplicationLifetime host, ILogger<EmbeddedEtcd> logger)
    : IHostedService
{
    private readonly TaskCompletionSource<EmbeddedEtcd> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A client, whose calls wait until the member has started.</summary>
    public EtcdClient CreateClient(EtcdClientOptions? options = null) =>
        EmbeddedEtcd.ClientOf(options, () => _started.Task);

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        MemberLaunch launch = early.HandOver();
        try
        {
            launch.Log.SendTo(logger);
            EmbeddedEtcd etcd = await launch.Started.WaitAsync(cancellationToken);
            _started.SetResult(etcd);
            _ = WatchAsync(etcd);
        }
        catch (Exception e)
        {
            _started.TrySetException(e);

            // The host reports the failure, and there may be no client that awaits this task.
            _ = _started.Task.Exception;
            await launch.StopAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_started.Task.IsCompletedSuccessfully)
        {
            await (await _started.Task).DisposeAsync().AsTask().WaitAsync(cancellationToken);
        }
    }

    private async Task WatchAsync(EmbeddedEtcd etcd)
    {
        try
        {
            await etcd.Stopped;
        }
        catch (Exception e)
        {
            EmbeddedEtcdMessages.Failed(logger, e);
        }

        host.StopApplication();
    }
}
