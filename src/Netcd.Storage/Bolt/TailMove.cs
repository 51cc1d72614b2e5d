using Netcd.Storage.Bolt.Tree;

namespace Netcd.Storage.Bolt;

/// <summary>
/// Vacates the end of the file so that it can be truncated. Each step marks some pages near the end as changed, so that
/// the commit rewrites them to free space nearer the start. The data does not change. Only top-level buckets are
/// processed, and only the writer may use this class.
/// </summary>
internal sealed class TailMove
{
    private readonly ulong _limit;
    private byte[] _bucket = [];
    private byte[] _key = [];

    internal TailMove(ulong limit) => _limit = limit;

    /// <summary>Whether all buckets have been processed.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Moves the next pages. Call it before the transaction changes anything else.</summary>
    /// <param name="write">The transaction.</param>
    /// <param name="pages">The maximum number of leaf pages to move.</param>
    public void Continue(WriteTransaction write, int pages)
    {
        BoltCursor buckets = write.Root.OpenCursor();
        for (bool found = buckets.Seek(_bucket); found; found = buckets.Next())
        {
            byte[] name = buckets.Key.ToArray();
            if (!buckets.IsBucket || !write.TryGetBucket(name, out WriteBucket? bucket) || bucket.StoredRoot.Page == 0)
            {
                continue;
            }

            var search = new HighPages(write.Snapshot, _limit, pages);
            search.Find(bucket.StoredRoot.Page, name.AsSpan().SequenceEqual(_bucket) ? _key : default);
            foreach (byte[] key in search.Keys)
            {
                bucket.Touch(key);
            }

            pages -= search.Keys.Count;
            if (search.Next is { } next)
            {
                (_bucket, _key) = (name, next);
                return;
            }
        }

        IsDone = true;
    }
}
