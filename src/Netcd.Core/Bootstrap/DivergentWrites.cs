using System.Buffers;
using System.Text.Json;
using System.Text.Unicode;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Mvcc;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Exports the keys that only a kept database had, into a file beside it. All calls block on the disk.
/// </summary>
/// <remarks>
/// A later comparison with the cluster could not tell those keys from the ones that were deleted or changed since. The
/// database that replaces the kept one can, because it still has the history back to the verdict.
/// </remarks>
internal sealed class DivergentWrites(IDisk disk, ILog log)
{
    private const int ChunkBytes = 1 << 20;
    private const long SpareBytes = 128 << 20;

    /// <summary>Returns where the export of a kept database is, if it has one.</summary>
    public static string PathOf(string kept) =>
        $"{DiskExtensions.ParentOf(kept)}/only-in-{Path.GetFileName(kept)}.jsonl";

    /// <summary>Compares two files. A failure is only logged, because the kept database has all the data.</summary>
    public void Export(string kept, string majority) => Try(kept, () =>
    {
        var options = new BoltOptions { ReadOnly = true };
        using BoltDatabase own = BoltDatabase.Open(disk, kept, options, log);
        using BoltDatabase other = BoltDatabase.Open(disk, majority, options, log);
        using ReadTransaction ownRead = own.BeginRead(), otherRead = other.BeginRead();
        Write(PathOf(kept), new BoltReader(ownRead), new BoltReader(otherRead));
    });

    /// <summary>Compares two open databases, of which the first is kept at a path.</summary>
    public void Export(string kept, BoltReader own, BoltReader majority) =>
        Try(kept, () => Write(PathOf(kept), own, majority));

    /// <returns>The revision keys of the live pairs whose value the majority never had.</returns>
    private static IEnumerable<byte[]> Find(BoltReader own, BoltReader majority)
    {
        var records = new SortedDictionary<byte[], byte[]>(ByteArrayComparer.Instance);
        own.ForEach(BucketId.Key, (revision, pair) =>
        {
            byte[] key = Fingerprint.KeyOf(pair).ToArray();
            records.Remove(key);
            if (key.Length > 0 && revision.Length == RevisionKey.Length
                && !pair.SequenceEqual(majority.Get(BucketId.Key, revision)))
            {
                records[key] = revision.ToArray();
            }

            return true;
        });

        // One extra write shifts all later revisions, so only the values can be compared.
        majority.ForEach(BucketId.Key, (revision, pair) =>
        {
            if (revision.Length == RevisionKey.Length && KeyValueView.TryParse(pair, out KeyValueView theirs)
                && records.TryGetValue(theirs.Key.ToArray(), out byte[]? record)
                && theirs.Value.SequenceEqual(KeyValue.Parser.ParseFrom(own.Get(BucketId.Key, record)).Value.Span))
            {
                records.Remove(theirs.Key.ToArray());
            }

            return records.Count > 0;
        });
        return records.Count > 0
            && CompactionMeta.Read(majority, CompactionMeta.Scheduled) > StoredRevisions.Newest(own)
                ? throw new InvalidDataException("the other members have compacted the history of the difference")
                : records.Values;
    }

    private static void Encode(KeyValue pair, ArrayBufferWriter<byte> lines)
    {
        using (var json = new Utf8JsonWriter(lines))
        {
            json.WriteStartObject();
            EncodeField(json, "key", pair.Key.Span);
            EncodeField(json, "value", pair.Value.Span);
            if (pair.Lease != 0)
            {
                json.WriteString("lease", $"{pair.Lease:x}");
            }

            json.WriteEndObject();
        }

        lines.Write("\n"u8);
    }

    private static void EncodeField(Utf8JsonWriter json, string name, ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes))
        {
            json.WriteString(name, bytes);
        }
        else
        {
            json.WriteBase64String(name + "_base64", bytes);
        }
    }

    private void Write(string path, BoltReader own, BoltReader majority)
    {
        IEnumerable<byte[]> records = Find(own, majority);
        using var unfinished = UnfinishedFile.Create(disk, path);
        var lines = new ArrayBufferWriter<byte>();
        long length = 0;
        lines.Write("{\"export\":\"begin\",\"prefix\":\"\"}\n"u8);
        foreach (byte[] record in records)
        {
            Encode(KeyValue.Parser.ParseFrom(own.Get(BucketId.Key, record)), lines);
            if (lines.WrittenCount >= ChunkBytes)
            {
                Flush();
                if (disk.FreeBytes(DiskExtensions.ParentOf(path)) < SpareBytes)
                {
                    throw new IOException("the disk is nearly full");
                }
            }
        }

        lines.Write("{\"export\":\"end\",\"prefix\":\"\"}\n"u8);
        Flush();
        unfinished.File.Sync();
        unfinished.Publish();

        void Flush()
        {
            unfinished.File.Write(lines.WrittenSpan, length);
            length += lines.WrittenCount;
            lines.ResetWrittenCount();
        }
    }

    private void Try(string kept, Action export)
    {
        try
        {
            // An export of an earlier database with this name must not pass for this one's.
            disk.Delete(PathOf(kept));
            export();
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            log.Warn("cannot tell which keys only the kept database has", [("path", kept), ("error", e.Message)]);
        }
    }
}
