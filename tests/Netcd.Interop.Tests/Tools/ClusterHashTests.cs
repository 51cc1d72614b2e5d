using Netcd.Interop.Tests.Cluster;
using Netcd.Interop.Tests.Cluster.Load;
using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Tools;

public sealed class ClusterHashTests
{
    [ExtendedFact]
    public async Task Equal_data_gives_equal_hashes_under_writes_and_beside_a_learner()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = Subject.Kinds("3.5 3.5 subject"),
            EmulatedVersion = "3.5",
            Arguments = static _ => ["--strict-reconfig-check=false", "--bcrypt-cost=4"],
        });
        await cluster.RunAsync(async () =>
        {
            await using (ClusterLoad load = ClusterLoad.Start(cluster))
            {
                for (int run = 0; run < 10; run++)
                {
                    AssertEqualHashes("--cluster");
                }
            }

            await cluster.AddAsync(Subject.Kind, isLearner: true);
            string all = "--endpoints=" + string.Join(',', cluster.Members.Select(static m => m.Process.Endpoint));
            Assert.Contains("skipping", AssertEqualHashes("--cluster"));
            Assert.Contains("learner", AssertEqualHashes(all));

            Run("user", "add", "root:pw");
            Run("auth", "enable");
            Assert.Contains("learner", AssertEqualHashes("--cluster", "--user=root:pw"));
            Assert.Contains("learner", AssertEqualHashes(all, "--user=root:pw"));
        });

        string AssertEqualHashes(params string[] flags)
        {
            CommandResult result = Run(["endpoint", "hashkv", .. flags]);
            string[] hashes = [.. result.StdoutText.Trim().Split('\n').Select(static line => line.Split(", ")[1])];
            Assert.Equal([hashes[0], hashes[0], hashes[0]], hashes);
            return result.StderrText;
        }

        CommandResult Run(params string[] words)
        {
            string endpoint = cluster.Members[2].Process.Endpoint;
            CommandResult result = OwnCtl.RunHere([.. words, "--command-timeout=20s"], null, endpoint, "3");
            Assert.True(result.ExitCode == 0, result.StderrText);
            return result;
        }
    }
}
