using Google.Protobuf;
using Netcd.Core.State.Mvcc;
using Netcd.Core.Tests.Releases;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using static Netcd.Core.Tests.Clusters.DatabaseEdits;

namespace Netcd.Core.Tests.Clusters;

/// <summary>In a sound cluster, the fingerprints always match the records, and no member is accused.</summary>
public sealed class AgreementPropertyTests
{
    private enum Step
    {
        Lease,
        Delete,
        Compact,
        Restart,
        Crash,
        Lag,
        Restore,
        Repair,
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void The_running_fingerprint_equals_the_recomputed_one(int seed)
    {
        var random = new Random(seed);
        TestCluster cluster = new TestCluster(seed, 3, static o => o with
        {
            ScrubInterval = TimeSpan.FromSeconds(3),
            SnapshotCount = 20,
            SnapshotCatchUpEntries = 3,
        }).Start();
        cluster.Network.SendsDigests = true;
        Step[] steps = [.. Enum.GetValues<Step>(), .. Enum.GetValues<Step>()];
        random.Shuffle(steps);
        foreach ((int number, Step step) in steps.Index())
        {
            Write(cluster, random, 5, lease: 0);
            Take(cluster, random, step, number + 1);
            cluster.RunWithRestarts(TimeSpan.FromSeconds(step == Step.Repair ? 20 : 6));
            cluster.Agree();
            foreach (TestMember member in cluster.Members)
            {
                var scan = new FingerprintScan(member.Member!.Store);
                scan.Step(long.MaxValue);
                Assert.Equal(scan.Result!.Value.Recomputed, member.Member.Store.AppliedFingerprint);
                Assert.True(member.Member.Agreement.IsConfirmed, $"not compared after {step}");
                Assert.False(member.Log.Has("different keys") || member.Log.Has("keys differ"), $"after {step}");
            }
        }

        Assert.Contains(cluster.Members, static member => member.Log.Has("applied snapshot"));
        Assert.Contains(cluster.Members, static member => member.Log.Has("replaced the damaged database"));
    }

    private static void Take(TestCluster cluster, Random random, Step step, int number)
    {
        TestMember leader = cluster.Leader!;
        TestMember follower = cluster.Members.Where(member => member != leader).ElementAt(random.Next(2));
        switch (step)
        {
            case Step.Lease:
                var grant = new LeaseGrantRequest { ID = number, TTL = random.Next(3, 12) };
                cluster.Do(async () => await leader.Member!.Leases.GrantAsync(grant));
                Write(cluster, random, 5, lease: number);
                break;
            case Step.Delete:
                var delete = new DeleteRangeRequest { Key = Key(random), RangeEnd = Key(random) };
                cluster.Do(async () => await leader.Member!.Kv.DeleteRangeAsync(delete.ToByteArray()));
                break;
            case Step.Compact:
                long revision = leader.Member!.Store.CurrentRevision - random.Next(3);
                cluster.ProposeUnchecked(InternalRequestKind.Compaction, new CompactionRequest { Revision = revision });
                break;
            case Step.Restart or Step.Crash:
                TestMember any = cluster.Members[random.Next(3)];
                (step == Step.Crash ? (Action)any.Crash : any.Stop)();
                any.Start();
                break;
            case Step.Lag:
                follower.Stop();
                Write(cluster, random, 60, lease: 0);
                cluster.RunFor(TimeSpan.FromSeconds(5));
                follower.Start();
                break;
            case Step.Restore:
                cluster.Restore(bump: (ulong)random.Next(2) * 1000);
                cluster.Settle();
                break;
            case Step.Repair:
                cluster.Do(() => leader.PutAsync($"d{number}", ValueOf($"d{number}")));
                cluster.RunFor(TimeSpan.FromSeconds(1));
                follower.Stop();
                Flip(follower, $"d{number}");
                follower.Start();
                break;
        }
    }

    private static ByteString Key(Random random) => ByteString.CopyFromUtf8($"k{random.Next(10, 40)}");

    private static void Write(TestCluster cluster, Random random, int count, long lease)
    {
        for (int i = 0; i < count; i++)
        {
            var put = new PutRequest { Key = Key(random), Value = Key(random), Lease = lease };
            Assert.Equal(
                EtcdError.None,
                cluster.Do(async () => (await cluster.Leader!.Member!.Kv.PutAsync(put.ToByteArray())).Error));
        }
    }
}
