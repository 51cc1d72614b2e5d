using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt;

/// <summary>One compacting copy in progress. It commits after every 10,000 keys or 64 MiB.</summary>
internal sealed class CompactingCopy : IDisposable
{
    public const double FillPercent = 0.9;

    private const int KeysPerCommit = 10_000;
    private const long BytesPerCommit = 64L << 20;

    private readonly BoltDatabase _target;
    private readonly Action<long>? _progress;

    // The bucket names from the root to the bucket being copied, so that it can be found again after a commit.
    private readonly List<byte[]> _path = [];
    private WriteTransaction _transaction;
    private long _keys;
    private int _keysInCommit;
    private long _bytesInCommit;

    public CompactingCopy(BoltDatabase target, Action<long>? progress)
    {
        _target = target;
        _progress = progress;
        _transaction = target.BeginWrite();
    }

    /// <summary>The name of a top-level bucket to skip.</summary>
    public byte[] Skipped { get; init; } = [];

    /// <summary>Copies everything below a bucket.</summary>
    /// <returns>Number of keys copied.</returns>
    public long Run(ReadBucket root)
    {
        CopyEntries(root);
        Commit();
        return _keys;
    }

    public void Dispose() => _transaction.Dispose();

    /// <summary>Checks a source key, because the copy would silently reorder or merge damaged ones.</summary>
    /// <param name="previous">The key before it in its bucket, which is empty for the first key.</param>
    /// <param name="key">The key.</param>
    /// <exception cref="InvalidDatabaseException">The key is out of order or has an invalid length.</exception>
    public static void CheckKey(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> key)
    {
        if (key.Length > PageLayout.MaxKeySize || previous.SequenceCompareTo(key) >= 0)
        {
            throw new InvalidDatabaseException($"a key of {key.Length} bytes is out of order, empty or too long");
        }
    }

    private void CopyEntries(ReadBucket source)
    {
        BoltCursor cursor = source.OpenCursor();
        WriteBucket target = Target();
        for (ReadOnlySpan<byte> previous = []; cursor.Next(); previous = cursor.Key)
        {
            CheckKey(previous, cursor.Key);
            if (_path.Count == 0 && cursor.Key.SequenceEqual(Skipped))
            {
                continue;
            }

            if (cursor.IsBucket)
            {
                if (_path.Count == PageLayout.MaxNesting)
                {
                    throw TreeSearch.TooNested();
                }

                if (!source.TryGetBucket(cursor.Key, out ReadBucket nested))
                {
                    throw new InvalidDatabaseException("a bucket cannot be found by its name");
                }

                target.CreateBucket(cursor.Key).Sequence = nested.Sequence;
                _path.Add(cursor.Key.ToArray());
                CopyEntries(nested);
                _path.RemoveAt(_path.Count - 1);
                target = Target();
                continue;
            }

            if (_path.Count == 0)
            {
                throw new InvalidDatabaseException("the root bucket contains a key that is not a bucket");
            }

            ReadOnlySpan<byte> keyAndValue = cursor.KeyAndValue(out Entry entry);
            target.Append(keyAndValue, entry.KeySize);
            _keys++;
            _bytesInCommit += entry.ValueSize;
            if (++_keysInCommit >= KeysPerCommit || _bytesInCommit >= BytesPerCommit)
            {
                Commit();
                _transaction = _target.BeginWrite();
                target = Target();
            }
        }
    }

    private void Commit()
    {
        _transaction.Commit();
        _keysInCommit = 0;
        _bytesInCommit = 0;
        _progress?.Invoke(_keys);
    }

    private WriteBucket Target()
    {
        WriteBucket bucket = _transaction.Root;
        foreach (byte[] name in _path)
        {
            // Created just before its name was added to the path.
            bucket.TryGetBucket(name, out WriteBucket? nested);
            bucket = nested!;
        }

        bucket.FillPercent = FillPercent;
        return bucket;
    }
}
