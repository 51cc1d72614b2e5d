using Netcd.Core.Bootstrap;
using Netcd.Core.Tests.WholeMember;
using Netcd.Protocol.Errors;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Bootstrap;

/// <summary>
/// A single member whose files were lost, emptied or copied at different times: it refuses to start and leaves every byte, or everything that was
/// acknowledged can be read.
/// </summary>
public sealed class LostFilesTests
{
    private const int Early = 60;
    private const int Late = 150;

    [ExtendedTheory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Every_combination_is_refused_or_whole(bool keepsWholeLog, bool forceNewCluster)
    {
        (DirectoryImage before, DirectoryImage now) = Write(keepsWholeLog);
        int refused = 0;
        var wrong = new List<string>();
        foreach (FileLoss loss in FileLoss.All)
        {
            var member = new SimMember(5, o => Configure(o, keepsWholeLog) with { ForceNewCluster = forceNewCluster }, loss.ApplyTo(now, before).ToDisk());
            DirectoryImage left = DirectoryImage.Of(member.Disk, "/data");
            try
            {
                member.Start();
            }
            catch (Exception e) when (e is BootstrapException or IOException)
            {
                refused++;
                string difference = left.DifferenceTo(DirectoryImage.Of(member.Disk, "/data"));
                wrong.AddRange(difference.Length > 0 ? [$"{loss}: refused ({e.Message}), but changed {difference}"] : []);
                continue;
            }

            int expected = loss.IsNoticeable ? Late : Early;
            int missing = Enumerable.Range(0, expected).Count(i => member.Get($"k{i}") != $"{i}");
            wrong.AddRange(missing > 0 && !left.IsEmpty ? [$"{loss}: {missing} of {expected} keys are missing"] : []);
            Task done = member.Begin(async () => Assert.Equal(EtcdError.None, await member.PutAsync("new", "value")));
            member.Run(() => done.IsCompleted);
            wrong.AddRange(member.Get("new") != "value" ? [$"{loss}: a new write was acknowledged and is not there"] : []);
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.InRange(refused, 1, FileLoss.All.Count() - 1);
    }

    [Theory]
    [InlineData("older", "there")]
    [InlineData("missing", "there")]
    [InlineData("missing", "missing")]
    public void A_complete_log_restores_an_outdated_or_missing_database(string database, string snapshots)
    {
        (DirectoryImage before, DirectoryImage now) = Write(keepsWholeLog: true);
        var loss = new FileLoss("there", database, snapshots);
        Assert.Contains(loss, FileLoss.All);
        var member = new SimMember(5, static o => Configure(o, true), loss.ApplyTo(now, before).ToDisk());

        member.Start();
        member.Crash();
        member.Start();

        Assert.All(Enumerable.Range(0, Late), i => Assert.Equal($"{i}", member.Get($"k{i}")));
        Assert.Equal(Late + 1, member.Member.Store.CurrentRevision);
    }

    [Fact]
    public void A_log_that_tells_of_no_snapshot_is_refused_with_a_reason()
    {
        var member = new SimMember(6, o => o with { WalSegmentBytes = 4_000, SnapshotCount = 10_000 });
        member.Start();
        Put(member, 0, Late);
        member.Stop();
        const string Folder = "/data/member/wal";
        foreach (string segment in member.Disk.List(Folder).Where(static name => name.EndsWith(".wal", StringComparison.Ordinal)).Order(StringComparer.Ordinal).SkipLast(1))
        {
            member.Disk.Delete($"{Folder}/{segment}");
        }

        Exception refusal = Assert.ThrowsAny<Exception>(() => member.Start());

        Assert.True(refusal is BootstrapException or IOException, refusal.ToString());
    }

    private static (DirectoryImage Before, DirectoryImage Now) Write(bool keepsWholeLog)
    {
        var member = new SimMember(4, o => Configure(o, keepsWholeLog));
        member.Start();
        Put(member, 0, Early);
        member.Stop();
        DirectoryImage before = DirectoryImage.Of(member.Disk, "/data");
        member.Start();
        Put(member, Early, Late);
        member.Stop();
        return (before, DirectoryImage.Of(member.Disk, "/data"));
    }

    private static void Put(SimMember member, int from, int to)
    {
        Task done = member.Begin(async () =>
        {
            for (int i = from; i < to; i++)
            {
                Assert.Equal(EtcdError.None, await member.PutAsync($"k{i}", $"{i}"));
                await Task.Delay(TimeSpan.FromMilliseconds(100), member.Clock);
            }
        });
        member.Run(() => done.IsCompleted);
    }

    private static MemberOptions Configure(MemberOptions options, bool keepsWholeLog) => options with
    {
        SnapshotCount = 25,
        SnapshotCatchUpEntries = 5,
        WalSegmentBytes = 4000,
        MaxWals = keepsWholeLog ? 0 : 1,
        MaxSnapshots = keepsWholeLog ? 0 : 2,
        PurgeInterval = TimeSpan.FromSeconds(1),
    };
}
