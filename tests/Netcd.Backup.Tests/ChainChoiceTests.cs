using System.Buffers;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.Host.Offline;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Backup.Tests;

/// <summary>Times are seconds. A tag of four digits is that of a release that did not record generations.</summary>
public sealed class ChainChoiceTests
{
    private readonly BackupArchive _archive = new(new FolderStore(new MemoryDisk(), "/b"), BackupKey.None);

    private BackupCatalog Catalog => BackupCatalog.Read(_archive.Store);

    [Fact]
    public void Changes_whose_full_copy_is_lost_make_the_newest_state_unrestorable()
    {
        Add(Begin(1, at: 0, revision: 1), 0, 10, 1, 6);
        Add(Begin(2, at: 20, revision: null), 20, 30, 6, 46);
        Assert.Contains("accept the loss with --revision=6 --timeline 1-", Refusal(new()));
        Assert.Contains("up to revision 46, but its full copy is missing", Assert.Single(Catalog.Losses()));
        Assert.Equal(6, Choose(new(Revision: 6)).LastRevision);
    }

    [Fact]
    public void A_hole_in_a_longer_timeline_of_another_member_is_evidence_of_newer_data()
    {
        Add(Begin(1, at: 0, revision: 1), 20, 30, 4, 40);
        Add(Begin(2, at: 1, revision: 1, member: 2), 1, 10, 1, 7);
        Assert.Contains("has changes up to revision 40", Refusal(new()));
    }

    [Fact]
    public void An_interrupted_first_copy_is_harmless_once_a_later_timeline_has_its_data()
    {
        Add(Begin(1, at: 0, revision: null), 0, 10, 1, 6);
        Begin(2, at: 20, revision: 6);
        Assert.Empty(Catalog.Losses());
        Assert.Equal(2, Choose(new()).Timeline.Number);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(3)]
    public void The_timeline_that_had_advanced_furthest_wins(int endOfTheHealthyOne)
    {
        TimelineId healthy = Begin(1, at: 0, revision: 1);
        Add(healthy, 0, endOfTheHealthyOne, 1, 2, appliedAt: 2);
        Add(Begin(2, at: 1, revision: 1, member: 2), 1, 10, 1, 2, appliedAt: 7);
        Assert.Equal(healthy, Choose(new(Time(5))).Timeline);
    }

    [Fact]
    public void A_time_that_a_client_has_recorded_twice_is_ambiguous()
    {
        TimelineId first = Begin(1, at: 0, revision: 1, member: 0);
        Add(first, 0, 10, 1, 2, appliedAt: 1);
        Add(first, 10, 3600, 2, 50);
        Add(Begin(2, at: 1, revision: 50, member: 0), 1, 10, 50, 60);
        Assert.Contains("choose with --timeline", Refusal(new(Time(5))));
    }

    [Fact]
    public void Clocks_that_differ_between_members_are_no_ambiguity()
    {
        Add(Begin(1, at: 0, revision: 1), 0, 10, 1, 50);
        Add(Begin(2, at: 3600, revision: 5, member: 2), 3600, 3609, 5, 45);
        Assert.Equal(50, Choose(new()).LastRevision);
        Assert.NotNull(Choose(new(Revision: 20)));
    }

    [Theory]
    [InlineData("abcd", "abcd", 1)]
    [InlineData("abcd", "abcd01", 2)]
    [InlineData("abcd00", "abcd01", 0)]
    public void A_cluster_that_started_over_is_ambiguous_even_if_its_clock_is_behind(
        string first, string second, ulong member)
    {
        Add(Begin(1, at: 100, revision: 1, tag: first), 100, 110, 1, 50);
        Add(Begin(2, at: 95, revision: 5, member, second), 95, 120, 5, 30);
        Assert.Contains("choose with --timeline", Refusal(new(Revision: 20)));
        Assert.Contains("choose with --timeline", Refusal(new(Time(105))));
        Assert.Contains("choose with --timeline", Refusal(new()));
        Assert.Equal(1, Choose(new(Revision: 40)).Timeline.Number);
    }

    private static DateTimeOffset Time(int seconds) => DateTimeOffset.UnixEpoch.AddSeconds(seconds);

    private Chain Choose(RestoreTarget target) => target.ChooseFrom(Catalog, _archive);

    private string Refusal(RestoreTarget target) => Assert.Throws<OfflineException>(() => Choose(target)).Message;

    /// <summary>Begins a timeline with a full copy at a revision, or without one.</summary>
    private TimelineId Begin(int number, int at, long? revision, ulong member = 1, string tag = "abcd00")
    {
        var timeline = new TimelineId(number, tag, 1, member, Time(at));
        if (revision is { } first)
        {
            _archive.Store.Write(timeline.PathOf(new FullCopy(first, first, Time(at), 1).Name), []);
        }

        return timeline;
    }

    /// <summary>Adds a segment whose content is only its last change.</summary>
    private void Add(TimelineId timeline, int from, int to, long after, long last, int? appliedAt = null)
    {
        var block = new ArrayBufferWriter<byte>();
        new ChangeRecord(last, last, Time(appliedAt ?? to), default).AppendTo(block);
        string name = timeline.PathOf(new Segment(after, last, last, Time(from), Time(to)).Name);
        _archive.Write(name, new byte[BackupArchive.SaltBytes], [block.WrittenMemory]);
    }
}
