using Netcd.Core.Host;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Stories;

/// <summary>
/// Makes the mistake that one start guard is meant for. No member may then serve without the acknowledged writes, and
/// that guard must be the one that objects. Consecutive seeds go through the table of guards.
/// </summary>
internal static class Slips
{
    /// <summary>These guards make a member ignore a peer or refuse keys, so only their effect can be seen.</summary>
    private static readonly string[] Silent = ["other-bootstrap", "first-fingerprint"];

    /// <summary>The guards that have a slip.</summary>
    /// <remarks>The profile <c>sites</c> tries the fence of a takeover, and PartialRestoreTests the origins.</remarks>
    public static readonly string[] Guards =
        [.. StartGuards.All.Select(static guard => guard.Name).Except(["takeover-fence", "other-origin"])];

    public static void Run(SimCluster cluster, int seed)
    {
        string guard = Guards[(int)((uint)seed % Guards.Length)];
        cluster.Trace.Line("slip", guard);
        var story = new StoryCluster(cluster);
        SimMachine victim = new FileSlips(story).Make(guard) ?? new ClusterSlips(story).Make(guard);
        victim.Start();
        int seconds = Silent.Contains(guard) ? 10 : 60;
        bool hasObjected = story.Wait(() => cluster.Objections.Contains((victim, guard)), seconds);
        story.Pass(1);
        story.CheckWrites();
        if (Silent.Contains(guard))
        {
            cluster.Machines.Where(machine => machine != victim).ToList().ForEach(story.Write);
        }

        if (!hasObjected && !Silent.Contains(guard))
        {
            string[] others = [.. cluster.Objections.Select(static each => each.Guard).Distinct()];
            cluster.Violations.Add(
                "guard objects", $"{guard} did not stop {victim.Describe()}; objections: {string.Join(", ", others)}");
        }
    }
}
