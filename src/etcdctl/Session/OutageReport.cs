using Netcd.Client;
using Netcd.CommandLine.Output;
using Netcd.Protocol.Errors;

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

    /// <summary>Records a failed attempt. Thread-safe.</summary>
    public void Note(FailedAttempt attempt) => _last = new Failure(attempt, context.Clock.GetTimestamp());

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
            while (CauseOfOutage(client) is not null)
            {
                await Task.Delay(Interval, context.Clock, ended);
            }

            Warn($"The cluster at {endpoints} is available again.");
        }
    }

    private string? CauseOfOutage(EtcdClient client)
    {
        Failure? last = _last is { } any && client.Options.Endpoints.Contains(any.Attempt.Endpoint) ? any : null;
        string? message = last?.Attempt.Status.Message;
        bool isLeaderless = message == EtcdError.NoLeader.Message()
            && context.Clock.GetElapsedTime(last!.Timestamp) < LeaderlessFor;
        return isLeaderless || client.ConnectionState == EtcdConnectionState.Disconnected
            ? ErrorText.CauseOf(message ?? "no response")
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
