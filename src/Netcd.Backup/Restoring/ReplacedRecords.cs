using System.Buffers;
using System.Collections;
using System.IO.Hashing;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Storage.Disk;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Netcd.Backup.Restoring;

/// <summary>Finds the records of a database that a later record of the same key has replaced.</summary>
/// <remarks>
/// If the keys exceed the memory, one pass distributes them by their hashes among the parts of a temporary file, and
/// each part is then searched by itself. The time is linear in the number of records either way.
/// </remarks>
/// <param name="disk">Holds <paramref name="scratch"/>.</param>
/// <param name="scratch">The path for that file.</param>
/// <param name="maxRecords">About how many keys fit into memory.</param>
/// <param name="advance">Receives the bytes of each record that is read. It may pause, or throw to cancel.</param>
internal sealed class ReplacedRecords(IDisk disk, string scratch, long maxRecords, Action<long> advance)
{
    // Reading a record has a cost apart from its size.
    private const int RecordBytes = 64;
    private const int ChunkBytes = 4 << 10;
    private const int HeadBytes = 2 * sizeof(int);

    /// <summary>Receives a record and its place in the database.</summary>
    public delegate void Visitor(int number, Revision revision, bool isTombstone, ReadOnlySpan<byte> pair);

    /// <summary>Passes on the records up to a revision, in order.</summary>
    public void ForEach(IBackendReader database, long last, Visitor visit)
    {
        int number = 0;
        database.ForEach(BucketId.Key, (key, pair) =>
        {
            advance(RecordBytes + pair.Length);
            bool isIncluded = RevisionKey.TryRead(key, out Revision revision, out bool isTombstone)
                && revision.Main <= last;
            if (isIncluded)
            {
                visit(number++, revision, isTombstone, pair);
            }

            return isIncluded;
        });
    }

    /// <summary>Returns a bit for each record up to a revision, which is set if it was replaced by then.</summary>
    /// <exception cref="InvalidDataException">A record is malformed.</exception>
    public BitArray UpTo(IBackendReader database, long last)
    {
        int count = 0;
        ForEach(database, last, (_, _, _, _) => count++);
        var search = new Search(new BitArray(count));
        if (count <= maxRecords)
        {
            ForEach(database, last, (number, _, isTombstone, pair) =>
                search.Add(isTombstone ? ~number : number, Fingerprint.KeyOf(pair)));
            return search.Replaced;
        }

        try
        {
            using IDiskFile file = disk.Open(scratch, OpenMode.OpenOrCreate);
            foreach (Part part in Distribute(database, last, file, (int)(count / maxRecords) + 1))
            {
                search.Forget();
                part.ReadInto(search);
            }

            return search.Replaced;
        }
        finally
        {
            disk.TryDelete(scratch);
        }
    }

    /// <summary>Returns the <see cref="Fingerprint"/> of the newest keys.</summary>
    public long FingerprintOf(IBackendReader database)
    {
        BitArray replaced = UpTo(database, long.MaxValue);
        long sum = 0;
        ForEach(database, long.MaxValue, (number, _, isTombstone, pair) =>
            sum += isTombstone || replaced[number] ? 0 : Fingerprint.OfRecord(pair));
        return sum;
    }

    private Part[] Distribute(IBackendReader database, long last, IDiskFile file, int count)
    {
        Part[] parts = [.. Enumerable.Range(0, count).Select(_ => new Part(file))];
        ForEach(database, last, (number, _, isTombstone, pair) =>
        {
            ReadOnlySpan<byte> key = Fingerprint.KeyOf(pair);
            parts[XxHash3.HashToUInt64(key) % (ulong)count].Add(isTombstone ? ~number : number, key);
        });
        return parts;
    }

    /// <summary>Takes the records of some keys in order. The number of a tombstone is inverted.</summary>
    private sealed class Search(BitArray replaced)
    {
        // It has the place of each key's newest record plus one, or 0 for a deleted key.
        private KeyTable _newest = new();

        public BitArray Replaced => replaced;

        public void Forget() => _newest = new();

        public void Add(int number, ReadOnlySpan<byte> key)
        {
            if (_newest.Exchange(key, Math.Max(0, number + 1)) is > 0 and int earlier)
            {
                replaced[earlier - 1] = true;
            }
        }
    }

    private sealed class Part(IDiskFile file)
    {
        private readonly ArrayBufferWriter<byte> _unwritten = new();
        private readonly List<(long Offset, int Length)> _chunks = [];

        public void Add(int number, ReadOnlySpan<byte> key)
        {
            Span<byte> head = stackalloc byte[HeadBytes];
            WriteInt32LittleEndian(head, number);
            WriteInt32LittleEndian(head[sizeof(int)..], key.Length);
            _unwritten.Write(head);
            _unwritten.Write(key);
            if (_unwritten.WrittenCount >= ChunkBytes)
            {
                _chunks.Add((file.Length, _unwritten.WrittenCount));
                file.Write(_unwritten.WrittenSpan, _chunks[^1].Offset);
                _unwritten.ResetWrittenCount();
            }
        }

        public void ReadInto(Search search)
        {
            foreach ((long offset, int length) in _chunks)
            {
                byte[] chunk = new byte[length];
                Read(chunk.AsSpan(0, file.Read(chunk, offset)), search);
            }

            Read(_unwritten.WrittenSpan, search);
        }

        private static void Read(ReadOnlySpan<byte> chunk, Search search)
        {
            while (!chunk.IsEmpty)
            {
                int end = HeadBytes + ReadInt32LittleEndian(chunk[sizeof(int)..]);
                search.Add(ReadInt32LittleEndian(chunk), chunk[HeadBytes..end]);
                chunk = chunk[end..];
            }
        }
    }
}
