using System.Buffers.Binary;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;

namespace Netcd.Stress.Scenarios;

/// <summary>
/// Reads the key index on two threads while a third splits, merges and prunes its nodes. Every read that the index
/// calls reliable must match a plain array of the same revision.
/// </summary>
internal sealed class IndexScenario
{
    private const int KeyCount = 1000;

    private readonly Round _round;
    private readonly KeyIndex _index = new();
    private readonly byte[][] _keys = new byte[KeyCount + 1][];
    private volatile State _state = new(0, new long[KeyCount]);
    private volatile bool _isOver;

    private IndexScenario(Round round)
    {
        _round = round;

        // Long keys fill a leaf quickly, so that even the branches split.
        int length = round.Random.GetItems([4, 1000, 4000, 10_000], 1)[0];
        for (int i = 0; i < _keys.Length; i++)
        {
            _keys[i] = new byte[length];
            BinaryPrimitives.WriteInt32BigEndian(_keys[i], i);
        }
    }

    public static void Run(Round round)
    {
        var scenario = new IndexScenario(round);
        Random first = new(round.Random.Next()), second = new(round.Random.Next());
        Thread[] readers = [Round.Start(() => scenario.Read(first)), Round.Start(() => scenario.Read(second))];
        round.Repeat(scenario.Write);
        scenario._isOver = true;
        Array.ForEach(readers, static reader => reader.Join());
    }

    private static (int From, int To) ChooseRange(Random random, int longest)
    {
        int from = random.Next(KeyCount);
        return (from, Math.Min(KeyCount, from + random.Next(1, longest)));
    }

    private void Write()
    {
        Random random = _round.Random;
        long revision = _state.Revision + 1;
        long[] modified = [.. _state.Modified];
        (int from, int to) = ChooseRange(random, longest: 300);
        bool deletes = random.Next(3) == 0;
        int survivors = random.Next(2, 50);
        for (int i = from; i < to; i++)
        {
            if (!deletes)
            {
                _index.Put(_keys[i], new Revision(revision, i));
                modified[i] = revision;
            }
            else if (i % survivors != 0)
            {
                _index.Delete(_keys[i], new Revision(revision, i));
                modified[i] = 0;
            }
        }

        _state = new State(revision, modified);
        if (random.Next(3) == 0)
        {
            _index.BeginPrune(revision);
            for (byte[]? position = []; position is not null;)
            {
                _index.PruneSlice(ref position);
            }
        }
    }

    private void Read(Random random)
    {
        var found = new RevisionList(KeyCount);
        while (!_isOver)
        {
            (long revision, long[] modified) = _state;
            (int from, int to) = ChooseRange(random, longest: KeyCount);
            int limit = random.Next(2) == 0 ? random.Next(4) : KeyCount;
            found.Truncate(0);
            long count = _index.Collect(new KeyRange(_keys[from], _keys[to]), revision, limit, ref found);
            KeyAt first = _index.Find(_keys[from], revision);
            if (!_index.IsReliable(revision))
            {
                continue;
            }

            Revision[] expected =
            [
                .. Enumerable.Range(from, to - from)
                    .Where(i => modified[i] > 0)
                    .Select(i => new Revision(modified[i], i)),
            ];
            _round.Check((first.Exists ? first.Revision.Main : 0) == modified[from], "a lookup has a wrong result");
            _round.Check(count == expected.Length, "a scan has a wrong count");
            _round.Check(found.Items.SequenceEqual(expected.Take(limit).ToArray()), "a scan has a wrong key");
        }

        found.Dispose();
    }

    /// <summary>The revision of each key's last put, or 0 if the key does not exist.</summary>
    private sealed record State(long Revision, long[] Modified);
}
