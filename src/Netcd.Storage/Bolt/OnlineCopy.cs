namespace Netcd.Storage.Bolt;

/// <summary>
/// A dense copy of a database that takes commits meanwhile. One bucket is copied in steps, each from the newest state; all others at the end.
/// For one thread at a time.
/// </summary>
/// <param name="target">An empty database.</param>
/// <param name="bucket">Name of a top-level bucket without nested ones. Until the end it may only gain keys behind its last one.</param>
public sealed class OnlineCopy(BoltDatabase target, byte[] bucket)
{
    private byte[] _next = [];

    /// <summary>Copies the next keys of the bucket and, when those were the last, everything else.</summary>
    /// <param name="source">The newest state.</param>
    /// <param name="bytes">How much of the bucket to copy.</param>
    /// <returns>Whether the target now holds what <paramref name="source"/> does, durably.</returns>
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
        bool hasMore = cursor.Seek(_next);
        for (; hasMore && bytes > 0; hasMore = cursor.Next())
        {
            to.Put(cursor.Key, cursor.IsBucket ? throw new InvalidDatabaseException("a bucket of plain keys holds a nested bucket") : cursor.Value);
            bytes -= cursor.Value.Length;
        }

        write.Commit();
        _next = hasMore ? cursor.Key.ToArray() : [];
        return !hasMore;
    }
}
