using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Client.Concurrency;
using Netcd.Extensions.Clients;
using Netcd.Rpc;

namespace Netcd.Extensions.Leaders;

/// <summary>Campaigns for as long as the host runs, and runs the service while this process is the leader.</summary>
internal sealed partial class LeaderElectedHost<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(
    IServiceProvider services, string name, LeaderElectionOptions options, ElectionStatus status,
    ILogger<TService> log) : BackgroundService
    where TService : class, IHostedService
{
    private static readonly TimeSpan PauseWithoutCluster = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromDays(1);

    /// <summary>A campaign that lasts this long has been admitted, and waits for another leader.</summary>
    private static readonly TimeSpan AdmissionTime = TimeSpan.FromSeconds(2);

    private readonly IEtcdClient _etcd = ClientRegistration.Find(services, options.ClientName);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, HostShutdown.TokenOf(services));
        stoppingToken = stop.Token;
        while (!stoppingToken.IsCancellationRequested)
        {
            TimeSpan pause;
            try
            {
                pause = await CampaignAsync(stoppingToken).ConfigureAwait(false)
                    ? TimeSpan.Zero
                    : options.PauseAfterFailure;
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (EtcdException e)
            {
                if (e.Code is RpcStatusCode.PermissionDenied or RpcStatusCode.Unauthenticated
                    or RpcStatusCode.InvalidArgument)
                {
                    status.Denial = $"This process cannot take part in the election \"{name}\", which needs the "
                        + $"permission to read and write the prefix \"{name}/\": {e.Message}";
                }

                LogNoElection(name, e.Message);
                pause = PauseWithoutCluster;
            }

            await Task.Delay(pause, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Campaigns and serves one term. The service always stops before the leadership is given up.</summary>
    /// <returns>False: the service failed.</returns>
    private async Task<bool> CampaignAsync(CancellationToken stopping)
    {
        IEtcdSession session = await _etcd.OpenSessionAsync(options.TimeToLive, stopping).ConfigureAwait(false);
        try
        {
            // A canceled campaign first tries to delete its key, which ending the session does too.
            Task<Leadership> campaign = session.CampaignAsync(name, options.Identity, stopping);
            await HostShutdown.ObserveAsync(campaign).WaitAsync(AdmissionTime, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!campaign.IsFaulted)
            {
                status.Denial = null;
            }

            Leadership leadership = await campaign.WaitAsync(stopping).ConfigureAwait(false);
            LogElected(name);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            TimeProvider clock = (_etcd as EtcdClient)?.Options.Clock ?? TimeProvider.System;
            Task danger = EndInTimeAsync(session, leadership, clock, end);
            try
            {
                // The service's scope resigns when it is disposed. At shutdown, ending the session does that instead.
                var scoped = new Leadership(
                    leadership.Key, leadership.Revision, leadership.Lost, leadership.ProclaimAsync,
                    () => stopping.IsCancellationRequested ? default : leadership.DisposeAsync());
                await ServeAsync(scoped, session, clock, end.Token).ConfigureAwait(false);
                return true;
            }
            catch (Exception e)
            {
                LogFailed(e, name, options.PauseAfterFailure);
                return false;
            }
            finally
            {
                await end.CancelAsync().ConfigureAwait(false);
                await danger.ConfigureAwait(false);
                LogResigned(name);
            }
        }
        finally
        {
            await HostShutdown.WaitAsync(session.DisposeAsync().AsTask(), stopping).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Ends the term when the leadership is lost, or when the cluster has been silent for so long that the service
    /// needs the rest of the time to stop.
    /// </summary>
    private async Task EndInTimeAsync(
        IEtcdSession session, Leadership leadership, TimeProvider clock, CancellationTokenSource end)
    {
        TimeSpan reserve = options.TimeToLive / 3;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(session.Lost, leadership.Lost, end.Token);
        while (!over.IsCancellationRequested && session.TimeLeft - reserve is { Ticks: > 0 } rest)
        {
            TimeSpan pause = rest < LongestPause ? rest : LongestPause;
            await Task.Delay(pause, clock, over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!end.IsCancellationRequested)
        {
            if (leadership.Lost.IsCancellationRequested && !session.Lost.IsCancellationRequested)
            {
                LogKeyDeleted(name);
            }
            else
            {
                LogInDanger(name);
            }

            await end.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task ServeAsync(
        Leadership leadership, IEtcdSession session, TimeProvider clock, CancellationToken end)
    {
        // A lease can vanish without notice, as in a restore. The service is late only if it has had time to stop.
        using var grace = new CancellationTokenSource(Timeout.InfiniteTimeSpan, clock);
        TimeSpan time = options.TimeToLive < LongestPause ? options.TimeToLive / 6 : LongestPause / 6;
        using CancellationTokenRegistration told = end.Register(() => grace.CancelAfter(time));
        AsyncServiceScope scope = services.CreateAsyncScope();
        await using ConfiguredAsyncDisposable _ = scope.ConfigureAwait(false);
        scope.ServiceProvider.GetRequiredService<LeadershipScope>().Leadership = leadership;
        TService service = ActivatorUtilities.CreateInstance<TService>(scope.ServiceProvider);
        try
        {
            try
            {
                await service.StartAsync(end).ConfigureAwait(false);
                await FailureAsync(service, end).ConfigureAwait(false);
            }
            finally
            {
                await StopAsync(service, session, grace.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // It was told to end.
        }
        finally
        {
            await DisposeAsync(service).ConfigureAwait(false);
        }
    }

    /// <summary>Waits for the end of the term, or for the failure of the service.</summary>
    private static async Task FailureAsync(TService service, CancellationToken end)
    {
        if (service is BackgroundService { ExecuteTask: { } work })
        {
            await work.WaitAsync(end).ConfigureAwait(false);
        }

        await Task.Delay(Timeout.Infinite, end).ConfigureAwait(false);
    }

    /// <summary>Waits until the service has ended, though others may be elected meanwhile: two instances in one process would be worse still.</summary>
    private async Task StopAsync(TService service, IEtcdSession session, CancellationToken grace)
    {
        int conditions = 2;
        using CancellationTokenRegistration lost = session.Lost.Register(LogIfLate);
        using CancellationTokenRegistration overdue = grace.Register(LogIfLate);
        await service.StopAsync(session.Lost).ConfigureAwait(false);
        if (service is BackgroundService { ExecuteTask: { } work })
        {
            await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        void LogIfLate()
        {
            if (Interlocked.Decrement(ref conditions) == 0)
            {
                LogLate(name);
            }
        }
    }

    private static async ValueTask DisposeAsync(TService service)
    {
        if (service is IAsyncDisposable later)
        {
            await later.DisposeAsync().ConfigureAwait(false);
        }
        else
        {
            (service as IDisposable)?.Dispose();
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Elected leader of \"{Election}\". Starting the service.")]
    private partial void LogElected(string election);

    [LoggerMessage(2, LogLevel.Information, "The service has stopped. Resigning as leader of \"{Election}\".")]
    private partial void LogResigned(string election);

    [LoggerMessage(3, LogLevel.Warning,
        "The cluster does not confirm the leadership of \"{Election}\". Stopping the service before it expires.")]
    private partial void LogInDanger(string election);

    [LoggerMessage(4, LogLevel.Error, "The service of \"{Election}\" failed. Campaigning again in {Pause}.")]
    private partial void LogFailed(Exception e, string election, TimeSpan pause);

    [LoggerMessage(5, LogLevel.Warning, "The campaign for \"{Election}\" failed and will be retried: {Reason}")]
    private partial void LogNoElection(string election, string reason);

    [LoggerMessage(6, LogLevel.Critical,
        "The service did not stop in time. Another process may already be the leader of \"{Election}\".")]
    private partial void LogLate(string election);

    [LoggerMessage(7, LogLevel.Warning, "The leader's key for \"{Election}\" is gone. Stopping the service.")]
    private partial void LogKeyDeleted(string election);
}
