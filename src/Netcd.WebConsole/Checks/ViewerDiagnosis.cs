using Netcd.Client;
using Netcd.Diagnosis.Checks;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;

namespace Netcd.WebConsole.Checks;

/// <summary>
/// Repeats the <see cref="ClusterChecks"/> for all pages of one viewer, as often as its cost allows. It runs in the
/// background, because the overview must not wait for a scan of a large database. Thread-safe.
/// </summary>
internal sealed class ViewerDiagnosis(EtcdClient client)
{
    private const string Subject = "Keys, clients and quota rules";
    private const int PauseFactor = 10;

    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private readonly ClusterChecks _diagnosis = new(client);
    private readonly TimeProvider _clock = client.Options.Clock;
    private readonly Lock _lock = new();
    private Task<Result>? _running;
    private Result? _latest;

    /// <summary>Returns the findings for a viewer who may see the members but no keys.</summary>
    public static Findings Skipped(string reason) => new([ClusterChecks.NotChecked(Subject, reason)]);

    /// <summary>Returns the newest findings.</summary>
    public async Task<Findings> ReadAsync(ClusterSample sample, KeyAccess access, CancellationToken cancellation)
    {
        if (!ClusterChecks.CanRun(sample))
        {
            return Findings.None;
        }

        Task<Result> running;
        Result? usable;
        lock (_lock)
        {
            // Findings name keys and clients, so they must not outlive the permissions that they were made with.
            usable = _latest is { } last && last.Access.IsRoot == access.IsRoot
                && last.Access.Grants.SequenceEqual(access.Grants) && _clock.GetElapsedTime(last.Ended) < MaxAge
                ? last
                : null;
            if (_running is not { IsCompleted: false })
            {
                if (usable is not null && _clock.GetElapsedTime(usable.Ended) < usable.Pause)
                {
                    return usable.Findings;
                }

                _running = Task.Run(() => RunAsync(usable?.Sample ?? sample, sample, access), CancellationToken.None);
            }

            running = _running;
        }

        try
        {
            return (await running.WaitAsync(MaxWait, _clock, cancellation)).Findings;
        }
        catch (TimeoutException)
        {
            return usable?.Findings ?? Skipped("The checks are still running.");
        }
    }

    private async Task<Result> RunAsync(ClusterSample before, ClusterSample now, KeyAccess access)
    {
        long begun = _clock.GetTimestamp();
        Findings findings;
        try
        {
            findings = await _diagnosis.RunAsync(before, now, access);
        }
        catch (ObjectDisposedException)
        {
            findings = Skipped("Your session has ended.");
        }

        long ticks = Math.Clamp(PauseFactor * _clock.GetElapsedTime(begun).Ticks, MinPause.Ticks, MaxPause.Ticks);
        lock (_lock)
        {
            return _latest = new Result(findings, now, access, _clock.GetTimestamp(), TimeSpan.FromTicks(ticks));
        }
    }

    private sealed record Result(Findings Findings, ClusterSample Sample, KeyAccess Access, long Ended, TimeSpan Pause);
}
