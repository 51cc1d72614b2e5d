namespace Netcd.Storage.Wal;

/// <summary>Rebuilds the entries, hard state and snapshot marks from a sequence of records.</summary>
/// <param name="start">The mark that must appear among the records. Entries up to it are dropped.</param>
internal sealed class WalReplay(WalSnapshotMark start)
{
    private readonly List<WalEntry> _entries = [];
    private readonly List<WalSnapshotMark> _marks = [];
    private readonly RecordTypeCheck _types = new();
    private ReadOnlyMemory<byte>? _metadata;
    private WalHardState _state;
    private ulong _lastIndex;
    private bool _found;

    /// <summary>The encoded metadata record, which every new segment repeats.</summary>
    public ReadOnlyMemory<byte> EncodedMetadata => _metadata ?? default;

    /// <summary>Whether it refers to the data of any record. Only the entries after the mark are not copied.</summary>
    public bool HoldsData => _entries.Count > 0;

    /// <summary>Processes one record.</summary>
    /// <exception cref="WalException">The record contradicts earlier ones.</exception>
    public void Add(in WalRecord record)
    {
        switch ((WalRecordType)record.Type)
        {
            case WalRecordType.Entry:
                AddEntry(RecordTypeCheck.Checked(WalMessages.DecodeEntry(record.Data)));
                break;
            case WalRecordType.State:
                _state = _types.Checked(WalMessages.DecodeState(record.Data.Span));
                break;
            case WalRecordType.Metadata:
                if (_metadata is { } known && !known.Span.SequenceEqual(record.Data.Span))
                {
                    throw new WalException(WalFailure.MetadataConflict, "wal: conflicting metadata found");
                }

                _metadata ??= record.Data.ToArray();
                break;
            case WalRecordType.Snapshot:
                AddMark(WalMessages.DecodeMark(record.Data.Span));
                break;
            case WalRecordType.Crc:
                break;
            default:
                throw new WalException(WalFailure.UnknownRecord, $"unexpected block type {record.Type}");
        }
    }

    /// <summary>Returns the content after all records have been added.</summary>
    /// <exception cref="WalException">The mark to start from did not appear.</exception>
    public WalContent Finish()
    {
        if (!_found)
        {
            throw new WalException(WalFailure.SnapshotNotFound, "wal: snapshot not found");
        }

        return new WalContent(WalMessages.DecodeMetadata(EncodedMetadata.Span), _state, _entries, _marks, _lastIndex);
    }

    private void AddEntry(WalEntry entry)
    {
        // An entry replaces any earlier entry at its index and all entries after that. This also applies if the
        // snapshot covers the index. etcd misses that case and revives the replaced entries, whose terms can make Raft
        // vote incorrectly.
        ulong kept = entry.Index > start.Index ? entry.Index - start.Index - 1 : 0;
        if (kept > (ulong)_entries.Count)
        {
            throw new WalException(WalFailure.Gap, "wal: slice bounds out of range");
        }

        _entries.RemoveRange((int)kept, _entries.Count - (int)kept);
        if (entry.Index > start.Index)
        {
            _entries.Add(entry);
        }

        _lastIndex = entry.Index;
    }

    private void AddMark(WalSnapshotMark mark)
    {
        _marks.Add(mark);
        _lastIndex = Math.Max(_lastIndex, mark.Index);
        if (mark.Index == start.Index)
        {
            if (mark.Term != start.Term)
            {
                throw new WalException(WalFailure.SnapshotMismatch, "wal: snapshot mismatch");
            }

            _found = true;
        }
    }
}
