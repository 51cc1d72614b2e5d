using Netcd.Core.State.Auth;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Sharing;

namespace Netcd.Core.State.Usage;

/// <summary>
/// Measures the readable keys below a prefix with their history. The index has the counts, but each size takes a
/// database lookup, so a large scan reads a sample and assumes that a record is as large as its last sampled neighbor.
/// </summary>
internal sealed class UsageScan(MvccStore store, UsageRequest request, Permit permit)
    : PrefixScan(store, request.Prefix.ToByteArray())
{
    private const int SampledRecords = 50_000;
    private const int ExactRecords = 20_000;
    private const int ExactRecordsPerGroup = 64;

    private readonly UsageSummary _summary = new(request);
    private readonly long _stride = Math.Max(1, (store.LiveKeys + store.Index.HistoryCount) / SampledRecords);
    private long _records;
    private long _recordsInGroup;
    private int _extraReads;
    private long _liveLength;
    private long _oldLength;
    private bool _isEstimate;

    public UsageResponse Finish() => _summary.Finish(_isEstimate);

    protected override void Visit(in ReadState state, ReadOnlySpan<byte> key, in KeyState entry)
    {
        if (permit.Read(key, []) != EtcdError.None)
        {
            return;
        }

        _recordsInGroup = _summary.Continues(key) ? _recordsInGroup : 0;
        KeyUsage usage = HistoryOf(state, key.Length, entry, out bool isGuess);
        if (LiveRevision(state, key, entry) is { } revision)
        {
            _liveLength = IsSampled() ? ValueLength(state, revision) : _liveLength;
            usage += new KeyUsage(1, key.Length + _liveLength);
        }

        if (usage != default)
        {
            _summary.Add(key, usage, isGuess);
        }
    }

    private KeyUsage HistoryOf(in ReadState state, int keyLength, in KeyState entry, out bool isGuess)
    {
        long revisions = !entry.IsLive && entry.Modified > state.Compacted ? 1 : 0;
        (long puts, long read, long bytes) = (0, 0, 0);
        long place = entry.History;
        while (state.Index.TryGetSuperseded(place, out HistoryNode node) && node.SupersededBy > state.Compacted)
        {
            revisions++;
            if (!node.IsTombstone && (++puts == _stride || IsSampled()))
            {
                (read, bytes) = (read + 1, bytes + ValueLength(state, new(node.Main, node.Sub)));
            }

            place = node.Previous < place ? node.Previous : HistoryLog.None;
        }

        // A key with a long history is always sampled, so it does not represent the neighbors that are not.
        _oldLength = read > 0 && puts < _stride ? bytes / read : _oldLength;
        isGuess = read == 0 && puts > 0;
        long values = read > 0 ? (long)(bytes * ((double)puts / read)) : puts * _oldLength;
        return new KeyUsage(0, 0, values + (revisions * keyLength), revisions);
    }

    private bool IsSampled()
    {
        // Multiplicative hashing keeps the sample from following a regular pattern in the keys.
        long hash = (long)(unchecked((ulong)++_records * 0x9E3779B97F4A7C15) >> 32);
        bool isSampled = _records <= ExactRecords
            || (hash * _stride) >> 32 == 0
            || (_recordsInGroup++ < ExactRecordsPerGroup && _extraReads++ < ExactRecords);
        _isEstimate |= !isSampled;
        return isSampled;
    }
}
