using System.Buffers;
using System.Runtime.InteropServices;
using Netcd.Core.State.Backend;
using Netcd.Protocol.Codec;
using Netcd.Storage.Bolt;

namespace Netcd.Core.State.Mvcc;

/// <summary>What the key index needs of consecutive records. One thread fills it, and another then reads it.</summary>
internal sealed class RecordBatch
{
    private const int MaxRecords = 16_384;
    private const int MaxScannedBytes = 16 << 20;

    private readonly List<Record> _records = [];
    private readonly ArrayBufferWriter<byte> _keys = new();

    public ReadOnlySpan<Record> Records => CollectionsMarshal.AsSpan(_records);

    /// <summary>The revision at which the next batch begins, or null if this is the last one.</summary>
    public Revision? Next { get; private set; }

    public ReadOnlySpan<byte> KeyOf(in Record record) => _keys.WrittenSpan.Slice(record.KeyAt, record.KeyLength);

    /// <summary>Replaces the content with the records from a revision on, and returns this batch.</summary>
    /// <exception cref="InvalidDataException">A record is malformed.</exception>
    public RecordBatch Fill(BackendSnapshot snapshot, Revision from, ref BoltCursor? place)
    {
        _records.Clear();
        _keys.ResetWrittenCount();
        Next = null;
        long scanned = 0;
        snapshot.ScanRevisions(from, long.MaxValue, (revision, isTombstone, pair) =>
        {
            if (_records.Count >= MaxRecords || scanned >= MaxScannedBytes)
            {
                Next = revision;
                return false;
            }

            scanned += pair.Length;
            Add(revision, isTombstone, pair);
            return true;
        }, ref place);
        return this;
    }

    private void Add(Revision revision, bool isTombstone, ReadOnlySpan<byte> pair)
    {
        if (!KeyValueView.TryParse(pair, out KeyValueView view))
        {
            throw new InvalidDataException(
                $"the record of revision {revision.Main} in bucket \"key\" is not a key-value pair");
        }

        _records.Add(new Record(
            revision, isTombstone, _keys.WrittenCount, view.Key.Length, view.CreateRevision, view.Version, view.Lease,
            Fingerprint.OfRecord(pair)));
        _keys.Write(view.Key);
    }

    /// <summary>A record without its value.</summary>
    internal readonly record struct Record(
        Revision Revision, bool IsTombstone, int KeyAt, int KeyLength, long Created, long Version, long Lease,
        long Hash);
}
