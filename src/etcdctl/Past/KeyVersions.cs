using System.Buffers;
using System.Runtime.InteropServices;
using Google.Protobuf;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Past;

/// <summary>A change that <see cref="KeyVersions"/> holds.</summary>
/// <param name="Position">Where it is stored. A later change has a greater position.</param>
/// <param name="Revision">Its revision.</param>
/// <param name="Length">The length of the stored pair.</param>
/// <param name="IsDeletion">Whether it deleted the key.</param>
internal readonly record struct KeyVersion(long Position, long Revision, int Length, bool IsDeletion);

/// <summary>
/// Takes changes in the order of time and returns them by key. It sorts in temporary files, because a backup can have
/// more keys than fit into memory.
/// </summary>
/// <param name="runBytes">About how much memory is sorted at a time.</param>
internal sealed class KeyVersions(int runBytes = 16 << 20) : IDisposable
{
    private const int EntryBytes = 64;
    private const int ChunkBytes = 16 << 10;

    private static readonly Comparer<Entry> Order = Comparer<Entry>.Create(static (a, b) =>
        a.Key.Span.SequenceCompareTo(b.Key.Span) is not 0 and var order
            ? order
            : a.Version.Position.CompareTo(b.Version.Position));

    private readonly ValueSpool _spool = new();
    private readonly List<List<(long Offset, int Length)>> _runs = [];
    private readonly List<Entry> _unsorted = [];
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private long _unsortedBytes;

    /// <summary>A position after all changes so far, and not after the next one.</summary>
    public long End { get; private set; }

    /// <exception cref="IOException">The temporary file cannot be written.</exception>
    public void Add(KeyValue pair)
    {
        _buffer.ResetWrittenCount();
        pair.WriteTo(_buffer);
        var version = new KeyVersion(
            _spool.Add(_buffer.WrittenSpan), pair.ModRevision, _buffer.WrittenCount, pair.Version == 0);
        End = version.Position + version.Length;
        _unsorted.Add(new(pair.Key.Memory, version));
        if ((_unsortedBytes += EntryBytes + pair.Key.Length) >= runBytes)
        {
            StoreRun();
        }
    }

    public KeyValue Load(KeyVersion version) =>
        KeyValue.Parser.ParseFrom(_spool.Read(version.Position, version.Length));

    /// <summary>Returns, in key order, the last change of each key that fits each of two conditions.</summary>
    public IEnumerable<(KeyVersion? First, KeyVersion? Second)> LastOfEachKey(
        Func<KeyVersion, bool> first, Func<KeyVersion, bool> second)
    {
        ReadOnlyMemory<byte> key = default;
        (KeyVersion?, KeyVersion?) last = default;
        foreach ((ReadOnlyMemory<byte> next, KeyVersion version) in Merge())
        {
            if (!key.IsEmpty && !next.Span.SequenceEqual(key.Span))
            {
                yield return last;
                last = default;
            }

            (key, last) = (next, (first(version) ? version : last.Item1, second(version) ? version : last.Item2));
        }

        if (!key.IsEmpty)
        {
            yield return last;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _spool.Dispose();

    private void StoreRun()
    {
        _unsorted.Sort(Order);
        List<(long, int)> chunks = [];
        _buffer.ResetWrittenCount();
        for (int i = 0; i < _unsorted.Count; i++)
        {
            (ReadOnlyMemory<byte> key, KeyVersion version) = _unsorted[i];
            _buffer.Write(MemoryMarshal.AsBytes([new Header(version, key.Length)]));
            _buffer.Write(key.Span);
            if (_buffer.WrittenCount >= ChunkBytes || i == _unsorted.Count - 1)
            {
                chunks.Add((_spool.Add(_buffer.WrittenSpan), _buffer.WrittenCount));
                _buffer.ResetWrittenCount();
            }
        }

        _runs.Add(chunks);
        _unsorted.Clear();
        _unsortedBytes = 0;
    }

    private IEnumerable<Entry> ReadRun(List<(long Offset, int Length)> chunks)
    {
        int headerBytes = System.Runtime.CompilerServices.Unsafe.SizeOf<Header>();
        foreach ((long offset, int length) in chunks)
        {
            for (ReadOnlyMemory<byte> rest = _spool.Read(offset, length).Memory; !rest.IsEmpty;)
            {
                Header header = MemoryMarshal.Read<Header>(rest.Span);
                yield return new(rest.Slice(headerBytes, header.KeyLength), header.Version);
                rest = rest[(headerBytes + header.KeyLength)..];
            }
        }
    }

    private IEnumerable<Entry> Merge()
    {
        StoreRun();
        var heads = new PriorityQueue<IEnumerator<Entry>, Entry>(Order);
        _runs.ForEach(run => Advance(ReadRun(run).GetEnumerator()));
        while (heads.TryDequeue(out IEnumerator<Entry>? run, out Entry entry))
        {
            yield return entry;
            Advance(run);
        }

        void Advance(IEnumerator<Entry> run)
        {
            if (run.MoveNext())
            {
                heads.Enqueue(run, run.Current);
            }
        }
    }

    private readonly record struct Entry(ReadOnlyMemory<byte> Key, KeyVersion Version);

    private readonly record struct Header(KeyVersion Version, int KeyLength);
}
