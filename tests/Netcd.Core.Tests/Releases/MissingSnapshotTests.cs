using Netcd.Core.Host.Offline;
using Netcd.Core.Membership;
using Netcd.Core.Tests.Clusters;
using Netcd.Protocol.Errors;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Releases;

/// <summary>Members of 3.8 write no .snap files: from 3.6 on the database says everything.</summary>
public sealed class MissingSnapshotTests
{
    private const string Folder = "/data/member/snap/";
    private const int Keys = 300;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_goes_on_without_snapshot_files(bool crashes)
    {
        TestCluster cluster = NewCluster(71, EtcdRelease.Newest);
        string[] members = [.. cluster.Leader!.Member!.Membership.View.Members.Select(static m => m.ToString())];
        TestMember member = cluster.Members[0];
        Lose(member, crashes);
        Assert.Empty(Verify(member).Problems);
        member.Start();
        cluster.Run(() => member.IsAnnounced);
        cluster.Agree();
        Assert.Equal(members, member.Member!.Membership.View.Members.Select(static m => m.ToString()));
        Assert.Equal($"{Keys}", member.Local("k"));

        // It can lead, and bring a member that has nothing up to date.
        TestMember other = cluster.Members[1];
        other.Stop();
        Assert.Equal(EtcdError.None, cluster.Do(() => member.PutAsync("k", "after")));
        other.Start();
        cluster.Run(() => other.IsAnnounced);
        cluster.Agree();
    }

    [Fact]
    public void A_member_of_3_5_does_not_since_keys_of_the_v2_API_would_be_lost()
    {
        TestCluster cluster = NewCluster(72, EtcdRelease.V35);
        TestMember member = cluster.Members[0];
        Lose(member, crashes: false);
        Assert.NotEmpty(Verify(member).Problems);
        member.Start();
        cluster.Run(() => member.StartError is not null);
        Assert.IsType<WalException>(member.StartError);
    }

    private static TestCluster NewCluster(int seed, EtcdRelease release)
    {
        TestCluster cluster = new TestCluster(seed, 3, o => o with
        {
            Release = release,
            SnapshotCount = 40,
            SnapshotCatchUpEntries = 5,
            WalSegmentBytes = 4000,
            MaxWals = 1,
            PurgeInterval = TimeSpan.FromSeconds(1),
        }).Start();
        for (int i = 1; i <= Keys; i++)
        {
            Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync("k", $"{i}")));
        }

        cluster.RunFor(TimeSpan.FromSeconds(5));
        return cluster;
    }

    private static DirectoryReport Verify(TestMember member) =>
        DirectoryReport.Read(member.Disk.Clone(), "/data", "", NullLog.Instance);

    private static void Lose(TestMember member, bool crashes)
    {
        if (crashes)
        {
            member.Crash();
        }
        else
        {
            member.Stop();
        }

        string[] files = [.. member.Disk.List(Folder).Where(static name => name.EndsWith(".snap", StringComparison.Ordinal))];
        Assert.NotEmpty(files);
        Array.ForEach(files, name => member.Disk.Delete(Folder + name));
    }
}
