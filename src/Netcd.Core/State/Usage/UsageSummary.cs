using System.Buffers;
using Google.Protobuf;
using Netcd.Protocol.Sharing;

namespace Netcd.Core.State.Usage;

/// <summary>
/// Groups keys, which must arrive in order, by the first directory in which they differ. It keeps only the largest
/// groups, so its memory does not depend on the number of keys.
/// </summary>
internal sealed class UsageSummary(UsageRequest request)
{
    private const int MaxEntries = 1000;
    private const int HistoryKeys = 10;
    private const int MaxNameBytes = 2048;

    private readonly int _limit = Math.Clamp(request.Limit, 1, MaxEntries);
    private readonly PriorityQueue<UsageEntry, long> _largest = new();
    private readonly PriorityQueue<UsageEntry, long> _mostHistory = new();
    private readonly ArrayBufferWriter<byte> _name = new();

    // The directory that all keys so far have in common.
    private byte[]? _common;
    private bool _isPrefix;
    private long _groups;
    private KeyUsage _group;
    private KeyUsage _total;

    /// <summary>Returns whether a key belongs to the same group as the previous one.</summary>
    public bool Continues(ReadOnlySpan<byte> key) => _isPrefix && key.StartsWith(_name.WrittenSpan);

    /// <summary>Adds the next key. If its history is only a guess, it is not listed for its history.</summary>
    public void Add(ReadOnlySpan<byte> key, in KeyUsage usage, bool isGuess = false)
    {
        if (!Continues(key))
        {
            _common ??= DirectoryOf(key);
            if (!key.StartsWith(_common))
            {
                MoveUp(_common, DirectoryOf(key[..key.CommonPrefixLength(_common)]));
            }

            EndGroup();
            BeginGroup(key);
        }

        _group += usage;
        _total += usage;
        if (!isGuess && usage.HistoryBytes > 0 && MakeRoom(_mostHistory, HistoryKeys, usage.HistoryBytes))
        {
            _mostHistory.Enqueue(EntryOf(key, isPrefix: false, usage), usage.HistoryBytes);
        }
    }

    public UsageResponse Finish(bool isEstimate)
    {
        EndGroup();
        return new UsageResponse
        {
            Total = EntryOf(request.Prefix.Span, isPrefix: true, _total),
            Entries = { Ranked(_largest) },
            MostHistory = { Ranked(_mostHistory) },
            Omitted = _groups - _largest.Count,
            IsEstimate = isEstimate,
        };
    }

    private static IEnumerable<UsageEntry> Ranked(PriorityQueue<UsageEntry, long> queue) =>
        queue.UnorderedItems.OrderByDescending(static item => item.Priority).Select(static item => item.Element);

    private static bool MakeRoom(PriorityQueue<UsageEntry, long> queue, int limit, long size) =>
        queue.Count < limit || (queue.TryPeek(out _, out long least) && size > least && queue.TryDequeue(out _, out _));

    private static UsageEntry EntryOf(ReadOnlySpan<byte> name, bool isPrefix, in KeyUsage usage) => new()
    {
        Name = ByteString.CopyFrom(name[..Math.Min(name.Length, MaxNameBytes)]),
        IsPrefix = isPrefix || name.Length > MaxNameBytes,
        Keys = usage.Keys,
        LiveBytes = usage.LiveBytes,
        HistoryBytes = usage.HistoryBytes,
        Revisions = usage.Revisions,
    };

    private byte[] DirectoryOf(ReadOnlySpan<byte> key) =>
        key[..Math.Max(request.Prefix.Length, key.LastIndexOf((byte)'/') + 1)].ToArray();

    // Neither a leading slash nor the root of Kubernetes is a useful group.
    private int LevelStart(ReadOnlySpan<byte> key) =>
        Math.Max(_common!.Length, key.StartsWith("/registry/"u8) ? "/registry/".Length : key.StartsWith("/"u8) ? 1 : 0);

    // The keys differ at a higher level than was known, where all earlier keys form a single group.
    private void MoveUp(byte[] from, byte[] to)
    {
        _common = to;
        if (LevelStart(from) < from.Length)
        {
            _largest.Clear();
            BeginGroup(from);
            (_group, _groups) = (_total, 1);
        }
    }

    private void BeginGroup(ReadOnlySpan<byte> key)
    {
        int start = LevelStart(key);
        int slash = key[start..].IndexOf((byte)'/');
        (_isPrefix, _group, _groups) = (slash >= 0, default, _groups + 1);
        _name.ResetWrittenCount();
        _name.Write(_isPrefix ? key[..(start + slash + 1)] : key);
    }

    private void EndGroup()
    {
        long size = _group.LiveBytes + _group.HistoryBytes;
        if (_groups > 0 && MakeRoom(_largest, _limit, size))
        {
            _largest.Enqueue(EntryOf(_name.WrittenSpan, _isPrefix, _group), size);
        }
    }
}
