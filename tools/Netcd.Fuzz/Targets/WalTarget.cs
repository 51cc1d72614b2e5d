using System.Buffers.Binary;
using Netcd.Primitives.Checksums;
using Netcd.Primitives.Protobuf;
using Netcd.Raft;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Fuzz.Targets;

/// <summary>
/// The first byte has flags: 1 repairs the checksums, and 2 makes the rest a .snap file. Otherwise the rest is a WAL,
/// in which each checksum record starts a segment if checksums are repaired.
/// </summary>
internal sealed class WalTarget : FuzzTarget
{
    private const byte Repair = 1;
    private const byte Snap = 2;
    private const int ChecksumRecord = 4;
    private const string SnapPath = "/snap/0000000000000001-0000000000000002.snap";

    private readonly WalOptions _options =
        new() { Clock = TimeProvider.System, SegmentBytes = 160, ZeroAheadBytes = 0 };

    protected override long FixedAllowance => 4 << 20;

    protected override long AllowancePerByte => 1024;

    public override IEnumerable<byte[]> Seeds()
    {
        var disk = new MemoryDisk();
        byte[] members = RaftCodec.Encode(new ConfState { Voters = [1, 2] });
        using (WriteAheadLog wal = WriteAheadLog.Create(disk, "/wal", new(1, 2), _options, NullLog.Instance))
        {
            for (ulong index = 1; index <= 4; index++)
            {
                wal.Append(0, 1, index, "an entry"u8);
                wal.AppendState(new(1, 1, index));
                wal.Flush(sync: true);
            }

            wal.SaveSnapshot(new(4, 1, members));
        }

        byte[][] segments = [.. disk.List("/wal").Where(name => name.EndsWith(".wal", StringComparison.Ordinal)).Order()
            .Select(name => disk.ReadFile($"/wal/{name}"))
            .Select(bytes => bytes[..((bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 8) & ~7)])];
        yield return [0, .. segments[0], .. new byte[512]];
        yield return [Repair, .. segments.SelectMany(bytes => bytes)];

        disk.CreateDirectory("/snap");
        Snapshots(disk).Save(new RaftSnapshot(1, 2, members, "{}"u8.ToArray()));
        yield return [Snap, .. disk.ReadFile(SnapPath)];
        yield return [Snap | Repair, .. disk.ReadFile(SnapPath)];
    }

    protected override bool Run(byte[] input)
    {
        var disk = new MemoryDisk();
        bool repairs = (input[0] & Repair) != 0;
        if ((input[0] & Snap) != 0)
        {
            disk.WriteFile(SnapPath, repairs ? RepairSnapshot(input.AsSpan(1)) : input.AsSpan(1));
            return Snapshots(disk).LoadNewest() is { } found
                && RaftCodec.TryDecodeConfState(found.ConfState.Span, out _);
        }

        List<List<byte>> segments = repairs ? RepairLog(input.AsSpan(1)) : [[.. input[1..]]];
        foreach ((int index, List<byte> segment) in segments.Index())
        {
            disk.WriteFile($"/wal/{index:x16}-{index:x16}.wal", [.. segment]);
        }

        WalSnapshotMark newest = default;
        Accepts<WalException>(
            () => newest = WalReader.ValidSnapshotMarks(disk, "/wal", NullLog.Instance).LastOrDefault());
        Accepts<WalException>(() => WalReader.ReadAll(disk, "/wal", newest, NullLog.Instance));
        WalContent? first = Open(disk);
        if (first is not null)
        {
            WalContent? second = Open(disk);
            Require(second?.State == first.State && second.LastIndex == first.LastIndex, "opening changed the WAL");
        }

        return first is not null;
    }

    private WalContent? Open(MemoryDisk disk)
    {
        WalContent? content = null;
        Accepts<WalException>(
            () => WriteAheadLog.Open(disk, "/wal", default, _options, NullLog.Instance, out content).Dispose());
        return content;
    }

    private static SnapshotDirectory Snapshots(MemoryDisk disk) =>
        new(disk, "/snap", TimeProvider.System, NullLog.Instance);

    private static byte[] RepairSnapshot(ReadOnlySpan<byte> file)
    {
        ReadOnlySpan<byte> data = BytesIn(file, 2);
        var writer = new ProtoWriter(new byte[data.Length + 16]);
        writer.RequiredVarintField(1, Crc32C.Append(0, data));
        writer.Message(2, data);
        return writer.WrittenSpan.ToArray();
    }

    /// <summary>Rewrites each frame with the right checksum. Whatever follows the last whole frame is kept.</summary>
    private static List<List<byte>> RepairLog(ReadOnlySpan<byte> rest)
    {
        List<List<byte>> segments = [[]];
        uint crc = 0;
        while (BinaryPrimitives.TryReadInt64LittleEndian(rest, out long field)
            && (field & 0x00ff_ffff_ffff_ffff) is > 0 and var length && 8 + ((length + 7) & ~7) <= rest.Length)
        {
            ReadOnlySpan<byte> record = rest.Slice(8, (int)length);
            rest = rest[(8 + ((record.Length + 7) & ~7))..];
            ulong type = ProtoReader.NumberIn(record, 1);
            byte[] frame = new byte[record.Length + 48];
            var writer = new ProtoWriter(frame.AsSpan(8));
            writer.RequiredVarintField(1, type);
            if (type == ChecksumRecord)
            {
                writer.RequiredVarintField(2, crc);
                segments.AddRange(segments[^1].Count > 0 && segments.Count < 4 ? [[]] : []);
            }
            else
            {
                writer.RequiredVarintField(2, crc = Crc32C.Append(crc, BytesIn(record, 3)));
                writer.Message(3, BytesIn(record, 3));
            }

            int padding = -writer.Written & 7;
            BinaryPrimitives.WriteInt32LittleEndian(frame, writer.Written);
            frame[7] = (byte)(padding == 0 ? 0 : 0x80 | padding);
            segments[^1].AddRange(frame.AsSpan(0, 8 + writer.Written + padding));
        }

        segments[^1].AddRange(rest);
        return segments;
    }

    private static ReadOnlySpan<byte> BytesIn(ReadOnlySpan<byte> message, int field)
    {
        for (var reader = new ProtoReader(message); reader.Next(); reader.Skip())
        {
            if (reader.Field == field)
            {
                return reader.Bytes();
            }
        }

        return [];
    }
}
