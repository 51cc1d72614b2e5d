using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Extensions.Clients;

namespace Netcd.Extensions.Discovery;

/// <summary>Keeps this process registered while the host runs. A cluster that is away holds up neither start nor stop.</summary>
internal sealed partial class RegistrationHost(
    IServiceProvider services, string serviceName, EtcdRegistrationOptions options, ServiceInstance[] given, ILogger<RegistrationHost> log) : IHostedLifecycleService
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(1);

    private readonly IEtcdClient _etcd = ClientRegistration.Find(services, options.ClientName);
    private readonly CancellationTokenSource _stop =
        CancellationTokenSource.CreateLinkedTokenSource(HostShutdown.TokenOf(services));

    private Task _registered = Task.CompletedTask;

    /// <summary>Begins to register: now the web server has its ports.</summary>
    /// <exception cref="InvalidOperationException">This process has no address.</exception>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        ServiceInstance[] instances = given.Length > 0 ? given : [.. (ServerAddresses.Find(services) ?? throw new InvalidOperationException(
            $"The service \"{serviceName}\" cannot be registered because this process has no web server. Set its "
            + "address with options => options.Addresses.Add(\"http://10.0.0.7:8080\")."))
            .Select(ServiceInstance.OfUrl)];
        if (instances.Length == 0)
        {
            LogNoPort(serviceName);
        }

        _registered = HostShutdown.WaitAsync(Task.WhenAll(instances.Select(KeepRegisteredAsync)), _stop.Token);
        return Task.CompletedTask;
    }

    /// <summary>Takes the process off before the web server stops to answer.</summary>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _registered.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task KeepRegisteredAsync(ServiceInstance instance)
    {
        string key = $"{options.Prefix}{serviceName}/{instance.Address}";
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                EtcdRegistration registration = await _etcd.RegisterAsync(key, instance.Value, options.TimeToLive, _stop.Token).ConfigureAwait(false);
                await using (registration.ConfigureAwait(false))
                {
                    LogRegistered(key);
                    await Task.Delay(Timeout.Infinite, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }
            catch (EtcdException e)
            {
                LogFailed(key, e.Message);
                await Task.Delay(PauseAfterFailure, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Registered as {Key}")]
    private partial void LogRegistered(string key);

    [LoggerMessage(3, LogLevel.Warning, "The service \"{Service}\" is not registered: the web server has no port")]
    private partial void LogNoPort(string service);

    [LoggerMessage(2, LogLevel.Warning, "Registering as {Key} failed and will be retried: {Reason}")]
    private partial void LogFailed(string key, string reason);
}
