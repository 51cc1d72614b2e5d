using System.Buffers;
using Netcd.Backup.Format;
using Netcd.Core.State.Backend;

namespace Netcd.Backup.Recording;

/// <summary>
/// Holds the changes of one timeline until they are in the store. It never makes its writer wait: when too much is held, it closes.
/// One writer at a time; everything else is thread-safe.
/// </summary>
internal sealed class ChangeBuffer : IBackendJournal
{
    private const int BlockBytes = 64 << 10;
    private const int MinSegmentBytes = 1 << 20;
    private const int MaxSegmentBytes = 8 << 20;
    private const string OutOfMemory = "there was not enough memory for the changes";

    private readonly Lock _gate = new();
    private readonly TimeProvider _clock;
    private readonly long _maxBytes;
    private readonly (DateTimeOffset Time, long Timestamp) _origin;
    private ArrayBufferWriter<byte> _entry = new();
    private long _entryRevision;
    private List<ArrayBufferWriter<byte>> _blocks = [];
    private TaskCompletionSource _due = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _position;
    private long _revision;
    private long _uncutBytes;
    private long _heldBytes;
    private volatile string? _closedBecause;

    internal ChangeBuffer(TimeProvider clock, long maxBytes) => (_clock, _maxBytes, _origin) = (clock, maxBytes, (clock.GetUtcNow(), clock.GetTimestamp()));

    /// <summary>Position of the last change.</summary>
    public long Position => Volatile.Read(ref _position);

    /// <summary>Why it takes no more changes; null while it does.</summary>
    public string? ClosedBecause => _closedBecause;

    /// <summary>Position before its first change.</summary>
    internal long Start { get; private set; }

    /// <summary>The revision before its first change.</summary>
    internal long StartRevision { get; private set; }

    /// <summary>Returns the fingerprint after the writer's last change. The source sets it before it begins.</summary>
    internal Func<long>? Fingerprint { get; set; }

    internal long? StartFingerprint { get; private set; }

    /// <summary>Two timelines of one source with the same number follow one database that was not replaced.</summary>
    internal int? Continuity { get; set; }

    /// <summary>The time of this timeline, which does not follow jumps of the calendar.</summary>
    internal DateTimeOffset Now => _origin.Time + _clock.GetElapsedTime(_origin.Timestamp);

    /// <summary>Ends when a segment is full or the buffer is closed. For the caller of <see cref="Cut"/>.</summary>
    internal Task Due => _due.Task;

    /// <summary>Whether changes arrive faster than they are stored.</summary>
    internal bool IsBehind => Volatile.Read(ref _heldBytes) > SegmentBytes * 3 / 2;

    /// <summary>A time just before a graceful stop up to which the buffer has every change, or null.</summary>
    internal DateTimeOffset? ConfirmedAtStop { get; private set; }

    // A segment is due well before the buffer is full, so that a store that keeps up causes no gap.
    private long SegmentBytes => Math.Clamp(_maxBytes / 4, MinSegmentBytes, MaxSegmentBytes);

    /// <summary>Says where the changes begin. Before the first.</summary>
    public void Begin(long position, long revision) =>
        (Start, StartRevision, _position, _revision, _entryRevision, StartFingerprint) =
            (position, revision, position, revision, revision, Fingerprint?.Invoke());

    /// <inheritdoc/>
    public void Put(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (bucket == BucketId.Key && RevisionKey.TryRead(key, out Revision revision, out _))
        {
            _entryRevision = revision.Main;
        }

        Append(bucket, key, value, isDelete: false);
    }

    /// <inheritdoc/>
    public void Delete(BucketId bucket, ReadOnlySpan<byte> key) => Append(bucket, key, [], isDelete: true);

    /// <inheritdoc/>
    public void EndEntry(ulong index)
    {
        if ((long)index > _position + 1)
        {
            Close($"the changes between positions {_position} and {index} were not seen");
        }
        else if (_entry.WrittenCount > 0 && Fingerprint is not null)
        {
            RecordedState.Write(this, Fingerprint());
        }

        lock (_gate)
        {
            if (_closedBecause is null
                && (_entry.WrittenCount == 0 || TryAdd(new((long)index, _entryRevision, Now, _entry.WrittenMemory))))
            {
                _revision = _entryRevision;
                Volatile.Write(ref _position, (long)index);
            }
        }

        _entry.ResetWrittenCount();
        if (_entry.Capacity > SegmentBytes)
        {
            _entry = new();
        }
    }

    /// <inheritdoc/>
    public void OnReplacing() => Close("this member fell behind and got a snapshot from its leader");

    /// <summary>Ends the timeline behind the last whole entry. The first reason counts.</summary>
    public void Close(string reason)
    {
        lock (_gate)
        {
            _closedBecause ??= reason;
            _due.TrySetResult();
        }
    }

    /// <summary>Sets <see cref="ConfirmedAtStop"/>, unless the buffer is closed and may have missed changes.</summary>
    internal void ConfirmAtStop(DateTimeOffset time)
    {
        lock (_gate)
        {
            ConfirmedAtStop = _closedBecause is null ? time : ConfirmedAtStop;
        }
    }

    /// <summary>Takes what has come since the last cut. It counts as held until <see cref="Release"/>.</summary>
    internal (long Position, long Revision, ReadOnlyMemory<byte>[] Blocks) Cut()
    {
        lock (_gate)
        {
            ReadOnlyMemory<byte>[] blocks = [.. _blocks.Select(static block => block.FreeCapacity > block.WrittenCount ? block.WrittenSpan.ToArray() : block.WrittenMemory)];
            (_blocks, _uncutBytes) = ([], 0);
            if (_closedBecause is null)
            {
                _due = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            return (_position, _revision, blocks);
        }
    }

    /// <summary>Blocks of a cut are in the store.</summary>
    internal void Release(ReadOnlyMemory<byte>[] blocks) => Interlocked.Add(ref _heldBytes, -blocks.Sum(static block => (long)block.Length));

    private void Append(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isDelete)
    {
        if (_closedBecause is not null)
        {
            return;
        }

        try
        {
            ChangeRecord.AppendWrite(_entry, bucket, key, value, isDelete);
        }
        catch (OutOfMemoryException)
        {
            // This runs in the apply loop, where an exception would stop the member.
            Close(OutOfMemory);
        }

        if (Volatile.Read(ref _heldBytes) + _entry.WrittenCount > _maxBytes)
        {
            Close("the changes that were waiting for upload exceeded their memory limit");
        }
    }

    private bool TryAdd(in ChangeRecord record)
    {
        try
        {
            if (_blocks.Count == 0 || _blocks[^1].FreeCapacity < record.Size)
            {
                _blocks.Add(new ArrayBufferWriter<byte>(Math.Max(BlockBytes, record.Size)));
            }
        }
        catch (OutOfMemoryException)
        {
            Close(OutOfMemory);
            return false;
        }

        record.AppendTo(_blocks[^1]);
        Interlocked.Add(ref _heldBytes, record.Size);
        _uncutBytes += record.Size;
        if (_uncutBytes >= SegmentBytes)
        {
            _due.TrySetResult();
        }

        return true;
    }
}
