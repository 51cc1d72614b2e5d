using Netcd.Core.Membership;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.V2;
using Netcd.Core.Tests.Clusters;
using Netcd.Protocol.Codec;
using Netcd.Raft;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Releases;

/// <summary>Members write about themselves so that each other release can read it: 3.4 stops at one form, 3.7 at the other.</summary>
public sealed class AnnouncementTests
{
    [Theory]
    [InlineData("3.5", 1)]
    [InlineData("3.5", 3)]
    [InlineData("3.7", 3)]
    public void Among_members_since_3_5_nothing_is_written_that_3_7_does_not_read(string release, int size)
    {
        TestCluster cluster = new TestCluster(81, size, o => o with { Release = EtcdRelease.Parse(release) }).Start();
        cluster.Run(() => cluster.Members.All(static m => m.Member!.Membership.View.ClusterVersion > EtcdVersion.MinCluster));
        Assert.All(cluster.Members, static m => Assert.Equal((0, true), Forms(m)));
        Assert.All(cluster.Members, static m => Assert.Empty(Snapshots(m)));
    }

    [Fact]
    public void Beside_a_member_of_3_4_the_old_form_is_written_and_when_that_has_gone_a_snapshot_covers_it()
    {
        var cluster = new TestCluster(82, 2);
        string other = cluster.Members[1].Url;
        cluster.Network.OtherReleases[cluster.Members[0].Url] = cluster.Network.OtherReleases[other] = new PeerVersions("3.4.23", "3.4.0");
        cluster.Start();
        cluster.Run(() => cluster.Members.All(static m => m.Member!.Membership.View.ClusterVersion is not null));
        Assert.All(cluster.Members, static m => Assert.Equal((3, false), Forms(m)));
        Assert.All(cluster.Members, static m => Assert.Empty(Snapshots(m)));

        cluster.Network.OtherReleases.Clear();
        cluster.Run(() => cluster.Members.All(static m => Snapshots(m).Any()));
        Assert.All(cluster.Members, static m => Assert.Equal("3.5.0", m.Member!.Membership.View.ClusterVersion.ToString()));
    }

    private static IEnumerable<string> Snapshots(TestMember member) =>
        member.Disk.List("/data/member/snap").Where(static name => name.EndsWith(".snap", StringComparison.Ordinal));

    /// <summary>How many announcements a log has in the old form, and whether there is any in the new one.</summary>
    private static (int Old, bool HasNew) Forms(TestMember member)
    {
        member.Stop();
        WalContent content = null!;
        WriteAheadLog.Open(member.Disk, "/data/member/wal", default, new WalOptions { Clock = member.Clock }, NullLog.Instance, out content).Dispose();
        int old = 0;
        bool hasNew = false;
        foreach (WalEntry entry in content.Entries.Where(static e => e.Type == (int)EntryType.Normal && !e.Data.IsEmpty))
        {
            if (InternalRequestView.TryParse(entry.Data.Span, out InternalRequestView request))
            {
                hasNew |= MembershipRequests.Includes(request.Kind);
            }
            else if (V2RequestCodec.TryDecode(entry.Data.Span, out V2Request? v2) && V2Path.IsBelow(v2.Path, V2Path.ClusterPrefix))
            {
                old++;
            }
        }

        member.Start();
        return (old, hasNew);
    }
}
