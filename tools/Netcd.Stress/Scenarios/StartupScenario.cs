namespace Netcd.Stress.Scenarios;

/// <summary>Starts, stops and restarts a member, whose timers and loops run while its other parts are built.</summary>
internal static class StartupScenario
{
    public static void Run(Round round) => round.Repeat(() =>
    {
        using var world = new StressWorld(hasOwnThreads: round.Random.Next(4) > 0);
        using (var member = new StressMember(round, world))
        {
            member.Put("key");
        }

        using var restarted = new StressMember(round, world);
        round.Check(restarted.RevisionOf("key") > 0, "a restart has lost an acknowledged write");
    });
}
