using Netcd.Core.Backend;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Stress.Scenarios;

/// <summary>
/// Forces commits and adds jobs while the backend loop is busy with others. A forced commit must not complete before
/// its writes are durable, and every job must run.
/// </summary>
internal static class BackendScenario
{
    public static void Run(Round round)
    {
        using var world = new StressWorld(hasOwnThreads: round.Random.Next(4) > 0);
        var options = new BackendOptions { Path = "/db" };
        using var backend = BackendStore.Open(world, options, new MetricRegistry(), NullLog.Instance, round.Fail);
        round.Repeat(() =>
        {
            Job[] jobs = [new(), new()];
            Round.Together(
                () => ForceCommitAfterAnother(round, backend),
                () => Array.ForEach(jobs, job => backend.AddJob(job)));
            round.Await("a job to run", () => jobs.All(static job => job.HasRun));
        });
    }

    private static void ForceCommitAfterAnother(Round round, BackendStore backend)
    {
        Write(backend);
        backend.RequestCommit();
        Write(backend);
        backend.ForceCommitAsync().Wait();
        round.Check(backend.DurableIndex == backend.ConsistentIndex, "a forced commit completed before its writes");
    }

    private static void Write(BackendStore backend)
    {
        using BackendEntry entry = backend.BeginEntry(backend.ConsistentIndex + 1, term: 1);
        backend.Put(BucketId.Lease, "key"u8, "value"u8);
        entry.Complete();
    }

    private sealed class Job : IBackendJob
    {
        private volatile bool _hasRun;

        public bool HasRun => _hasRun;

        public TimeSpan RunSlice(CommitVolume written)
        {
            _hasRun = true;
            return Timeout.InfiniteTimeSpan;
        }

        public void Abandon(Exception reason) => throw new InvalidOperationException("A job was abandoned.", reason);
    }
}
