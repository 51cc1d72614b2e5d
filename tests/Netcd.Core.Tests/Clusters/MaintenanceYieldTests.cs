using Netcd.Core.State.Backend;

namespace Netcd.Core.Tests.Clusters;

/// <summary>How long maintenance takes with and without waiting requests. All times are simulated.</summary>
public sealed class MaintenanceYieldTests
{
    private const int Slices = 500;

    [Theory]
    [InlineData(true, 0, false)]
    [InlineData(true, 20, true)]
    [InlineData(false, 20, false)]
    public void A_job_slows_down_only_while_writes_queue_and_still_finishes(bool isFair, int writers, bool pauses)
    {
        TestCluster cluster = new TestCluster(1, 3, o => o with { FairScheduling = isFair }).Start();
        TestMember leader = cluster.Leader!;
        TestMember follower = cluster.Members.First(member => member != leader);
        follower.SlowLoop = ("wal", TimeSpan.FromMilliseconds(30));
        var job = new EmptyJob();

        TimeSpan took = cluster.Do(async () =>
        {
            long started = cluster.Clock.GetTimestamp();
            follower.Member!.Backend.AddJob(job);
            while (job.Left > 0)
            {
                await Task.WhenAll(Enumerable.Range(0, writers).Select(i => leader.PutAsync($"k{i}", "v")));
                await Task.Delay(TimeSpan.FromMilliseconds(10), cluster.Clock);
            }

            return cluster.Clock.GetElapsedTime(started);
        });

        // Simulated slices take no time, so each pause has the minimum length of a millisecond.
        Assert.True(pauses == took.TotalMilliseconds > Slices / 2, $"the job took {took}");
    }

    [Fact]
    public void A_scrub_takes_longer_while_requests_wait() =>
        Assert.True(TimeOfScrub(isBusy: true) > TimeOfScrub(isBusy: false));

    private static TimeSpan TimeOfScrub(bool isBusy)
    {
        var cluster = new TestCluster(1, 1, static o => o with { ScrubInterval = TimeSpan.FromSeconds(5) });
        TestMember member = cluster.Start().Members[0];
        for (int i = 0; i < 4; i++)
        {
            cluster.Do(() => member.PutAsync($"k{i}", new string('v', 1_000_000)));
        }

        long started = cluster.Clock.GetTimestamp();
        cluster.Run(() =>
        {
            member.Member!.Scheduler.Maintenance.OnWaited(TimeSpan.FromSeconds(isBusy ? 1 : 0));
            return member.Log.Has("scrubbed the data directory");
        });
        return cluster.Clock.GetElapsedTime(started);
    }

    private sealed class EmptyJob : IBackendJob
    {
        public int Left { get; private set; } = Slices;

        public TimeSpan RunSlice(CommitVolume written) => --Left > 0 ? TimeSpan.Zero : Timeout.InfiniteTimeSpan;

        public void Abandon(Exception reason) => throw reason;
    }
}
