using Netcd.Core.State.Mvcc.Index;
using Netcd.Storage.Disk;

namespace Netcd.Core.State.Mvcc;

/// <summary>The items of one block of an <see cref="IndexCheckpoint"/>.</summary>
/// <remarks>Most of a load is spent on filling fresh memory, so several threads each unpack a part.</remarks>
internal sealed class CheckpointPart
{
    private readonly List<HistoryNode> _changes = [];
    private readonly List<UnpackedLeaf> _leaves = [];
    private readonly List<(byte[] Key, long Lease)> _leased = [];

    /// <summary>Whether the part has the item that ends a checkpoint.</summary>
    public bool IsLast { get; private set; }

    /// <summary>Reads the rest of a file, and returns a step that unpacks each block.</summary>
    /// <param name="first">The items that follow the header in the first block.</param>
    /// <param name="file">The further blocks.</param>
    /// <param name="index">The index that will receive the parts.</param>
    /// <param name="threads">How many steps may be unfinished when the next one is asked for.</param>
    public static IEnumerable<Func<CheckpointPart>> ReadAll(
        ReadOnlyMemory<byte> first, BlockFile file, KeyIndex index, int threads)
    {
        yield return () => Unpack(new PackedReader(first.Span), isPinned: false);
        byte[][] buffers = [.. Enumerable.Repeat<byte[]>([], threads + 1)];
        for (int number = 0; file.Position < file.Length; number++)
        {
            ReadOnlyMemory<byte> items = file.Read(ref buffers[number % buffers.Length]);
            bool isPinned = index.PinsLeaves;
            yield return () => Unpack(new PackedReader(items.Span), isPinned);
        }
    }

    /// <summary>Appends the items. The parts must be added in order.</summary>
    public void AddTo(IndexCheckpoint checkpoint)
    {
        _changes.ForEach(change => checkpoint.Index.AppendChange(change));
        _leaves.ForEach(leaf => checkpoint.Index.AppendLeaf(leaf));
        _leased.ForEach(leased => checkpoint.Leased[leased.Key] = leased.Lease);
    }

    private static CheckpointPart Unpack(PackedReader input, bool isPinned)
    {
        var part = new CheckpointPart();
        while (input.HasMore)
        {
            switch ((CheckpointItem)input.Number())
            {
                case CheckpointItem.Change:
                    part._changes.Add(KeyIndex.UnpackChange(ref input));
                    break;
                case CheckpointItem.Leaf:
                    part._leaves.Add(UnpackedLeaf.Read(ref input, isPinned));
                    break;
                case CheckpointItem.LeasedKey:
                    part._leased.Add((input.Bytes().ToArray(), input.Number()));
                    break;
                case CheckpointItem.End:
                    part.IsLast = true;
                    break;
                default:
                    throw new InvalidDataException("it holds an unknown item");
            }
        }

        return part;
    }
}
