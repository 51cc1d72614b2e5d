using Netcd.Storage.Bolt.Checksums;
using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Bolt;

/// <summary>Keeps and verifies the checksums of the pages if <see cref="BoltOptions.Checksums"/> is set.</summary>
internal sealed partial class BoltDatabase
{
    private readonly IDisk _disk;
    private readonly ChecksumLedger? _ledger;
    private string? _checksumPath;
    private bool _isChecksumFileFailing;

    // Whether the next commit must write a meta page even if nothing has changed.
    private bool _needsMeta;

    /// <summary>
    /// Makes readers verify each page again. A page that has passed is trusted until then, because it is in the page
    /// cache, so call this several times a second. Thread-safe.
    /// </summary>
    public void ForgetVerifiedPages() => _ledger?.Sums.Forget();

    /// <summary>
    /// Starts a read transaction whose image is verified as it is read, and has zeros in place of free pages. It must
    /// not be called during a commit.
    /// </summary>
    public ReadTransaction BeginImage() => new(AcquireCurrent()) { UsedPages = _ledger?.Used.Clone() };

    /// <summary>Writes the checksums to a file and keeps them there. It must not be called during a commit.</summary>
    public void KeepChecksumsIn(string path)
    {
        _checksumPath = path;
        SaveChecksums(isWhole: true);
    }

    /// <summary>
    /// Verifies pages as they are on the disk, and reports damage to <see cref="BoltOptions.OnDamage"/>. A writable
    /// database writes a page again instead if memory still has an intact copy. It must not be called during a commit.
    /// </summary>
    /// <param name="uncached">The database file, from <see cref="IDisk.OpenUncached"/>.</param>
    /// <param name="offset">Where to begin, which is a multiple of the page size.</param>
    /// <param name="buffer">Its length, a multiple of the page size, determines how much is verified.</param>
    /// <returns>The number of pages that were written again.</returns>
    /// <exception cref="IOException">A page could not be written.</exception>
    public int Scrub(IDiskFile uncached, long offset, Span<byte> buffer)
    {
        buffer = buffer[..(int)Math.Clamp(Size - offset, 0, buffer.Length)];
        bool isRead = PageProbe.TryRead(uncached, buffer, offset);
        int rewritten = 0;
        for (int at = 0; at < buffer.Length && _ledger is not null; at += PageSize)
        {
            ulong id = (ulong)((offset + at) / PageSize);
            Span<byte> page = buffer.Slice(at, PageSize);
            bool isMeta = id < PageLayout.FirstDataPage;
            if (isMeta ? Options.ReadOnly : !_ledger.Used.Contains(id))
            {
                continue;
            }

            bool isReadable = isRead || PageProbe.TryRead(uncached, page, offset + at);
            if (isMeta && !(isReadable && IsIntactMeta(id, page)))
            {
                RewriteMetas();
                rewritten++;
            }
            else if (!isMeta && !(isReadable && PageChecksums.Of(page) == _ledger.Sums[id]))
            {
                rewritten += TryRewrite(id, page) ? 1 : 0;
            }
        }

        return rewritten;
    }

    // The newest state is usually on the page that its ID selects, but in an image it is always on page 0.
    private bool IsIntactMeta(ulong id, ReadOnlySpan<byte> page) =>
        Meta.TryRead(page, out Meta? meta, out _)
        && (id != Current.Meta.TransactionId % 2 || meta == Current.Meta
            || meta == Current.Meta with { TransactionId = Current.Meta.TransactionId - 1 });

    private void RewriteMetas()
    {
        for (int i = 0; i < 2; i++)
        {
            _needsMeta = true;
            BeginWrite().Commit();
        }
    }

    private bool TryRewrite(ulong id, Span<byte> page)
    {
        bool isReadable = PageProbe.TryRead(_file.Value, page, (long)id * PageSize);
        if (!isReadable || Options.ReadOnly || PageChecksums.Of(page) != _ledger!.Sums[id])
        {
            _ledger!.Sums.Report(id, isReadable ? "does not match its checksum" : PageProbe.Problem);
            return false;
        }

        _file.Value.Write(page, (long)id * PageSize);
        Sync();
        return true;
    }

    private void SaveChecksums(bool isWhole)
    {
        if (_checksumPath is null || _ledger is null)
        {
            return;
        }

        try
        {
            _ledger.Save(_disk, _checksumPath, isWhole || _isChecksumFileFailing);
            _isChecksumFileFailing = false;
        }
        catch (IOException e)
        {
            if (!_isChecksumFileFailing)
            {
                _log.Warn(
                    "failed to save the page checksums; the next startup may take longer",
                    [("path", _checksumPath), ("error", e.Message)]);
            }

            _isChecksumFileFailing = true;
        }
    }
}
