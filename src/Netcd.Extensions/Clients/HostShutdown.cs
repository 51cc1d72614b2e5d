using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Netcd.Extensions.Clients;

/// <summary>Keeps an unreachable cluster from delaying the shutdown of a host. Its leases expire anyway.</summary>
internal static class HostShutdown
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Returns a token that is canceled when the shutdown begins. The host stops its services one after the other, so
    /// their waits would add up if each began at its own turn.
    /// </summary>
    public static CancellationToken TokenOf(IServiceProvider services) =>
        services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;

    /// <summary>Waits for calls to the cluster, but only briefly once the host is stopping.</summary>
    public static async Task WaitAsync(Task calls, CancellationToken stopping)
    {
        await calls.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await calls.WaitAsync(Grace, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (calls.IsCompleted ? calls : Task.CompletedTask).ConfigureAwait(false);
        _ = ObserveAsync(calls);
    }

    /// <summary>Lets calls that are no longer awaited fail quietly when the client is disposed.</summary>
    public static async Task ObserveAsync(Task calls) =>
        await calls.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
