using Netcd.Primitives;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.State.Backend;

/// <summary>
/// A reference-counted bolt read transaction that all readers of one commit share. It ends once a later commit is
/// published and the last reader has released it. A reader that arrives after that must use the newer one.
/// </summary>
internal sealed class CommittedPages
{
    private readonly ReadTransaction _read;
    private readonly ReadBucket _keys;
    private readonly Gauge _open;
    private int _users = 1;

    public CommittedPages(ReadTransaction read, Gauge open)
    {
        _read = read;
        _open = open;
        open.Add(1);
        Invariant.That(read.TryGetBucket(BucketNames.Of(BucketId.Key), out _keys), "the database has no bucket \"key\"");
    }

    public ReadTransaction Read => _read;

    public ReadBucket Keys => _keys;

    /// <summary>Locates the value of a revision, as one of a series of lookups.</summary>
    public bool TryLocate(Revision revision, scoped ref LeafPosition position, out StoredValue stored)
    {
        Span<byte> key = stackalloc byte[RevisionKey.Length];
        RevisionKey.Write(key, revision);
        return _keys.TryLocate(key, ref position, out stored);
    }

    /// <summary>
    /// Prefetches the revisions that a series will look up next. Consecutive revisions are skipped, because they are
    /// usually on the same page as their predecessor.
    /// </summary>
    public void Announce(ReadOnlySpan<Revision> revisions, scoped ref LeafPosition position)
    {
        Span<byte> key = stackalloc byte[RevisionKey.Length];
        for (int i = 1; i < revisions.Length && _keys.IsWorthAnnouncing; i++)
        {
            if (revisions[i].Main - revisions[i - 1].Main is not (0 or 1))
            {
                RevisionKey.Write(key, revisions[i]);
                _keys.Announce(key, ref position);
            }
        }
    }

    public bool TryAcquire()
    {
        int users = Volatile.Read(ref _users);
        while (users > 0)
        {
            int seen = Interlocked.CompareExchange(ref _users, users + 1, users);
            if (seen == users)
            {
                return true;
            }

            users = seen;
        }

        return false;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0)
        {
            _open.Add(-1);
            _read.Dispose();
        }
    }
}
