using Netcd.Stress.Rewriting;
using Netcd.Stress.Workload;

namespace Netcd.Stress.Checks;

/// <summary>Applies the lockset rule to the workload without pauses. It tolerates a slow machine.</summary>
internal static class LocksetCheck
{
    // A conflict on a path that few runs take would fail unrelated changes. It is a warning here, and fails a sweep.
    private const int OccasionsToFail = 3;
    private const int ActivitiesOfRound = 8;

    /// <summary>Returns the exit status.</summary>
    public static async Task<int> RunAsync(ProgramMap map, TimeSpan time)
    {
        using var session = new Session(map);
        await session.SurveyAsync();
        session.Say("Running the activities together");
        Activity[][] clusters =
        [
            .. session.Activities.Where(static activity => !activity.IsDisruptive)
                .GroupBy(static activity => activity.Cluster, static (_, activities) => activities.ToArray()),
        ];

        // On a slow machine, the survey may have taken all the time.
        TimeSpan end = TimeSpan.FromTicks(Math.Max(time.Ticks, session.Elapsed.Ticks + (time.Ticks / 3)));
        while (session.Elapsed < end)
        {
            Activity[] activities = clusters[session.Rounds % clusters.Length];
            await session.RunRoundAsync(Random.Shared.GetItems(activities, ActivitiesOfRound), expectsSpeed: false);
        }

        string reached = session.Coverage.PrintUnreachedTypes();
        int failures = session.Failures + session.Conflicts.Print(OccasionsToFail);
        Console.WriteLine($"threads: lockset rule in {session.Rounds} rounds, {reached}, {failures} failures");
        return failures == 0 ? 0 : 1;
    }
}
