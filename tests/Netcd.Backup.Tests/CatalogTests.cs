using Netcd.Backup.Catalog;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.Host.Offline;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Backup.Tests;

/// <summary>What is chosen for a restore and what expires, by the names of the files alone.</summary>
public sealed class CatalogTests
{
    private static readonly DateTimeOffset Monday = new(2026, 1, 5, 0, 0, 0, TimeSpan.Zero);

    private readonly FolderStore _store = new(new MemoryDisk(), "/b");
    private readonly Dictionary<TimelineId, Lineage> _lineages = [];
    private Retention _retention = new(TimeSpan.FromDays(7), weeks: 4);

    [Fact]
    public void The_last_week_stays_whole_and_of_older_ones_a_copy_each()
    {
        TimelineId stranger = Timeline(1, 0, cluster: 2);
        AddDay(stranger, 0, 0);
        AddDay(Timeline(2, 0), 0, 0);
        TimelineId current = Timeline(3, 1);
        for (int day = 1; day <= 40; day++)
        {
            AddDay(current, day, day * 100);
            Expire(current, Day(day));
        }

        Chain[] chains = Chain.AllIn(_store);
        Assert.Equal([stranger, current], TimelineId.AllIn(_store));
        Assert.Equal(
            [0, 14, 21, 28, .. Enumerable.Range(32, 9)],
            chains.Select(static chain => (chain.Copy.Time - Monday).Days));
        Assert.DoesNotContain(chains, static chain => chain.LacksSegment);
        Assert.Equal(3300, Choose(new(Day(33.01))).Copy.Revision);
        Assert.Equal(1400, Choose(new(Revision: 1400)).LastRevision);
    }

    [Fact]
    public void Starts_with_wrong_dates_expire_nothing()
    {
        for (int day = 0; day < 30; day++)
        {
            AddDay(Timeline(1, 0), day, day * 100);
            Expire(Timeline(1, 0), Day(day + 1.01));
        }

        FullCopy[] before = [.. Chain.AllIn(_store).Select(static chain => chain.Copy)];
        for (int start = 2; start < 10; start++)
        {
            TimelineId timeline = Timeline(start, 1000 * start);
            _store.Write(timeline.PathOf(new FullCopy(3000, 3000, timeline.Began, 1).Name), []);
            Expire(timeline, timeline.Began);
        }

        Assert.Empty(before.Except(Chain.AllIn(_store).Select(static chain => chain.Copy)));
    }

    [Fact]
    public void A_member_whose_date_stays_wrong_keeps_the_last_week_of_another()
    {
        for (int day = 0; day < 12; day++)
        {
            AddDay(Timeline(1, 0), day, day * 100);
            AddDay(Timeline(2, 1000, member: 2) with { Tag = "abcd00" }, 1000 + day, day * 100);
            Expire(Timeline(2, 1000, member: 2) with { Tag = "abcd00" }, Day(1001 + day));
        }

        Assert.Equal(1, Choose(new(Day(5.5))).Timeline.Number);
        Assert.Contains("does not cover", Refusal(new(Day(2.5))));
    }

    [Fact]
    public void Daily_restarts_do_not_stop_expiry()
    {
        for (int day = 0; day < 60; day++)
        {
            AddDay(Timeline(day + 1, day), day, day * 100);
            Expire(Timeline(day + 1, day), Day(day + 1));
        }

        Assert.InRange(Chain.AllIn(_store).Length, 10, 12);
    }

    [Theory]
    [InlineData(365, false, true)]
    [InlineData(null, false, true)]
    [InlineData(7, false, false)]
    [InlineData(365, true, false)]
    public void Only_an_explicit_setting_shortens_the_retention_of_another_recorder(
        int? storedDays, bool isExplicit, bool stays)
    {
        _retention = isExplicit ? _retention : new Recording.BackupSchedule().Retention;
        AddDay(Timeline(1, 0), 0, 0);
        if (storedDays is { } days)
        {
            _store.Write(Timeline(1, 0).PathOf(new RetentionPeriod(TimeSpan.FromDays(days), 4).Name), []);
        }

        for (int day = 1; day < 12; day++)
        {
            AddDay(Timeline(2, 1, member: 2), day, day * 100);
            Expire(Timeline(2, 1, member: 2), Day(day));
        }

        Assert.Equal(stays, Chain.AllIn(_store)[0] is { Timeline.Number: 1, Segments.Count: 4 });
    }

    [Fact]
    public void A_cluster_that_began_empty_is_never_chosen_without_a_timeline()
    {
        AddDay(Timeline(1, 0), 0, 0);
        TimelineId empty = Timeline(2, 2) with { Tag = "abcd01" };
        for (int day = 2; day < 50; day++)
        {
            AddDay(empty, day, (day - 2) * 100);
            Assert.Contains("choose with --timeline", Refusal(new()));
        }
    }

    [Fact]
    public void A_moment_in_a_gap_is_refused_with_its_neighbours_until_another_member_has_it()
    {
        AddDay(Timeline(1, 0), 0, 0);
        AddDay(Timeline(2, 2), 2, 200);
        Assert.Contains("the nearest it has is 2026-01-06T00:00:00.000Z or 2026-01-07T00:00:00.000Z", Refusal(new(Day(1.5))));
        Assert.Contains("does not have revision 150", Refusal(new(Revision: 150)));
        AddDay(Timeline(2, 1, member: 2), 1, 100);
        Assert.Equal(2UL, Choose(new(Day(1.5))).Timeline.MemberId);
        Assert.Equal(300, Choose(new()).LastRevision);
    }

    [Fact]
    public void A_lost_file_does_not_pass_for_the_end()
    {
        TimelineId timeline = Timeline(1, 0);
        AddDay(timeline, 0, 0);
        _store.Delete(timeline.PathOf(Choose(new()).Segments[1].Name));
        Assert.Contains("accept the loss with --revision=25", Refusal(new()));
        Assert.Contains("does not cover", Refusal(new(Day(0.9))));
    }

    [Fact]
    public void Revisions_that_were_given_twice_need_a_timeline()
    {
        AddDay(Timeline(1, 0), 0, 50);
        AddDay(Timeline(2, 2), 2, 1);
        Assert.Contains("choose with --timeline", Refusal(new(Revision: 70)));
        Assert.Contains("choose with --timeline", Refusal(new()));
        Assert.Equal(1, Choose(new(Day(0.5))).Timeline.Number);
    }

    [Fact]
    public void So_does_a_time_that_came_twice()
    {
        AddDay(Timeline(1, 0), 0, 0);
        AddDay(Timeline(2, 0), 0, 100);
        Assert.Contains("choose with --timeline", Refusal(new(Day(0.5))));
        Assert.Equal(200, Choose(new()).LastRevision);
    }

    private static DateTimeOffset Day(double day) => Monday.AddDays(day);

    private static TimelineId Timeline(int number, int day, ulong cluster = 1, ulong member = 1) => new(number, "abcd", cluster, member, Day(day));

    private void Expire(TimelineId current, DateTimeOffset now)
    {
        var catalog = BackupCatalog.Read(_store);
        if (!_lineages.TryGetValue(current, out Lineage? lineage))
        {
            // A recorder proves these relations when it begins.
            _lineages[current] = lineage = new();
            foreach (TimelineExtent earlier in catalog.Extents.Where(extent => extent.Id != current))
            {
                var relation = new Relation(long.MaxValue, 0, (current.Began - earlier.End).Ticks);
                lineage.Add(earlier.Id, relation);
                lineage.Inherit(_lineages.GetValueOrDefault(earlier.Id, new()), relation);
            }

            lineage.Add(current, Relation.Self);
        }

        Array.ForEach(_retention.Expired(catalog, lineage, catalog.Chains[^1], now), _store.Delete);
        Array.ForEach(TimelineId.AllIn(_store), id => _store.DeleteIfEmpty(id.Folder));
    }

    private Chain Choose(RestoreTarget target) => target.ChooseFrom(Chain.AllIn(_store));

    private string Refusal(RestoreTarget target) => Assert.Throws<OfflineException>(() => Choose(target)).Message;

    /// <summary>A full copy, and a hundred revisions in four segments.</summary>
    private void AddDay(TimelineId timeline, int day, long revision)
    {
        _store.Write(timeline.PathOf(new FullCopy(revision, revision, Day(day), 1).Name), []);
        for (int quarter = 0; quarter < 4; quarter++, revision += 25)
        {
            _store.Write(timeline.PathOf(new Segment(revision, revision + 25, revision + 25, Day(day + (quarter / 4.0)), Day(day + ((quarter + 1) / 4.0))).Name), []);
        }
    }
}
