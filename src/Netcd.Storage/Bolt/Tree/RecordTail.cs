using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt.Tree;

/// <summary>Records after a bucket's last key, which stay in the caller's memory until the commit.</summary>
internal sealed class RecordTail(ISortedRecords records)
{
    private byte[]? _firstKey;

    public int Count { get; } = records.Count;

    public (int Key, int Value) SizesOf(int index) => records.SizesOf(index);

    public byte[] KeyOf(int index)
    {
        byte[] key = new byte[records.SizesOf(index).Key];
        records.WriteKey(index, key);
        return key;
    }

    public ReadOnlySpan<byte> ValueOf(int index) => records.Value(index);

    /// <summary>Returns whether all records have greater keys. There must be at least one.</summary>
    public bool IsAfter(ReadOnlySpan<byte> key) => key.SequenceCompareTo(_firstKey ??= KeyOf(0)) < 0;

    /// <summary>Makes the records follow the last leaf of a tree whose shape is final.</summary>
    public void AttachTo(Node root)
    {
        Node node = root;
        while (!node.IsLeaf)
        {
            node = node.TakeChild(node.Count - 1);
        }

        node.Tail = this;
    }

    /// <summary>Returns an entry with a copy of a record's key, which a branch needs for each page.</summary>
    public Entry StoreKey(int index, Arena arena)
    {
        int size = records.SizesOf(index).Key;
        records.WriteKey(index, arena.Reserve(size, out long at));
        return new Entry { At = at, KeySize = size };
    }

    /// <summary>Writes the keys and values of a range of records.</summary>
    public void Write(PageWriter writer, int from, int to)
    {
        for (int i = from; i < to; i++)
        {
            records.WriteKey(i, writer.Reserve(records.SizesOf(i).Key));
            writer.Append(records.Value(i));
        }
    }
}
