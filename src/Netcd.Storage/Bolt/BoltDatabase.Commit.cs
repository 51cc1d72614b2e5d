using Netcd.Primitives;
using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Space;
using Netcd.Storage.Bolt.Tree;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Failpoints;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Bolt;

/// <summary>
/// Commits a transaction by writing its pages to free space, syncing, writing one meta page, and syncing again.
/// <para>
/// Until the meta page is written, the file still shows the old state. A commit never overwrites a page that either
/// meta page refers to, so a crash at any point leaves a valid state.
/// </para>
/// </summary>
internal sealed partial class BoltDatabase
{
    private const long RemapStep = 1L << 30;

    /// <summary>The phase durations of the last commit. Only the committing thread may read this.</summary>
    public CommitTimes LastCommit { get; private set; }

    internal void Commit(WriteTransaction writer)
    {
        Invariant.That(ReferenceEquals(writer, _writer), "bolt: commit of a transaction that is not open");
        try
        {
            List<ulong> live = LiveStates();
            _space!.Begin(writer.Id, live);
            var plan = new CommitPlan(_space, writer.Snapshot.Meta.HighWater, PageSize, Options.Clock);
            long began = plan.Begin();
            bool hasChanged = writer.Root.Store(plan);
            TimeSpan stored = Options.Clock?.GetElapsedTime(began) ?? TimeSpan.Zero;
            if (hasChanged || _needsMeta)
            {
                Publish(Write(writer, plan, live));
                Shrink();
            }

            TimeSpan all = Options.Clock?.GetElapsedTime(began) ?? TimeSpan.Zero;
            LastCommit = new CommitTimes(plan.Rebalance, stored - plan.Rebalance, all - stored);
        }
        catch (Exception e)
        {
            throw Fail(e);
        }
    }

    /// <summary>
    /// Returns the IDs of the states whose pages must be kept, in ascending order: the newest state, the one that the
    /// other meta page refers to, and all that have readers.
    /// </summary>
    private List<ulong> LiveStates()
    {
        _replaced.RemoveAll(static state => state.IsDead);
        ulong newest = Current.Meta.TransactionId;
        var live = new List<ulong>(_replaced.Count + 2);
        foreach (Snapshot state in _replaced)
        {
            if (state.Meta.TransactionId + 1 < newest)
            {
                live.Add(state.Meta.TransactionId);
            }
        }

        if (newest > 0)
        {
            live.Add(newest - 1);
        }

        live.Add(newest);
        return live;
    }

    private Meta Write(WriteTransaction writer, CommitPlan plan, List<ulong> live)
    {
        Meta old = writer.Snapshot.Meta;
        List<PageRun> freed = writer.DirtyPages.Freed;
        if (old.FreelistPage != PageLayout.NoFreelist)
        {
            uint pages = (uint)(writer.Snapshot.RawPage(old.FreelistPage).Length / PageSize);
            freed.Add(new PageRun(old.FreelistPage, pages));
        }

        _space!.GiveUp(freed, live);
        foreach (PageRun run in freed)
        {
            _ledger?.Remove(run);
        }

        PageRun freelist = Options.NoFreelistSync ? default : plan.Allocate(FreelistPage.SizeOf(_space.FreePages + _space.HeldPages));
        ulong highWater = _space.CutEnd(plan.HighWater, (ulong)(Options.GrowthStep / PageSize));
        Grow((long)highWater * PageSize);

        _pageWriter.Begin(writer.SyncsInSlices && !Options.NoSync);
        plan.Write(_pageWriter);
        if (freelist.Length > 0)
        {
            var all = new PageBitmap();
            _space.CopyTo(all);
            FreelistPage.Write(_pageWriter, freelist, all, PageSize);
        }

        _pageWriter.Flush();
        Failpoint.Reach("beforeSyncDataPages");
        Sync();

        Meta meta = old with
        {
            RootPage = writer.Root.StoredRoot.Page,
            RootSequence = writer.Root.Sequence,
            FreelistPage = freelist.Length > 0 ? freelist.Start : PageLayout.NoFreelist,
            HighWater = highWater,
            TransactionId = writer.Id,
            Stamp = Stamp,
            Digest = _ledger?.Digest,
            LacksMark = false,
        };
        Failpoint.Fail("beforeWriteMetaError");
        WriteMeta(meta);
        _needsMeta = false;
        SaveChecksums(isWhole: false);
        Failpoint.Reach("beforeSyncMetaPage");
        Sync();
        return meta;
    }

    private void WriteMeta(Meta meta)
    {
        ulong id = meta.TransactionId % 2;
        Span<byte> page = stackalloc byte[PageSize];
        page.Clear();
        meta.Write(page, id);
        _file.Value.Write(page, (long)id * PageSize);
    }

    /// <summary>Grows the file, and the mapping if necessary, to at least <paramref name="needed"/> bytes.</summary>
    private void Grow(long needed)
    {
        if (needed <= _fileSize)
        {
            return;
        }

        Failpoint.Fail("lackOfDiskSpace");
        long length = needed + PageSize + Options.GrowthStep;
        Failpoint.Fail("resizeFileError");
        _file.Value.SetLength(length);
        Volatile.Write(ref _fileSize, length);
        if (length > _mapping.Value.Reserved)
        {
            Failpoint.Fail("mapError");

            // Open read transactions keep the old mapping until they end.
            RefCounted<IFileMapping> larger = Map(_file.Value, length, length + Math.Min(length, RemapStep), PageSize);
            _mapping.Release();
            _mapping = larger;
        }
    }

    /// <summary>
    /// Truncates the file after the last page of any live state, including states with readers and that of the other
    /// meta page. It leaves room to grow.
    /// </summary>
    private void Shrink()
    {
        ulong pages = Current.Meta.HighWater;
        foreach (Snapshot state in _replaced)
        {
            pages = state.IsDead && state.Meta.TransactionId + 1 < Current.Meta.TransactionId ? pages : Math.Max(pages, state.Meta.HighWater);
        }

        long length = ((long)pages * PageSize) + PageSize + Options.GrowthStep;
        if (_isCut && _fileSize > length + Options.GrowthStep)
        {
            try
            {
                _file.Value.SetLength(length);
                Volatile.Write(ref _fileSize, length);
            }
            catch (IOException e)
            {
                // Windows cannot truncate a mapped file. The free space is still reused.
                _isCut = false;
                _log.Warn(
                    "failed to truncate the database file; its free space will be reused",
                    [("path", Path), ("error", e.Message)]);
            }
        }
    }

    private void Publish(Meta meta)
    {
        Snapshot old = Current;
        var next = new Snapshot(meta, _file, _mapping, _space!.FreePages + _space.HeldPages)
        {
            Lookups = old.Lookups ?? LookupsFor(_file.Value, meta, Options),
            Checksums = old.Checksums,
        };
        _replaced.Add(old);
        Volatile.Write(ref _current, next);
        old.Release();
    }

    private void Sync()
    {
        if (!Options.NoSync)
        {
            _file.Value.SyncData();
        }
    }

    private DatabaseFailedException Fail(Exception cause)
    {
        _failure = cause;
        Snapshot? current = Interlocked.Exchange(ref _current, null);
        if (current is not null)
        {
            current.Release();
            _mapping.Release();
            _file.Release();
        }

        _log.Error("failed to commit to the database", [("path", Path), ("error", cause)]);
        return new DatabaseFailedException($"{Path}: commit failed: {cause.Message}", cause);
    }
}
