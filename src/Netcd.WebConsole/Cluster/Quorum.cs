using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using static Netcd.Client.CallReport;

namespace Netcd.WebConsole.Cluster;

/// <summary>Runs calls that need a quorum without waiting for their timeout when the member has no leader.</summary>
internal static class Quorum
{
    /// <summary>Short enough that abandoned calls do not fill the list of slow requests during an outage.</summary>
    private static readonly TimeSpan FirstCheck = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(300);

    /// <summary>Returns the result of a read-only call, or null if the cluster is unable to respond to it.</summary>
    /// <exception cref="RpcException">The call was rejected, or the only member has different keys.</exception>
    public static async Task<T?> TryAsync<T>(
        EtcdClient client, Func<CancellationToken, Task<T>> call, CancellationToken cancellation)
        where T : class
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<T> running = call(ended.Token);
        Task<string?> leaderless = WaitForNoLeaderAsync(client, ended.Token);
        try
        {
            if (await Task.WhenAny(running, leaderless) == running || !leaderless.IsCompletedSuccessfully)
            {
                return await running;
            }

            return await leaderless is { } refusal ? throw new RpcException(RpcStatusCode.Unavailable, refusal) : null;
        }
        catch (RpcException e)
            when (e.Code is RpcStatusCode.Unavailable or RpcStatusCode.DeadlineExceeded && !IsDivergence(e.Message))
        {
            return null;
        }
        finally
        {
            await ended.CancelAsync();
            await Task.WhenAll(running, leaderless).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <returns>Null once the member has no leader, or the refusal of an only member that has different keys.</returns>
    private static async Task<string?> WaitForNoLeaderAsync(EtcdClient client, CancellationToken cancellation)
    {
        for (TimeSpan pause = FirstCheck; ; pause = CheckInterval)
        {
            await Task.Delay(pause, client.Options.Clock, cancellation);
            StatusResponse status = await client.Maintenance.StatusAsync(cancellation);
            string? refusal = client.Options.Endpoints.Count > 1 ? null : status.Errors.FirstOrDefault(IsDivergence);
            if (refusal is not null || status.Leader == 0)
            {
                return refusal;
            }
        }
    }
}
