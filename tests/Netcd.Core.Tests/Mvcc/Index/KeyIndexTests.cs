using System.Text;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;

namespace Netcd.Core.MvccTests.Index;

public class KeyIndexTests
{
    [Theory]
    [InlineData(1, 400, 40)]
    [InlineData(2, 8_000, 2_000)]
    [InlineData(3, 8_000, 200)]
    public void It_agrees_with_a_plain_history_of_all_changes(int seed, int changes, int keys)
    {
        var random = new Random(seed);
        var index = new KeyIndex();
        var model = new IndexModel();
        long compacted = 0;
        for (long revision = 2; revision < changes; revision++)
        {
            byte[] key = Key(random.Next(keys));
            Assert.Equal(index.Find(key, revision), index.FindNewest(key));
            if (random.Next(4) == 0)
            {
                Assert.Equal(model.Delete(key, revision), index.Delete(key, new Revision(revision, 0)));
            }
            else
            {
                model.Put(key, revision);
                var state = index.Put(key, new Revision(revision, 0));
                Assert.Equal(model.Newest(key), (state.Modified, state.Created, state.Version));
            }

            if (random.Next(changes / 20) == 0)
            {
                compacted = random.NextInt64(compacted, revision + 1);
                Prune(index, compacted);
                model.Compact(compacted);
            }

            if (random.Next(20) == 0)
            {
                CompareRange(index, model, random, keys, random.NextInt64(compacted, revision + 1));
            }
        }

        Assert.Equal(model.CountAt(long.MaxValue), index.LiveKeys);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Many_keys_come_and_go_and_leave_an_empty_index(bool ascending)
    {
        var random = new Random(5);
        var index = new KeyIndex();
        int[] order = [.. Enumerable.Range(0, 30_000)];
        if (!ascending)
        {
            random.Shuffle(order);
        }

        long revision = 1;
        foreach (int i in order)
        {
            index.Put(Key(i), new Revision(++revision, 0));
        }

        Assert.Equal(30_000, Count(index, revision));
        random.Shuffle(order);
        foreach (int i in order.AsSpan(0, 29_990))
        {
            Assert.True(index.Delete(Key(i), new Revision(++revision, 0)));
        }

        Assert.Equal(10, Count(index, revision));
        Prune(index, revision);
        Assert.Equal(10, Count(index, revision));
        Assert.Equal(0, index.HistoryCount);
        foreach (int i in order.AsSpan(29_990))
        {
            Assert.True(index.Delete(Key(i), new Revision(++revision, 0)));
        }

        Prune(index, revision);
        Assert.Equal(0, Count(index, revision));
        index.Put(Key(7), new Revision(++revision, 0));
        Assert.Equal(1, Count(index, revision));
    }

    [Fact]
    public void A_key_can_be_written_again_after_pruning_has_merged_its_leaf_into_another()
    {
        var index = new KeyIndex();
        int last = (2 * IndexLeaf.MaxEntries) - 1;
        for (int i = 0; i <= last; i++)
        {
            index.Put(Ordered(i), new Revision(2, i));
        }

        for (int i = 1; i < last; i++)
        {
            index.Delete(Ordered(i), new Revision(3, i));
        }

        // The first pruning shrinks both leaves. The second merges them, because the first has a deleted key again.
        Prune(index, 3);
        index.Put(Ordered(1), new Revision(5, 0));
        index.Delete(Ordered(1), new Revision(6, 0));
        index.Put(Ordered(last), new Revision(7, 0));

        Prune(index, 7);
        index.Put(Ordered(last), new Revision(8, 0));

        Assert.Null(index.CopyLeaf(Ordered(0), new IndexLeaf()));
        Assert.Equal(new Revision(8, 0), index.Find(Ordered(last), 8).Revision);
    }

    [Fact]
    public void Counting_across_many_branches_agrees_with_listing_at_any_revision()
    {
        const int Keys = 20_000;
        var random = new Random(7);
        var index = new KeyIndex();
        for (int i = 0; i < Keys; i++)
        {
            index.Put(Ordered(i), new Revision(2, i));
        }

        for (int revision = 3; revision < 100; revision++)
        {
            index.Delete(Ordered(random.Next(Keys)), new Revision(revision, 0));
            int start = random.Next(Keys);
            var range = new KeyRange(Ordered(start), Ordered(random.Next(start, 2 * Keys)));
            long at = random.Next(2, revision + 1);
            (RevisionList all, RevisionList page) = (new(64), new(64));

            index.Collect(range, at, long.MaxValue, ref all);

            Assert.Equal(all.Count, index.Collect(range, at, random.Next(200), ref page));
            Assert.True(all.Items.StartsWith(page.Items));
        }
    }

    [Fact]
    public void Keys_of_every_length_are_kept_apart()
    {
        var index = new KeyIndex();
        var random = new Random(9);
        var keys = new List<byte[]>();
        for (int i = 0; i < 600; i++)
        {
            byte[] key = new byte[random.Next(50) == 0 ? random.Next(1, 100_000) : random.Next(1, 6)];
            for (int b = 0; b < key.Length; b++)
            {
                key[b] = (byte)(random.Next(3) == 0 ? 255 : random.Next(2));
            }

            keys.Add(key);
            index.Put(key, new Revision(i + 2, 0));
        }

        for (int i = 0; i < keys.Count; i++)
        {
            int last = keys.FindLastIndex(k => k.AsSpan().SequenceEqual(keys[i]));
            Assert.Equal(new Revision(last + 2, 0), index.Find(keys[i], long.MaxValue).Revision);
        }
    }

    [Fact]
    public void A_result_read_before_a_compaction_revision_is_reported_unreliable()
    {
        var index = new KeyIndex();
        index.Put("a"u8, new Revision(2, 0));
        index.Put("a"u8, new Revision(3, 0));
        index.BeginPrune(3);

        Assert.False(index.IsReliable(2));
        Assert.True(index.IsReliable(3));
    }

    [Fact]
    public void Deleting_a_range_reports_each_live_key_once()
    {
        var index = new KeyIndex();
        for (int i = 0; i < 1000; i++)
        {
            index.Put(Ordered(i), new Revision(i + 2, 0));
        }

        index.Delete(Ordered(500), new Revision(2000, 0));
        var visited = new Recorder();
        int sub = 0;
        index.DeleteRange(new KeyRange(Ordered(100), Ordered(900)), 2001, ref sub, ref visited);

        Assert.Equal(799, sub);
        Assert.Equal(799, visited.Keys.Distinct().Count());
        Assert.Equal(200, Count(index, 2001));
        Assert.Equal(999, Count(index, 2000));
    }

    [Theory]
    [InlineData(1, 10)]
    [InlineData(2, 40)]
    [InlineData(3, 2000)]
    public void Range_deletion_leaves_the_same_states_as_single_deletions(int seed, int maxLength)
    {
        var random = new Random(seed);
        (KeyIndex ranged, KeyIndex single) = (new(), new());
        byte[][] keys = [.. Enumerable.Range(0, 700)
            .Select(i => (byte[])[.. Ordered(i), .. random.GetItems("ab\0"u8, random.Next(maxLength))])];

        // The revisions grow quickly, so that states become longer and outgrow their pages.
        for (long revision = 2; revision < 1L << 60; revision *= 3)
        {
            int sub = 0;
            foreach (byte[] key in random.GetItems(keys, 400))
            {
                long lease = random.Next(2) * revision;
                foreach (KeyIndex index in (KeyIndex[])[ranged, single])
                {
                    PendingPut put = index.BeginPut(key, new Revision(revision, sub), lease);
                    index.EndPut(key, ref put, hash: sub);
                }

                sub++;
            }

            int first = random.Next(keys.Length - 1);
            int end = random.Next(first + 1, keys.Length);
            var visited = new Recorder();
            sub = 0;
            ranged.DeleteRange(new KeyRange(keys[first], keys[end]), revision + 1, ref sub, ref visited);
            byte[][] live = [.. keys[first..end].Where(key => single.FindNewest(key).Exists)];
            Assert.All(live, (key, i) => Assert.True(single.Delete(key, new Revision(revision + 1, i))));

            Assert.Equal(live.Select(key => Encoding.ASCII.GetString(key)), visited.Keys);
            Assert.Equal((single.LiveKeys, single.LiveKeys), (ranged.LiveKeys, Count(ranged, revision + 1)));
            Assert.Equal(Count(single, revision), Count(ranged, revision));
            Assert.All(keys, key => Assert.True(StateOf(single, key).Equals(StateOf(ranged, key))));
        }

        static KeyState StateOf(KeyIndex index, byte[] key) => index.TryGetNewest(key, out var state) ? state : default;
    }

    private static void CompareRange(KeyIndex index, IndexModel model, Random random, int keys, long revision)
    {
        byte[] start = Key(random.Next(keys));
        byte[] end = random.Next(4) switch { 0 => [], 1 => [0], _ => Key(random.Next(keys)) };
        long limit = random.Next(2) == 0 ? long.MaxValue : random.Next(10);
        var found = new RevisionList(4);
        long count = index.Collect(new KeyRange(start, end), revision, limit, ref found);
        var expected = model.Range(start, end, revision);
        Assert.Equal(expected.Count, count);
        Assert.Equal(expected.Take((int)Math.Min(limit, int.MaxValue)), found.Items.ToArray().Select(r => r.Main));
        found.Dispose();
    }

    private static long Count(KeyIndex index, long revision)
    {
        var unused = default(RevisionList);
        return index.Collect(new KeyRange([0], [0]), revision, 0, ref unused);
    }

    private static void Prune(KeyIndex index, long revision)
    {
        index.BeginPrune(revision);
        byte[]? position = [];
        while (position is not null)
        {
            index.PruneSlice(ref position);
        }
    }

    private static byte[] Key(int i) => Encoding.ASCII.GetBytes($"/registry/things/{i * 7919 % 1_000_003:d7}");

    private static byte[] Ordered(int i) => Encoding.ASCII.GetBytes($"{i:d5}");

    private struct Recorder() : IKeyVisitor
    {
        public List<string> Keys { get; } = [];

        public readonly void Visit(ReadOnlySpan<byte> key, in KeyState state) => Keys.Add(Encoding.ASCII.GetString(key));
    }
}
