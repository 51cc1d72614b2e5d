using System.Diagnostics;
using System.Runtime.InteropServices;
using Netcd.Client;
using Netcd.Rpc;
using Netcd.Stress.Rewriting;
using Netcd.Stress.Servers;
using Netcd.Stress.Workload;
using Activity = Netcd.Stress.Workload.Activity;

namespace Netcd.Stress.Checks;

/// <summary>
/// Runs rounds against one deployment. A round starts a few activities, and then sends nothing new until all of them
/// have ended, because a later request would hide a lost wake-up.
/// </summary>
internal sealed class Session : IDisposable
{
    private const int SurveyAttempts = 5;
    private const int InterruptedStatus = 130;

    private static readonly TimeSpan MaxStartDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan HangLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan GenerousLimit = TimeSpan.FromMinutes(3);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Deployment _deployment = new();
    private readonly PosixSignalRegistration[] _signals;
    private readonly List<Activity> _activities = [];
    private TimeSpan _lastDuration;

    public Session(ProgramMap map)
    {
        var handovers = new Handovers();
        (Coverage, Conflicts) = (new Coverage(map), new ConflictReport(map, handovers));
        foreach (string mistake in handovers.FindMistakes(map))
        {
            Fail(mistake);
        }

        _signals = [.. new[] { PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP }.Select(signal =>
            PosixSignalRegistration.Create(signal, _ =>
            {
                _deployment.Dispose();
                Environment.Exit(InterruptedStatus);
            }))];
    }

    public Coverage Coverage { get; }

    public ConflictReport Conflicts { get; }

    public IReadOnlyList<Activity> Activities => _activities;

    public TimeSpan Elapsed => _clock.Elapsed;

    public int Rounds { get; private set; }

    /// <summary>The number of wrong results, hangs, crashes and outdated handovers so far.</summary>
    public int Failures { get; private set; }

    public void Say(string text) => Console.WriteLine($"{Elapsed.TotalSeconds,5:F0} s  {text}");

    /// <summary>Starts the servers, and runs each activity alone to learn which sites it reaches.</summary>
    public async Task SurveyAsync()
    {
        foreach (Cluster cluster in (Cluster[])[_deployment.Single, _deployment.Trio])
        {
            Say($"Starting the cluster {cluster.Name}");
            using var limit = new CancellationTokenSource(GenerousLimit);
            await _deployment.SetUpAsync(cluster, limit.Token);
            foreach (Activity activity in Activity.All(_deployment, cluster))
            {
                await SurveyAsync(activity);
            }
        }
    }

    /// <summary>Runs one round, and reports its failures.</summary>
    /// <param name="activities">Activities of one cluster, of which at most one is disruptive.</param>
    /// <param name="expectsSpeed">Whether a timeout is a failure, unless a disruption explains it.</param>
    /// <returns>The error of a request that was refused, or null if there was none.</returns>
    public async Task<Exception?> RunRoundAsync(IReadOnlyList<Activity> activities, bool expectsSpeed)
    {
        bool isDisruptive = activities.Any(static activity => activity.IsDisruptive);
        expectsSpeed &= !isDisruptive;
        Rounds++;
        long start = Stopwatch.GetTimestamp();
        using var limit = new CancellationTokenSource(expectsSpeed ? HangLimit : GenerousLimit);

        // An activity must be able to meet any phase of another, however much the pauses have stretched that one.
        TimeSpan spread = _lastDuration < MaxStartDelay ? _lastDuration : MaxStartDelay;
        Exception?[] errors = await Task.WhenAll(activities.Select((activity, position) =>
            TryRunAsync(activity, position == 0 ? default : spread * Random.Shared.NextDouble(), limit.Token)));
        bool isWrong = false;
        foreach ((Activity activity, Exception? error) in activities.Zip(errors))
        {
            if (error is not null && Judge(error, expectsSpeed) is { } failure)
            {
                isWrong = true;
                Fail($"{activity.Name}: {failure}\n  The round: {string.Join(", ", activities.Select(it => it.Name))}");
            }
        }

        if (ReportCrashes() || isDisruptive || isWrong)
        {
            using var recovery = new CancellationTokenSource(GenerousLimit);
            await _deployment.Single.StartAsync(recovery.Token);
            await activities[0].Cluster.StartAsync(recovery.Token);
        }

        Coverage.Learn(activities, Stopwatch.GetElapsedTime(start));
        Conflicts.ReadNew(Say);
        return isWrong ? null : errors.FirstOrDefault(static error => error is not null);
    }

    public void Dispose()
    {
        _deployment.Dispose();
        Array.ForEach(_signals, static signal => signal.Dispose());
    }

    private async Task<Exception?> TryRunAsync(Activity activity, TimeSpan delay, CancellationToken limit)
    {
        try
        {
            await Task.Delay(delay, limit);
            long start = Stopwatch.GetTimestamp();

            // A call that ignores its cancellation must not stop the run. A disruption has to clean up first.
            Task running = activity.RunAsync(limit);
            await (activity.IsDisruptive ? running : running.WaitAsync(limit));
            _lastDuration = Stopwatch.GetElapsedTime(start);
            return null;
        }
        catch (Exception e)
        {
            return limit.IsCancellationRequested ? new WrongResultException("a request was never answered") : e;
        }
    }

    /// <summary>Describes a failure, or returns null for an error that the product may return.</summary>
    private static string? Judge(Exception error, bool expectsSpeed) => error switch
    {
        WrongResultException => error.Message,
        EtcdException { Code: RpcStatusCode.Internal } or RpcException { Code: RpcStatusCode.Internal } =>
            error.Message,
        EtcdException or RpcException or HttpRequestException or IOException or OperationCanceledException =>
            expectsSpeed && error.Message.Contains("timed out", StringComparison.Ordinal) ? error.Message : null,
        _ => error.ToString(),
    };

    private async Task SurveyAsync(Activity activity)
    {
        _activities.Add(activity);
        for (int attempt = 1; await RunRoundAsync([activity], expectsSpeed: false) is { } refusal; attempt++)
        {
            if (attempt == SurveyAttempts)
            {
                Fail($"{activity.Name} was refused {SurveyAttempts} times: {refusal.Message}");
                return;
            }

            await Task.Delay(TimeSpan.FromSeconds(attempt));
        }
    }

    private void Fail(string text)
    {
        Failures++;
        Say("FAILED " + text);
    }

    private bool ReportCrashes()
    {
        int before = Failures;
        foreach (Cluster cluster in (Cluster[])[_deployment.Single, _deployment.Trio])
        {
            foreach (ServerProcess server in cluster.Members.Concat(cluster.Others))
            {
                if (server.UnexpectedExit is { } status)
                {
                    string log = string.Join("\n  ", File.ReadLines(Path.Join(server.Home, "log")).TakeLast(10));
                    Fail($"{server.Name} exited with status {status}. Its log ends with:\n  {log}");
                    server.Start();
                }
            }
        }

        return Failures > before;
    }
}
