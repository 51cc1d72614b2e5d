using System.Diagnostics.CodeAnalysis;
using Netcd.Stress.Servers;

namespace Netcd.Stress.Workload;

/// <summary>A short, ordinary use of one feature. It may run together with others, also of its kind.</summary>
internal sealed class Activity(Cluster cluster, Func<CancellationToken, Task> run)
{
    private static int _names;

    public Cluster Cluster => cluster;

    public Func<CancellationToken, Task> RunAsync => run;

    public string Name { get; } = $"{run.Method.Name.Replace("Async", "", StringComparison.Ordinal)} on {cluster.Name}";

    /// <summary>Whether it stops members or changes the leader, so that others may fail. Only one may run.</summary>
    public bool IsDisruptive { get; init; }

    /// <summary>Returns a name that no activity of the same round has. Names recur, so the data stays small.</summary>
    public static string NewName(string prefix) => prefix + (Interlocked.Increment(ref _names) % 200).ToString("D3");

    /// <summary>Fails the activity unless an invariant holds.</summary>
    public static void Check([DoesNotReturnIf(false)] bool holds, string violation)
    {
        if (!holds)
        {
            throw new WrongResultException(violation);
        }
    }

    /// <summary>Lists all activities for one cluster of a deployment.</summary>
    public static IEnumerable<Activity> All(Deployment deployment, Cluster cluster)
    {
        IEnumerable<Func<CancellationToken, Task>> ordinary =
        [
            .. new KeyActivities(cluster).All,
            .. new LeaseActivities(cluster).All,
            .. new OperatorActivities(cluster).All,
            .. cluster == deployment.Single ? new HttpActivities(deployment).All : [],
        ];
        return ordinary.Select(run => new Activity(cluster, run))
            .Concat(new Disruptions(cluster).All.Select(run => new Activity(cluster, run) { IsDisruptive = true }));
    }
}

/// <summary>The product has violated a guarantee.</summary>
internal sealed class WrongResultException(string message) : Exception(message);
