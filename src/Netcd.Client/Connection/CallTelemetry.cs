using System.Diagnostics;
using System.Diagnostics.Metrics;
using Netcd.Rpc;

namespace Netcd.Client.Connection;

/// <summary>
/// What OpenTelemetry and others can see of the client, under the name <c>Netcd.Client</c>: a span and a duration for each call that is no stream,
/// with the names that gRPC clients use. Costs nothing while nobody listens.
/// </summary>
internal static class CallTelemetry
{
    private const string Name = "Netcd.Client";

    private static readonly ActivitySource Spans = new(Name);

    /// <summary>The meter of all the client's instruments.</summary>
    public static readonly Meter Meter = new(Name);

    private static readonly Histogram<double> Durations = Meter.CreateHistogram(
        "rpc.client.call.duration", "s", "Duration of calls, repetitions included",
        advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] });

    /// <summary>Whether anybody listens.</summary>
    public static bool IsOn => Spans.HasListeners() || Durations.Enabled;

    /// <summary>Makes a call, and reports it to the listeners and its failure to the application.</summary>
    public static Task<T> ObserveAsync<T>(string path, Func<Task<T>> call, Action<string, RpcStatus>? onFailure)
    {
        Task<T> running = IsOn ? WatchAsync(path, call) : call();
        return onFailure is null ? running : ReportAsync();

        async Task<T> ReportAsync()
        {
            try
            {
                return await running.ConfigureAwait(false);
            }
            catch (RpcException e)
            {
                onFailure(path, e.Status);
                throw;
            }
        }
    }

    /// <summary>Makes a call so that listeners see it.</summary>
    /// <param name="path">Its wire path.</param>
    /// <param name="call">Makes it.</param>
    public static async Task<T> WatchAsync<T>(string path, Func<Task<T>> call)
    {
        long started = Stopwatch.GetTimestamp();
        string[] parts = path.Split('/', 3);
        using Activity? span = Spans.StartActivity(path[1..], ActivityKind.Client);
        RpcStatusCode code = RpcStatusCode.OK;
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            code = e is RpcException failure ? failure.Code : e is OperationCanceledException ? RpcStatusCode.Canceled : RpcStatusCode.Unknown;
            span?.SetStatus(ActivityStatusCode.Error, e.Message);
            throw;
        }
        finally
        {
            var tags = new TagList
            {
                { "rpc.system", "grpc" }, { "rpc.service", parts[1] }, { "rpc.method", parts[2] }, { "rpc.grpc.status_code", (int)code },
            };
            Durations.Record(Stopwatch.GetElapsedTime(started).TotalSeconds, tags);
            foreach ((string name, object? value) in tags)
            {
                span?.SetTag(name, value);
            }
        }
    }

    /// <summary>Adds what connects the server's spans with the caller's.</summary>
    public static void Inject(List<KeyValuePair<string, string>> metadata)
    {
        if (Activity.Current is { } current)
        {
            DistributedContextPropagator.Current.Inject(
                current, metadata, static (carrier, name, value) => ((List<KeyValuePair<string, string>>)carrier!).Add(new(name.ToLowerInvariant(), value)));
        }
    }
}
