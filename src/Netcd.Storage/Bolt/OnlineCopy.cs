using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt;

/// <summary>
/// Makes a densely packed copy of a database that continues to accept commits. One bucket is copied in steps, each from
/// the newest state, and all other buckets are copied in the last step. Not thread-safe.
/// </summary>
/// <param name="target">An empty database.</param>
/// <param name="bucket">
/// The name of a top-level bucket without nested buckets. During the copy, it may change only by appending keys.
/// </param>
internal sealed class OnlineCopy(BoltDatabase target, byte[] bucket)
{
    private byte[] _last = [];
    private byte[] _next = [];

    /// <summary>
    /// Copies the next keys of the bucket. If they are the last ones, it also copies everything else.
    /// </summary>
    /// <param name="source">The newest state.</param>
    /// <param name="bytes">The approximate number of bytes to copy.</param>
    /// <returns>True if the target now durably contains the same data as <paramref name="source"/>.</returns>
    /// <exception cref="IOException">The disk failed, or the source is damaged.</exception>
    public bool Continue(ReadTransaction source, long bytes)
    {
        if (source.TryGetBucket(bucket, out ReadBucket from) && !CopyNext(from, bytes))
        {
            return false;
        }

        using var rest = new CompactingCopy(target, progress: null) { Skipped = bucket };
        rest.Run(source.Root);
        return true;
    }

    private bool CopyNext(ReadBucket from, long bytes)
    {
        using WriteTransaction write = target.BeginWrite();
        WriteBucket to = write.GetOrCreateBucket(bucket);
        (to.FillPercent, to.Sequence) = (CompactingCopy.FillPercent, from.Sequence);
        BoltCursor cursor = from.OpenCursor();
        ReadOnlySpan<byte> previous = _last;
        bool hasMore = cursor.Seek(_next);
        for (; hasMore && bytes > 0; hasMore = cursor.Next())
        {
            ReadOnlySpan<byte> keyAndValue = cursor.KeyAndValue(out Entry entry);
            if (entry.IsBucket)
            {
                throw new InvalidDatabaseException("a bucket of plain keys holds a nested bucket");
            }

            // This also ends a copy that damaged keys would lead in a circle.
            ReadOnlySpan<byte> key = keyAndValue[..entry.KeySize];
            CompactingCopy.CheckKey(previous, key);
            previous = key;
            to.Append(keyAndValue, entry.KeySize);
            bytes -= entry.ValueSize;
        }

        write.Commit();
        _last = previous.ToArray();
        _next = hasMore ? cursor.Key.ToArray() : [];
        return !hasMore;
    }
}
