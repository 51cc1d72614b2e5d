using Netcd.Core.Bootstrap;

namespace Netcd.Core.Tests.Clusters;

internal static class RestartingHost
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    /// <summary>Lets time pass, and restarts the members that ask for it, as their host would.</summary>
    public static void RunWithRestarts(this TestCluster cluster, TimeSpan time)
    {
        for (; time > TimeSpan.Zero; time -= Step)
        {
            foreach (TestMember member in cluster.Members.Where(static m => m.StartError is MemberRestartException
                || (m.IsRunning && m.Member!.Faulted is { IsCompleted: true, Result: MemberRestartException })))
            {
                member.Kill();
                member.Start();
            }

            cluster.Schedule.TryRun(static () => false, Step);
        }
    }
}
