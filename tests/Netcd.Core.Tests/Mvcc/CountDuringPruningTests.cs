using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;

namespace Netcd.Core.MvccTests;

/// <summary>The left neighbor of a removed leaf takes over its range, so a scan can meet that neighbor twice.</summary>
public sealed class CountDuringPruningTests
{
    private const int Leaf = IndexLeaf.MaxEntries;

    [Fact]
    public void A_scan_does_not_use_the_total_of_a_leaf_that_it_has_already_read()
    {
        KeyIndex index = IndexWithADeletedLeaf();

        byte[] next = index.CopyLeaf(Key(0), new IndexLeaf())!;
        Prune(index);

        Assert.Equal(0, index.SkipSubtrees(ref next, new KeyRange(Key(0), [0]), 2, long.MaxValue));
    }

    [Fact]
    public async Task Count_is_exact_while_an_empty_leaf_is_removed()
    {
        KeyIndex? shared = IndexWithADeletedLeaf();
        Task reader = Task.Factory.StartNew(Read, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        for (int round = 0; round < 5000 && !reader.IsCompleted; round++)
        {
            KeyIndex next = IndexWithADeletedLeaf();
            Prune(shared!);
            Volatile.Write(ref shared, next);
        }

        Volatile.Write(ref shared, null);
        await reader;

        void Read()
        {
            var found = new RevisionList(1);
            while (Volatile.Read(ref shared) is { } index)
            {
                Assert.Equal(2 * Leaf, index.Collect(new KeyRange(Key(0), Key(3 * Leaf)), 2, limit: 0, ref found));
            }

            found.Dispose();
        }
    }

    private static byte[] Key(int number) => [(byte)(number >> 8), (byte)number];

    private static KeyIndex IndexWithADeletedLeaf()
    {
        var index = new KeyIndex();
        for (int i = 0; i < 3 * Leaf; i++)
        {
            index.Put(Key(i), new Revision(1, i));
        }

        for (int i = Leaf; i < 2 * Leaf; i++)
        {
            index.Delete(Key(i), new Revision(2, i));
        }

        return index;
    }

    private static void Prune(KeyIndex index)
    {
        index.BeginPrune(2);
        for (byte[]? position = []; position is not null;)
        {
            index.PruneSlice(ref position);
        }
    }
}
