using System.Buffers;
using System.Security.Cryptography;
using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Bench.Interfaces;
using Netcd.Bench.Limits;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.Storage.Disk.Local;

namespace Netcd.Bench.Recovery;

/// <summary>A snapshot, and a continuous backup that continues it for a day.</summary>
/// <remarks>
/// The backup is written here, because a member would need that day. It has a file of changes for every five seconds,
/// and a compaction for every five minutes, as under Kubernetes.
/// </remarks>
internal sealed class RecoveryInputs(string directory, int gigabytes)
{
    /// <summary>The number of keys that the changes add, and then replace in turn.</summary>
    public const int ChangedKeys = 1000;

    private const int KeysPerGigabyte = 730_000;
    private const int ValueBytes = 1024;
    private const int BlockBytes = 64 << 10;
    private const int FilesPerDay = 17_280;
    private const int PutsPerFile = 10;
    private const int PutsPerCompaction = 60 * PutsPerFile;

    public int Keys => gigabytes * KeysPerGigabyte;

    public string Snapshot => $"{directory}/{gigabytes}-gb.db";

    public string Backup => $"{directory}/{gigabytes}-gb-backup";

    /// <summary>Fills a server and saves its data, unless an earlier run has left the files.</summary>
    public async Task PrepareAsync(string program)
    {
        if (Directory.Exists(Backup))
        {
            return;
        }

        Directory.CreateDirectory(directory);
        ResponseHeader header;
        await using (ServerUnderTest server = await ServerUnderTest.StartAsync(program, LargeStore.Quota))
        {
            await Filler.FillAsync(server, 0, Keys, static n => new() { Key = LargeStore.Key(n), Value = NewValue() });
            string etcdctl = $"{Path.GetDirectoryName(program)}/etcdctl";
            await ToolMeter.RunToEndAsync([etcdctl, $"--endpoints={server.EndPoint}", "snapshot", "save", Snapshot]);
            using var channel = new RpcChannel(server.EndPoint);
            var any = new RangeRequest { Key = LargeStore.Key(0) };
            header = (await channel.UnaryAsync("/etcdserverpb.KV/Range", any, RangeResponse.Parser)).Header;
        }

        DirectoryInfo unfinished = Directory.CreateDirectory($"{Backup}-{Guid.NewGuid():N}");
        WriteBackup(new(new FolderStore(new LocalDisk(), unfinished.FullName), BackupKey.None), header);
        unfinished.MoveTo(Backup);
    }

    /// <summary>Returns a value that compresses to about a half.</summary>
    private static ByteString NewValue()
    {
        byte[] value = new byte[ValueBytes];
        Random.Shared.NextBytes(value.AsSpan(ValueBytes / 2));
        return UnsafeByteOperations.UnsafeWrap(value);
    }

    private static ReadOnlyMemory<byte> WritesOf(int number, long first)
    {
        long revision = first + number;
        var pair = new KeyValue
        {
            Key = Filler.Key(number % ChangedKeys),
            Value = NewValue(),
            CreateRevision = first + (number % ChangedKeys),
            ModRevision = revision,
            Version = 1 + (number / ChangedKeys),
        };
        Span<byte> key = stackalloc byte[RevisionKey.Length];
        RevisionKey.Write(key, new Revision(revision, 0));
        var writes = new ArrayBufferWriter<byte>();
        ChangeRecord.AppendWrite(writes, BucketId.Key, key, pair.ToByteArray(), isDelete: false);
        if (number > 0 && number % PutsPerCompaction == 0)
        {
            byte[] compacted = CompactionMeta.Encode(revision - PutsPerCompaction);
            ChangeRecord.AppendWrite(writes, BucketId.Meta, CompactionMeta.Scheduled, compacted, isDelete: false);
        }

        return writes.WrittenMemory;
    }

    private void WriteBackup(BackupArchive archive, ResponseHeader header)
    {
        DateTimeOffset start = DateTimeOffset.UtcNow.AddDays(-1);
        var timeline = new TimelineId(1, "abcd00", header.ClusterId, 0, start);
        byte[] salt = new byte[BackupArchive.SaltBytes];
        long size = new FileInfo(Snapshot).Length - SHA256.HashSizeInBytes;
        var copy = new FullCopy(header.Revision, header.Revision, start, size);
        archive.Write(timeline.PathOf(copy.Name), salt, BlocksOfSnapshot(size));
        Parallel.For(0, FilesPerDay, new() { MaxDegreeOfParallelism = 16 }, file =>
        {
            var block = new ArrayBufferWriter<byte>();
            long before = header.Revision + (file * PutsPerFile), last = before + PutsPerFile;
            for (long revision = before + 1; revision <= last; revision++)
            {
                ReadOnlyMemory<byte> writes = WritesOf((int)(revision - header.Revision - 1), header.Revision + 1);
                new ChangeRecord(revision, revision, TimeOf(file + 1), writes).AppendTo(block);
            }

            var segment = new Segment(before, last, last, TimeOf(file), TimeOf(file + 1));
            archive.Write(timeline.PathOf(segment.Name), salt, [block.WrittenMemory]);
        });

        DateTimeOffset TimeOf(int file) => start + (TimeSpan.FromDays(1) / FilesPerDay * file);
    }

    private IEnumerable<ReadOnlyMemory<byte>> BlocksOfSnapshot(long size)
    {
        using FileStream file = File.OpenRead(Snapshot);
        byte[] buffer = new byte[BlockBytes];
        while (file.Position < size)
        {
            Memory<byte> block = buffer.AsMemory(0, (int)Math.Min(buffer.Length, size - file.Position));
            file.ReadExactly(block.Span);
            yield return block;
        }
    }
}
