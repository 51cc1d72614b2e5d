using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Tree;

namespace Netcd.Storage.Bolt;

/// <summary>
/// Iterates over the entries of one bucket in key order. Not thread-safe. In a write transaction, a Put or Delete in
/// the same bucket invalidates the position, so call First, Last or Seek before using the cursor again.
/// </summary>
internal sealed class BoltCursor
{
    private readonly BoltTransaction _transaction;
    private readonly BucketRoot _root;
    private readonly WriteBucket? _bucket;
    private Frame[] _path = new Frame[8];
    private int _depth;
    private Entry _entry;
    private Position _position = Position.BeforeFirst;
    private long _version;

    // The distance in bytes from the current leaf to the next one during a forward scan, and otherwise 0.
    private long _toNextLeaf;

    internal BoltCursor(ReadTransaction transaction, BucketRoot root)
    {
        _transaction = transaction;
        _root = root;
    }

    internal BoltCursor(WriteTransaction transaction, WriteBucket bucket)
    {
        _transaction = transaction;
        _bucket = bucket;
        _version = bucket.Version;
    }

    private enum Position
    {
        BeforeFirst,
        AtEntry,
        AfterLast,
    }

    /// <summary>Whether the cursor is on an entry.</summary>
    public bool IsAtEntry => _position == Position.AtEntry;

    /// <summary>The current key, which is valid until the transaction ends.</summary>
    /// <exception cref="InvalidOperationException">
    /// The cursor is not on an entry, or the bucket was changed.
    /// </exception>
    public ReadOnlySpan<byte> Key
    {
        get
        {
            CheckAtEntry();
            return Bytes(_entry.At, _entry.KeySize);
        }
    }

    /// <summary>
    /// The current value, which is valid until the transaction ends. It is empty for a nested bucket.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The cursor is not on an entry, or the bucket was changed.
    /// </exception>
    public ReadOnlySpan<byte> Value
    {
        get
        {
            CheckAtEntry();
            return _entry.IsBucket ? default : Bytes(_entry.At + _entry.KeySize, _entry.ValueSize);
        }
    }

    /// <summary>Whether the current entry is a nested bucket.</summary>
    /// <exception cref="InvalidOperationException">
    /// The cursor is not on an entry, or the bucket was changed.
    /// </exception>
    public bool IsBucket
    {
        get
        {
            CheckAtEntry();
            return _entry.IsBucket;
        }
    }

    /// <summary>Moves to the first entry. Returns false if the bucket is empty.</summary>
    public bool First()
    {
        PushRoot();
        Descend(toLast: false);
        return SettleForward();
    }

    /// <summary>Moves to the last entry. Returns false if the bucket is empty.</summary>
    public bool Last()
    {
        PushRoot();
        Descend(toLast: true);
        return SettleBackward();
    }

    /// <summary>Moves to the first entry whose key is equal or greater. Returns false if there is none.</summary>
    public bool Seek(ReadOnlySpan<byte> key)
    {
        PushRoot();
        while (true)
        {
            ref Frame frame = ref _path[_depth - 1];
            if (frame.IsLeaf)
            {
                frame.Index = frame.Node is null ? View(frame).LowerBound(key, out _) : frame.Node.LowerBound(key, out _);
                return SettleForward();
            }

            frame.Index = frame.Node is null ? View(frame).ChildIndex(key) : frame.Node.ChildIndex(key);
            PushChild();
        }
    }

    /// <summary>
    /// Moves to the next entry, or to the first one if the cursor is before the start. Returns false at the end.
    /// </summary>
    public bool Next()
    {
        CheckUnchanged();
        if (_position != Position.AtEntry)
        {
            return _position == Position.BeforeFirst && First();
        }

        ref Frame leaf = ref _path[_depth - 1];
        if (++leaf.Index < leaf.Count)
        {
            Arrive();
        }
        else if (SettleForward())
        {
            FindNextLeaf();
        }
        else
        {
            return false;
        }

        // Verifying the next leaf reads all of it. Each entry loads its share, so that the scan does not wait then.
        if (_toNextLeaf != 0)
        {
            Snapshot snapshot = _transaction.Snapshot;
            snapshot.Prefetch(_entry.At + _toNextLeaf, Math.Min(_entry.KeySize + _entry.ValueSize, snapshot.PageSize));
        }

        return true;
    }

    /// <summary>
    /// Moves to the previous entry, or to the last one if the cursor is past the end. Returns false at the start.
    /// </summary>
    public bool Prev()
    {
        CheckUnchanged();
        if (_position != Position.AtEntry)
        {
            return _position == Position.AfterLast && Last();
        }

        _path[_depth - 1].Index--;
        return SettleBackward();
    }

    /// <summary>Returns the current key followed by its value, as they are stored.</summary>
    internal ReadOnlySpan<byte> KeyAndValue(out Entry entry)
    {
        CheckAtEntry();
        entry = _entry;
        return Bytes(entry.At, entry.KeySize + entry.ValueSize);
    }

    internal void ForEach(BoltVisitor visit)
    {
        bool more = First();
        while (more && visit(Key, Value, IsBucket))
        {
            more = Next();
        }
    }

    /// <summary>Moves past exhausted and empty pages towards the end.</summary>
    private bool SettleForward()
    {
        while (_path[_depth - 1].Index >= _path[_depth - 1].Count)
        {
            do
            {
                if (--_depth == 0)
                {
                    _position = Position.AfterLast;
                    return false;
                }
            }
            while (_path[_depth - 1].Index + 1 >= _path[_depth - 1].Count);

            _path[_depth - 1].Index++;
            PushChild();
            Descend(toLast: false);
        }

        Arrive();
        return true;
    }

    private void FindNextLeaf()
    {
        _toNextLeaf = 0;
        if (_bucket is null && _depth > 1 && _path[_depth - 2] is var parent && parent.Index + 1 < parent.Count)
        {
            Snapshot snapshot = _transaction.Snapshot;
            long next = (long)View(parent).Child(parent.Index + 1) * snapshot.PageSize;
            ref Frame leaf = ref _path[_depth - 1];
            _toNextLeaf = next - leaf.Offset;
            snapshot.Prefetch(next, PageLayout.HeaderSize + (leaf.Count * PageLayout.ElementSize));
        }
    }

    private bool SettleBackward()
    {
        while (_path[_depth - 1].Index < 0)
        {
            do
            {
                if (--_depth == 0)
                {
                    _position = Position.BeforeFirst;
                    return false;
                }
            }
            while (_path[_depth - 1].Index == 0);

            _path[_depth - 1].Index--;
            PushChild();
            Descend(toLast: true);
        }

        Arrive();
        return true;
    }

    private void Descend(bool toLast)
    {
        while (true)
        {
            ref Frame frame = ref _path[_depth - 1];
            frame.Index = toLast ? frame.Count - 1 : 0;
            if (frame.IsLeaf)
            {
                return;
            }

            PushChild();
        }
    }

    private void PushRoot()
    {
        _depth = 0;
        _toNextLeaf = 0;
        if (_bucket is null)
        {
            Push(_root.Open(_transaction.Snapshot));
            return;
        }

        _bucket.CopyTail();
        _version = _bucket.Version;
        if (_bucket.RootNode is { } node)
        {
            Push(node);
        }
        else
        {
            Push(_bucket.StoredRoot.Open(_transaction.Snapshot));
        }
    }

    private void PushChild()
    {
        ref Frame frame = ref _path[_depth - 1];
        if (frame.Node is null)
        {
            Push(_transaction.Snapshot.Page(View(frame).Child(frame.Index)));
        }
        else if (frame.Node.ChildNode(frame.Index) is { } child)
        {
            Push(child);
        }
        else
        {
            Push(_transaction.Snapshot.Page(frame.Node[frame.Index].Child));
        }
    }

    private void Push(Node node) =>
        NextFrame() = new Frame { Node = node, Count = node.Count, IsLeaf = node.IsLeaf };

    private void Push(PageView page) =>
        NextFrame() = new Frame { Id = page.Id, Offset = page.Offset, Length = page.Length, Count = page.Count, IsLeaf = page.IsLeaf };

    private ref Frame NextFrame()
    {
        if (_depth == PageLayout.MaxDepth)
        {
            throw TreeSearch.TooDeep(_path[_depth - 1].Id);
        }

        if (_depth == _path.Length)
        {
            Array.Resize(ref _path, _path.Length * 2);
        }

        return ref _path[_depth++];
    }

    private PageView View(in Frame frame) => new(_transaction.Snapshot.Bytes(frame.Offset, frame.Length), frame.Offset, frame.Count, frame.IsLeaf);

    private ReadOnlySpan<byte> Bytes(long at, int length) => at >= 0 ? _transaction.Snapshot.Bytes(at, length) : _bucket!.ArenaBytes(at, length);

    private void Arrive()
    {
        ref Frame leaf = ref _path[_depth - 1];
        _entry = leaf.Node is null ? View(leaf).Entry(leaf.Index) : leaf.Node[leaf.Index];
        _position = Position.AtEntry;
    }

    private void CheckAtEntry()
    {
        CheckUnchanged();
        if (_position != Position.AtEntry)
        {
            throw new InvalidOperationException("the cursor is not positioned on an entry");
        }
    }

    private void CheckUnchanged()
    {
        if (_bucket is not null && _bucket.Version != _version)
        {
            throw new InvalidOperationException(
                "the bucket was modified after the cursor was positioned; call First, Last or Seek");
        }
    }

    private struct Frame
    {
        public Node? Node;
        public ulong Id;
        public long Offset;
        public int Length;
        public int Count;
        public int Index;
        public bool IsLeaf;
    }
}
