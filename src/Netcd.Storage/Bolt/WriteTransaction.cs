using System.Diagnostics.CodeAnalysis;
using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Tree;

namespace Netcd.Storage.Bolt;

/// <summary>
/// The database's only write transaction. It may move between threads, but is not thread-safe. Nothing is written to
/// disk before <see cref="Commit"/>.
/// </summary>
internal sealed class WriteTransaction : BoltTransaction
{
    private readonly BoltDatabase _database;

    internal WriteTransaction(BoltDatabase database, Snapshot snapshot, Arena arena, EntrySlab slab)
        : base(snapshot)
    {
        _database = database;
        DirtyPages = new DirtyPages(snapshot, arena, slab);
        Root = new WriteBucket(this, null, [], new BucketRoot { Page = snapshot.Meta.RootPage, Sequence = snapshot.Meta.RootSequence }, database.Options.FillPercent);
    }

    /// <summary>The ID that this commit will have.</summary>
    public ulong Id => Snapshot.Meta.TransactionId + 1;

    /// <summary>The bucket that holds the top-level buckets. It cannot contain keys.</summary>
    public WriteBucket Root { get; }

    /// <summary>
    /// Whether the commit syncs its pages in slices. It then takes longer, but delays the syncs of other files on the
    /// same disk less. It is atomic either way.
    /// </summary>
    public bool SyncsInSlices { get; set; }

    internal DirtyPages DirtyPages { get; }

    internal double DefaultFillPercent => _database.Options.FillPercent;

    /// <summary>Finds a top-level bucket. Every call returns the same object.</summary>
    public bool TryGetBucket(ReadOnlySpan<byte> name, [NotNullWhen(true)] out WriteBucket? bucket) => Root.TryGetBucket(name, out bucket);

    /// <summary>Creates a top-level bucket.</summary>
    /// <exception cref="InvalidOperationException">The name is taken.</exception>
    /// <exception cref="ArgumentException">The name is empty or longer than 32768 bytes.</exception>
    public WriteBucket CreateBucket(ReadOnlySpan<byte> name) => Root.CreateBucket(name);

    /// <summary>Finds or creates a top-level bucket.</summary>
    /// <exception cref="ArgumentException">The name is empty or longer than 32768 bytes.</exception>
    public WriteBucket GetOrCreateBucket(ReadOnlySpan<byte> name) => Root.TryGetBucket(name, out WriteBucket? bucket) ? bucket : Root.CreateBucket(name);

    /// <summary>Deletes a top-level bucket and its contents. Returns false if it does not exist.</summary>
    public bool DeleteBucket(ReadOnlySpan<byte> name) => Root.DeleteBucket(name);

    /// <summary>
    /// Makes the changes durable, then makes them visible to new read transactions, and ends the transaction. If there
    /// are no changes, nothing is written.
    /// </summary>
    /// <exception cref="DatabaseFailedException">A write or sync failed, and the database is now unusable.</exception>
    public void Commit()
    {
        try
        {
            _database.Commit(this);
        }
        finally
        {
            Dispose();
        }
    }

    private protected override void End()
    {
        if (_database.TryEnd(this))
        {
            DirtyPages.Retire();
            base.End();
        }
    }
}
