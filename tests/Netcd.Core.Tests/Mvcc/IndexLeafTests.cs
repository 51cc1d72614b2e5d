using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;

namespace Netcd.Core.MvccTests;

/// <summary>Leaves hold keys and states of every size.</summary>
public class IndexLeafTests
{
    [Fact]
    public void Heads_are_counted_at_every_length_and_unsorted_heads_give_a_valid_position()
    {
        var random = new Random(1);
        for (int length = 0; length <= HeadArray.Capacity; length++)
        {
            long[] heads = [.. new int[length].Select(_ => random.NextInt64(-40, 40))];
            for (long head = -40; head <= 40; head++)
            {
                Assert.Equal(heads.Count(other => other < head), KeyHead.CountBelow([.. heads.Order()], head));
                Assert.InRange(KeyHead.CountBelow(heads, head), 0, length);
            }
        }
    }

    [Theory]
    [InlineData(1, 4)]
    [InlineData(2, 40)]
    [InlineData(3, 3000)]
    public void A_leaf_behaves_as_a_sorted_list(int seed, int longestKey)
    {
        var random = new Random(seed);
        var model = new SortedList<byte[], KeyState>(ByteArrayComparer.Instance);
        var leaf = new IndexLeaf();
        for (int step = 0; step < 3000; step++)
        {
            byte[] key = [.. new byte[random.Next(longestKey)], .. random.GetItems<byte>([0, 1, 255], random.Next(12))];
            int position = leaf.View.LowerBound(key, out bool found);
            Assert.Equal(model.ContainsKey(key), found);
            bool isShrinking = step / 300 % 2 == 1;
            if (position < leaf.Count && random.Next(2) == 0)
            {
                leaf.Replace(position, model[model.Keys[position]] = AnyState(random));
            }
            else if (leaf.Count > 0 && (isShrinking || found || leaf.IsFull))
            {
                leaf.Remove(position %= leaf.Count);
                model.RemoveAt(position);
            }
            else
            {
                leaf.Insert(position, key, model[key] = AnyState(random), new KeyList());
            }

            leaf = step % 50 == 0 && leaf.Count > 1 ? SplitAndJoined(leaf, random.Next(1, leaf.Count)) : leaf;
            KeyList keys = KeysOf(leaf);
            Assert.Equal((model.Count, model.Values.Count(static state => state.IsLive)), (leaf.Count, leaf.LiveCount));
            Assert.All(model, (pair, i) => Assert.True(keys[i].SequenceEqual(pair.Key) && leaf.View[i].Equals(pair.Value) && pair.Value.Modified <= leaf.MaxModified));
        }
    }

    [Fact]
    public void A_reader_survives_any_content_of_a_page()
    {
        var random = new Random(1);
        var page = new LeafPage(300, isPinned: false);
        page.Heads.Fill(KeyHead.Of("a long key"u8));
        for (int round = 0; round < 2000; round++)
        {
            random.NextBytes(page.Body);
            random.GetItems([int.MinValue, -1, 0, 0, 5, 299, 300, 301, 342, int.MaxValue], page.Starts);
            var view = new LeafView(page, IndexLeaf.MaxEntries);
            Assert.InRange(view.LowerBound("a long key"u8, out _), 0, view.Count);
            _ = view[random.Next(view.Count)];
        }
    }

    private static KeyState AnyState(Random random)
    {
        return new KeyState { Modified = Any(), Created = Any(), Version = Any(), History = Any(), Sub = (int)Any() };

        long Any() => random.NextInt64() >> Math.Min(random.Next(80), 63);
    }

    private static KeyList KeysOf(IndexLeaf leaf)
    {
        var keys = new KeyList();
        leaf.View.CopyKeys(0, leaf.Count, keys);
        return keys;
    }

    // By way of a checkpoint.
    private static IndexLeaf SplitAndJoined(IndexLeaf leaf, int position)
    {
        (IndexLeaf left, IndexLeaf right) = (new(isPinned: true), new());
        leaf.SplitAt(position, right, KeysOf(leaf));
        var output = new PackedWriter();
        leaf.Pack(output);
        var input = new PackedReader(output.Written);
        left.Unpack(ref input);
        left.Absorb(right, new KeyList());
        return left;
    }
}
