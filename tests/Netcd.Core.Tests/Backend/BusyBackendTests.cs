using Netcd.Core.MvccTests;
using Netcd.Core.State.Mvcc;

namespace Netcd.Core.BackendTests;

/// <summary>Long work while every turn of the backend loop has a commit to make.</summary>
public class BusyBackendTests
{
    private const int PutsPerCommit = 100;

    [Fact]
    public void A_compaction_removes_records_faster_than_they_come()
    {
        using var fixture = new StoreFixture(options: new MvccOptions { CompactionBatchLimit = 10 }, batchLimit: PutsPerCommit);
        Write(fixture, commits: 20);
        fixture.Compact(fixture.Revision);
        Write(fixture, commits: 10);
        Assert.True(fixture.Log.Has("finished scheduled compaction"));
    }

    [Fact]
    public void A_defragmentation_lets_commits_through_and_overtakes_them()
    {
        using var fixture = new StoreFixture(batchLimit: PutsPerCommit, sliceBytes: 100);
        Write(fixture, commits: 20);
        fixture.Compact(fixture.Revision / 2);
        Write(fixture, commits: 2);
        Task first = fixture.Backend.DefragmentAsync();
        Write(fixture, commits: 5);
        Assert.False(first.IsCompleted);
        Assert.Equal(fixture.AppliedIndex, fixture.Backend.DurableIndex);

        Task second = fixture.Backend.DefragmentAsync();
        Write(fixture, commits: 30);
        Assert.True(first.IsCompletedSuccessfully && second.IsCompletedSuccessfully);
        long last = fixture.Revision;
        fixture.Kill(1);
        var revisions = new List<long>();
        fixture.Backend.Snapshot.ScanRevisions(default, last, (revision, _, _) =>
        {
            revisions.Add(revision.Main);
            return true;
        });
        Assert.Equal(Enumerable.Sequence(fixture.Store.CompactedRevision, last, 1), revisions);
        Assert.Empty(fixture.Backend.Check());
    }

    [Fact]
    public void A_stop_ends_a_defragmentation_and_leaves_no_file()
    {
        using var fixture = new StoreFixture(batchLimit: PutsPerCommit, sliceBytes: 100);
        Write(fixture, commits: 20);
        Task defragmented = fixture.Backend.DefragmentAsync();
        Write(fixture, commits: 3);
        fixture.Backend.Stop();
        Assert.True(defragmented.IsFaulted);
        Assert.Equal(["db"], fixture.Disk.List("/data/member/snap"));
    }

    [Fact]
    public void A_defragmentation_gives_up_before_it_takes_the_space_of_commits()
    {
        using var fixture = new StoreFixture(batchLimit: PutsPerCommit, sliceBytes: 100);
        Write(fixture, commits: 20);
        fixture.Disk.Capacity = 2 * fixture.Backend.Size;
        Task defragmented = fixture.Backend.DefragmentAsync();
        Write(fixture, commits: 12);
        Assert.Contains("reserved for writes", defragmented.Exception!.Message, StringComparison.Ordinal);
        Assert.Equal(fixture.AppliedIndex, fixture.Backend.DurableIndex);
    }

    private static void Write(StoreFixture fixture, int commits)
    {
        for (int i = 1; i <= commits * PutsPerCommit; i++)
        {
            fixture.Put("key", "value");
            if (i % PutsPerCommit == 0)
            {
                fixture.World.ManualClock.Advance(TimeSpan.FromMilliseconds(10));
                fixture.World.Step();
            }
        }
    }
}
