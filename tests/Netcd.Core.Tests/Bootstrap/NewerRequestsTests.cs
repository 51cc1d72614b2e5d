using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Core.Runtime.Versions;
using Netcd.Core.State.Membership;
using Netcd.Core.Tests.WholeMember;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Membership;

namespace Netcd.Core.Tests.Bootstrap;

/// <summary>Cluster version, member attributes and downgrade state as members of 3.6 and 3.7 write them, anywhere around the consistent index.</summary>
public sealed class NewerRequestsTests
{
    public static TheoryData<int, int, bool> Positions
    {
        get
        {
            var data = new TheoryData<int, int, bool>();
            foreach (int before in (int[])[0, 1, 7])
            {
                foreach (int behind in (int[])[0, 1, 20])
                {
                    data.Add(before, behind, false);
                    data.Add(before, behind, true);
                }
            }

            return data;
        }
    }

    [Theory]
    [MemberData(nameof(Positions))]
    public void They_are_known_again_after_every_restart(int before, int behind, bool crashes)
    {
        // With late commits a crash leaves them above the consistent index, an orderly stop at or below it.
        var member = new SimMember(3, o => o with { BackendBatchInterval = TimeSpan.FromHours(1) });
        member.Start();
        Put(member, before);
        Propose(member, InternalRequestKind.ClusterMemberAttrSet, new ClusterMemberAttrSetRequest
        {
            MemberID = member.Member.MemberId,
            MemberAttributes = new Attributes { Name = "renamed", ClientUrls = { "http://elsewhere:2379" } },
        });
        Propose(member, InternalRequestKind.DowngradeInfoSet, new DowngradeInfoSetRequest { Enabled = true, Ver = "3.5.0" });
        Propose(member, InternalRequestKind.ClusterVersionSet, new ClusterVersionSetRequest { Ver = "3.4.0" });
        Put(member, behind);
        for (int restart = 0; restart < 2; restart++)
        {
            if (crashes)
            {
                member.Crash();
            }
            else
            {
                member.Stop();
            }

            member.Start(announces: false);
            member.Run(() => member.Member.Raft.View.IsLeader);
            MembershipView view = member.Member.Membership.View;
            State.Membership.Member known = Assert.Single(view.Members);
            Assert.Equal(("renamed", "http://elsewhere:2379"), (known.Name, Assert.Single(known.ClientUrls)));
            Assert.Equal("3.4.0", view.ClusterVersion?.ToString());
            Assert.Equal(new DowngradeInfo(true, "3.5.0"), view.Downgrade);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_log_of_a_newer_cluster_is_refused_before_anything_is_written(bool crashes)
    {
        var member = new SimMember(3);
        member.Start();
        Put(member, 5);
        member.Schedule.Add(TimeSpan.Zero, () => _ = member.Member.Proposer.ProposeAsync(InternalRequestKind.ClusterVersionSet, new ClusterVersionSetRequest { Ver = "3.6.0" }).AsTask());
        member.Schedule.Run(() => member.Member.Faulted.IsCompleted, TimeSpan.FromSeconds(60));
        Assert.IsType<IncompatibleClusterException>(await member.Member.Faulted);
        if (crashes)
        {
            member.Crash();
        }
        else
        {
            member.Stop();
        }

        DirectoryImage before = DirectoryImage.Of(member.Disk, "/data");
        IncompatibleClusterException refused = Assert.Throws<IncompatibleClusterException>(() => member.Start());
        Assert.Contains("etcdctl downgrade enable 3.5", refused.Message, StringComparison.Ordinal);
        Assert.Equal("", before.DifferenceTo(DirectoryImage.Of(member.Disk, "/data")));
    }

    private static void Put(SimMember member, int count) => Do(member, async () =>
    {
        for (int i = 0; i < count; i++)
        {
            Assert.Equal(EtcdError.None, await member.PutAsync($"k{i}", "v"));
        }
    });

    private static void Propose(SimMember member, InternalRequestKind kind, IMessage request) =>
        Do(member, async () => Assert.Equal(EtcdError.None, (await member.Member.Proposer.ProposeAsync(kind, request)).Error));

    private static void Do(SimMember member, Func<Task> work)
    {
        Task done = member.Begin(work);
        member.Run(() => done.IsCompleted);
    }
}
