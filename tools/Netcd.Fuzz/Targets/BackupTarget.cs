using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Backend;
using Netcd.Protocol.Codec;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Fuzz.Targets;

/// <summary>The first byte selects the <see cref="Layer"/> of a backup that the rest replaces.</summary>
internal sealed class BackupTarget : FuzzTarget
{
    private const int HeaderBytes = 72;
    private static readonly DateTimeOffset Time = DateTimeOffset.UnixEpoch;
    private static readonly byte[] Salt = new byte[BackupArchive.SaltBytes];
    private static readonly Chain Chain =
        new(new(1, "abcd1", 2, 3, Time), new(0, 1, Time, 4096), [new(0, 3, 4, Time, Time.AddSeconds(9))]);

    private static readonly string CopyPath = Chain.Timeline.PathOf(Chain.Copy.Name);
    private static readonly string SegmentPath = Chain.Timeline.PathOf(Chain.Segments[0].Name);

    private readonly byte[] _copy = Seal(CopyPath, EmptyDatabase());

    private enum Layer : byte
    {
        /// <summary>A segment as it is stored.</summary>
        File,

        /// <summary>The compressed block of a segment, which the target encrypts.</summary>
        Block,

        /// <summary>The changes in a segment, which the target compresses and encrypts.</summary>
        Changes,

        /// <summary>The names of the files, one on each line.</summary>
        Names,
    }

    protected override long FixedAllowance => 16 << 20;

    // Deflate expands by up to 1032 times, into buffers that double.
    protected override long AllowancePerByte => 8192;

    public override IEnumerable<byte[]> Seeds()
    {
        var changes = new ArrayBufferWriter<byte>();
        for (byte revision = 2; revision <= 4; revision++)
        {
            var writes = new ArrayBufferWriter<byte>();
            byte[] key = [0, 0, 0, 0, 0, 0, 0, revision, (byte)'_', .. new byte[8]];
            var pair = new KeyValueView { Key = "a"u8, Value = "b"u8, ModRevision = revision };
            byte[] value = new byte[pair.EncodedSize];
            pair.WriteTo(value);
            ChangeRecord.AppendWrite(writes, BucketId.Key, key, value, isDelete: false);
            ChangeRecord.AppendWrite(writes, BucketId.Meta, "scheduledCompactRev"u8, key, isDelete: false);
            ChangeRecord.AppendWrite(writes, BucketId.Lease, key.AsSpan(0, 8), [], isDelete: true);
            new ChangeRecord(revision - 1, revision, Time, writes.WrittenMemory).AppendTo(changes);
        }

        using var block = new MemoryStream();
        using (var deflate = new DeflateStream(block, CompressionLevel.Fastest))
        {
            deflate.Write(changes.WrittenSpan);
        }

        TimelineId later = Chain.Timeline with { Number = 2, MemberId = 4 };
        string names = $"{CopyPath}\n{SegmentPath}\n{later.PathOf((Chain.Copy with { Position = 3 }).Name)}\n"
            + later.PathOf(new Segment(3, 5, 6, Time, Time.AddSeconds(20)).Name);
        return
        [
            [(byte)Layer.File, .. Seal(SegmentPath, changes.WrittenMemory)],
            [(byte)Layer.Block, .. block.ToArray()],
            [(byte)Layer.Changes, .. changes.WrittenSpan],
            [(byte)Layer.Names, .. Encoding.ASCII.GetBytes(names)],
        ];
    }

    protected override bool Run(byte[] input)
    {
        var layer = (Layer)(input[0] % 4);
        var store = new Store();
        if (layer == Layer.Names)
        {
            Array.ForEach(Encoding.Latin1.GetString(input.AsSpan(1)).Split('\n'), name => store[name] = []);
            return ReadCatalog(store);
        }

        store[CopyPath] = _copy;
        store[SegmentPath] = layer switch
        {
            Layer.File => input[1..],
            Layer.Block => Encrypt(input[1..]),
            _ => Seal(SegmentPath, input.AsMemory(1)),
        };
        var replay = new ChainReplay(new BackupArchive(store, BackupKey.None), new MemoryDisk());
        return Restores(() => replay.WriteTo("/db", Chain, new RestoreTarget()));
    }

    private static bool Restores(Action restore)
    {
        bool isRead = false;
        return Accepts<OfflineException>(() => isRead = Accepts<IOException>(restore)) && isRead;
    }

    private static bool ReadCatalog(Store store)
    {
        BackupCatalog catalog = BackupCatalog.Read(store);
        _ = catalog.Losses().Count();
        RestoreTarget[] targets = [new(), new(Revision: 3), new(Time.AddSeconds(5))];
        return catalog.Chains.Count > 0 && targets.Count(t => Restores(() => t.ChooseFrom(catalog.Chains))) > 0;
    }

    private static byte[] Seal(string name, ReadOnlyMemory<byte> block)
    {
        var store = new Store();
        new BackupArchive(store, BackupKey.None).Write(name, Salt, block.IsEmpty ? [] : [block]);
        return store[name];
    }

    /// <summary>Puts a block into a segment without compressing it, which the archive cannot do.</summary>
    private static byte[] Encrypt(byte[] block)
    {
        byte[] around = Seal(SegmentPath, new byte[1]);
        byte[] head = new byte[20];
        BinaryPrimitives.WriteInt32LittleEndian(head, block.Length);
        using var cipher = new AesGcm(BackupKey.None.Derive(Salt, SegmentPath), 16);
        cipher.Encrypt(new byte[12], block, block, head.AsSpan(4));
        return [.. around[..HeaderBytes], .. head, .. block, .. around[^head.Length..]];
    }

    private static byte[] EmptyDatabase()
    {
        var disk = new MemoryDisk();
        BoltDatabase.Open(disk, "/db", new() { PageSize = 1024 }, NullLog.Instance).Dispose();
        return disk.ReadFile("/db");
    }

    private sealed class Store : Dictionary<string, byte[]>, IBackupStore
    {
        public string Location => "memory";

        public IReadOnlyList<string> List(string folder) =>
        [
            .. Keys.Select(name => name.Split('/', 2))
                .Where(parts => folder.Length == 0 || parts[0] == folder)
                .Select(parts => folder.Length == 0 ? parts[0] : parts[^1])
                .Distinct(),
        ];

        public void Write(string name, IEnumerable<ReadOnlyMemory<byte>> pieces) =>
            this[name] = [.. pieces.SelectMany(piece => piece.ToArray())];

        public int Read(string name, long offset, Span<byte> buffer) =>
            new MemoryStream(this[name]) { Position = offset }.Read(buffer);

        public void Delete(string name) => Remove(name);

        public void DeleteIfEmpty(string folder) => throw new NotSupportedException();
    }
}
