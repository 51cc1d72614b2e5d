using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Wal;

/// <summary>
/// Streams a range of entries from a WAL that a member may still be writing. A first pass finds the entries that a
/// later leader replaced, so no entry has to be kept in memory. The segments stay open, so they survive a purge.
/// </summary>
internal sealed class WalRange : IDisposable
{
    private readonly List<IDiskFile> _segments = [];
    private readonly List<Run> _runs = [];

    private WalRange()
    {
    }

    /// <summary>The member and the cluster that wrote the WAL.</summary>
    public WalMetadata Owner { get; private set; }

    /// <summary>Why reading stopped early, or null. A record that is being written looks like damage too.</summary>
    public WalException? Damage { get; private set; }

    /// <summary>Opens the segments that can hold the entries from one index to another.</summary>
    /// <param name="disk">The disk that holds the WAL.</param>
    /// <param name="directory">The WAL directory.</param>
    /// <param name="first">The first index.</param>
    /// <param name="last">The last index.</param>
    /// <param name="onEntry">Called with the index of each entry that the first pass reads.</param>
    /// <exception cref="IOException">There is no WAL, or it cannot be read.</exception>
    public static WalRange Open(IDisk disk, string directory, ulong first, ulong last, Action<ulong> onEntry)
    {
        var range = new WalRange();
        try
        {
            List<WalFileName> names = WalFileName.List(disk, directory, NullLog.Instance);
            foreach (WalFileName name in names.Skip(names.FindLastIndex(name => name.FirstIndex <= first)))
            {
                range._segments.Add(disk.Open(Path.Combine(directory, name.ToString()), OpenMode.Read));
            }

            range.Survey(last, onEntry);
            return range;
        }
        catch
        {
            range.Dispose();
            throw;
        }
    }

    /// <summary>Returns the term of an entry, or null if the WAL does not have that entry.</summary>
    public ulong? TermOf(ulong index) => _runs.Find(run => run.First <= index && index < run.End)?.Term;

    /// <summary>Returns the first index from the given one on that the WAL does not have.</summary>
    public ulong FirstMissing(ulong from) =>
        _runs.Aggregate(from, static (next, run) => run.First <= next ? Math.Max(next, run.End) : next);

    /// <summary>Reads entries that the WAL has. The data of each is valid only until the next one is read.</summary>
    public IEnumerable<WalEntry> Read(ulong first, ulong last)
    {
        var decoder = new RecordDecoder(_segments, reuseBlocks: true);
        int run = 0;
        for (ulong next = first; next <= last;)
        {
            if (!decoder.Next(out WalRecord record))
            {
                throw new WalException(WalFailure.Gap, $"entry {next} disappeared from the WAL while it was read");
            }

            while (_runs[run].End <= next)
            {
                run++;
            }

            // In Raft, an index and a term identify an entry.
            if (record.Type == (long)WalRecordType.Entry && WalMessages.DecodeEntry(record.Data) is var entry
                && (entry.Index, entry.Term) == (next, _runs[run].Term))
            {
                next++;
                yield return entry;
            }
        }
    }

    public void Dispose() => _segments.ForEach(static segment => segment.Dispose());

    private void Survey(ulong last, Action<ulong> onEntry)
    {
        var decoder = new RecordDecoder(_segments, reuseBlocks: true);
        try
        {
            while (decoder.Next(out WalRecord record))
            {
                switch ((WalRecordType)record.Type)
                {
                    case WalRecordType.Metadata:
                        Owner = WalMessages.DecodeMetadata(record.Data.Span);
                        break;
                    case WalRecordType.Entry:
                        WalEntry entry = WalMessages.DecodeEntry(record.Data);
                        Add(entry);
                        onEntry(entry.Index);
                        break;
                    case WalRecordType.State when WalMessages.DecodeState(record.Data.Span).Commit > last:
                        return;
                }
            }
        }
        catch (WalException e)
        {
            Damage = e;
        }
    }

    /// <summary>An entry replaces any earlier one at its index, and all entries after that.</summary>
    private void Add(WalEntry entry)
    {
        while (_runs is [.., var replaced] && replaced.First >= entry.Index)
        {
            _runs.RemoveAt(_runs.Count - 1);
        }

        Run? newest = _runs.Count > 0 ? _runs[^1] : null;
        newest?.End = Math.Min(newest.End, entry.Index);
        if (newest?.End != entry.Index || newest.Term != entry.Term)
        {
            _runs.Add(newest = new Run(entry.Index, entry.Term));
        }

        newest.End = entry.Index + 1;
    }

    /// <summary>Consecutive entries of one term, up to but excluding <see cref="End"/>.</summary>
    private sealed record Run(ulong First, ulong Term)
    {
        public ulong End { get; set; }
    }
}
