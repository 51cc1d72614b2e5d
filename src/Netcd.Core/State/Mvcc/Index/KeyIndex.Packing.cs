using Netcd.Primitives;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// Serializes the index as of a revision. Packing runs as a reader while writes continue, but the index must not be
/// pruned in the meantime.
/// </summary>
internal sealed partial class KeyIndex
{
    /// <summary>Writer: the range of places of the superseded changes.</summary>
    public (long First, long End) HistoryPlaces => _history.Places;

    /// <summary>Writes a superseded change.</summary>
    public void PackChange(long place, PackedWriter output)
    {
        Invariant.That(_history.TryGet(place, out HistoryNode node),
            "the key index was pruned while it was being packed");
        output.Number(node.Main);
        output.Number(node.SupersededBy - node.Main);
        output.Number(place - node.Previous);
        output.Number(((long)node.Sub << 1) | (node.IsTombstone ? 1L : 0));
    }

    /// <summary>Reads what <see cref="PackChange"/> has written. Its previous place is still a distance.</summary>
    public static HistoryNode UnpackChange(ref PackedReader input)
    {
        long main = input.Number();
        var node = new HistoryNode { Main = main, SupersededBy = main + input.Number(), Previous = input.Number() };
        long sub = input.Number();
        return node with { Sub = (int)(sub >> 1), IsTombstone = (sub & 1) != 0 };
    }

    /// <summary>Appends a result of <see cref="UnpackChange"/>.</summary>
    public void AppendChange(in HistoryNode change) =>
        _history.Append(change with { Previous = _history.Places.End - change.Previous });

    /// <summary>
    /// Serializes one leaf as it was at a revision. A key that has changed since then lacks its version, create
    /// revision, lease and hash, so the later changes must be applied after unpacking.
    /// </summary>
    /// <param name="start">Empty for the first leaf, and otherwise the result of the previous call.</param>
    /// <param name="revision">The revision.</param>
    /// <param name="copy">Scratch space.</param>
    /// <param name="output">Receives the leaf.</param>
    /// <returns>The start of the next leaf, or null after the last one.</returns>
    public byte[]? PackLeaf(byte[] start, long revision, IndexLeaf copy, PackedWriter output)
    {
        byte[]? upper = CopyLeaf(start, copy);
        if (copy.MaxModified > revision)
        {
            Rewind(copy, revision);
        }

        output.Bytes(start);
        copy.Pack(output);
        output.Number(copy.SumOfHashes());
        return upper;
    }

    /// <summary>Appends the next leaf of a checkpoint. The index must not have readers yet.</summary>
    public void AppendLeaf(in UnpackedLeaf next)
    {
        (byte[] start, IndexLeaf leaf, long fingerprint) = next;
        Fingerprint += fingerprint;
        _liveKeys += leaf.LiveCount;
        if (start.Length == 0)
        {
            _root = leaf;
        }
        else if (leaf.Count > 0)
        {
            IndexLeaf left = DescendForInsert(start, out _);
            left.Parent?.AddToTotals(leaf.LiveCount, leaf.MaxCreatedOrDeleted);
            LinkRight(left, start, leaf);
        }
    }

    private void Rewind(IndexLeaf leaf, long revision)
    {
        for (int i = leaf.Count - 1; i >= 0; i--)
        {
            KeyState state = leaf[i];
            if (state.Modified <= revision)
            {
                continue;
            }

            if (TryRewind(ref state, revision))
            {
                leaf.Replace(i, state);
            }
            else
            {
                leaf.Remove(i);
            }
        }
    }

    // Returns false if the key was created after the revision.
    private bool TryRewind(ref KeyState state, long revision)
    {
        while (state.Modified > revision)
        {
            if (!_history.TryGet(state.History, out HistoryNode node))
            {
                return false;
            }

            state = state with { Modified = node.Main, Sub = node.Sub, Created = node.Main, Version = node.IsTombstone ? 0 : 1, History = node.Previous };
        }

        return true;
    }
}
