using Netcd.Client;
using Netcd.CommandLine.Output;
using Netcd.Protocol.Errors;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Session;

/// <summary>
/// Reports on standard error when a command that retries indefinitely loses its cluster, and when it has it back.
/// Without that, an outage looks like a cluster in which nothing changes.
/// </summary>
internal sealed class OutageReport(CtlContext context)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    // A failover that takes less than this is not worth a message.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // A stream is reopened about once a second, so a member that stays without a leader says so again in this time.
    private static readonly TimeSpan LeaderlessFor = TimeSpan.FromSeconds(2);

    private volatile Failure? _last;
    private volatile Failure? _leaderless;

    /// <summary>Records a failed attempt. Thread-safe.</summary>
    public void Note(FailedAttempt attempt)
    {
        var failure = new Failure(attempt, context.Clock.GetTimestamp());
        _last = failure;
        _leaderless = attempt.Status.Message == EtcdError.NoLeader.Message() ? failure : _leaderless;
    }

    /// <summary>Waits for the work, and meanwhile reports outages of the clients that it uses.</summary>
    public async Task DuringAsync(Task work, params EtcdClient[] clients)
    {
        using var ended = new CancellationTokenSource();
        Task[] reports = [.. clients.Select(client => ReportAsync(client, ended.Token))];
        Task first = await Task.WhenAny([work, .. reports]);
        await ended.CancelAsync();
        await Task.WhenAll(reports).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }

    private async Task ReportAsync(EtcdClient client, CancellationToken ended)
    {
        string endpoints = string.Join(',', client.Options.Endpoints);
        while (true)
        {
            for (long since = context.Clock.GetTimestamp(); context.Clock.GetElapsedTime(since) < Grace;)
            {
                await Task.Delay(Interval, context.Clock, ended);
                since = CauseOfOutage(client) is null ? context.Clock.GetTimestamp() : since;
            }

            string cause = CauseOfOutage(client) ?? "no response";
            Warn($"Warning: the cluster at {endpoints} is unavailable ({cause}); retrying.");
            while (CauseOfOutage(client) is not null || !await HasQuorumAsync(client, ended))
            {
                await Task.Delay(Interval, context.Clock, ended);
            }

            Warn($"The cluster at {endpoints} is available again.");
        }
    }

    /// <summary>A member without a quorum still accepts connections, so only a linearizable read can tell.</summary>
    private static async Task<bool> HasQuorumAsync(EtcdClient client, CancellationToken ended)
    {
        // A client of its own keeps the failures of this read out of the log.
        await using var quiet = new EtcdClient(client.Options with { OnRetry = null, OnFailure = null });
        try
        {
            await quiet.Kv.GetAsync("health", cancellation: ended);
            return true;
        }
        catch (RpcException e)
        {
            // A member checks permissions only after the quorum has confirmed the read.
            return e.Code == RpcStatusCode.PermissionDenied || e.Message == EtcdError.UserEmpty.Message();
        }
    }

    private string? CauseOfOutage(EtcdClient client)
    {
        Failure? last = _last is { } any && client.Options.Endpoints.Contains(any.Attempt.Endpoint) ? any : null;
        return _leaderless is { } refusal && client.Options.Endpoints.Contains(refusal.Attempt.Endpoint)
            && context.Clock.GetElapsedTime(refusal.Timestamp) < LeaderlessFor
            ? ErrorText.CauseOf(refusal.Attempt.Status.Message)
            : client.ConnectionState == EtcdConnectionState.Disconnected
            ? ErrorText.CauseOf(last?.Attempt.Status.Message ?? "no response")
            : null;
    }

    private void Warn(string line)
    {
        try
        {
            context.Warn(TerminalText.Printable(line));
        }
        catch (OutputException)
        {
            // The command's own work does not need standard error, so it continues.
        }
    }

    private sealed record Failure(FailedAttempt Attempt, long Timestamp);
}
