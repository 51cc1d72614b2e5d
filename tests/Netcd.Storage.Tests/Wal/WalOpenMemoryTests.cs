using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;
using Netcd.TestSupport;

namespace Netcd.Storage.Tests.Wal;

public sealed class WalOpenMemoryTests
{
    private const string WalPath = "/data/member/wal";
    private const int Entries = 400;
    private const int EntryBytes = 30_000;
    private static readonly byte[] ConfState = [0x08, 0x01, 0x28, 0x00];

    private readonly MemoryDisk _disk = new();
    private readonly RecordingLog _log = new();

    [Fact]
    public void Entries_before_the_snapshot_are_read_without_keeping_them()
    {
        WalOptions options = Write(snapshot: Entries, segmentBytes: 16_000_000);

        long before = GC.GetAllocatedBytesForCurrentThread();
        using WriteAheadLog wal = WriteAheadLog.Open(_disk, WalPath, new(Entries, 1), options, _log, out _);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Entries * EntryBytes / 2);
    }

    [Theory]
    [InlineData(1, 16_000_000)]
    [InlineData(203, 16_000_000)]
    [InlineData(399, 16_000_000)]
    [InlineData(203, 1_000_000)]
    public void Entries_after_the_snapshot_keep_their_data(int snapshot, long segmentBytes)
    {
        WalOptions options = Write(snapshot, segmentBytes);

        using WriteAheadLog wal =
            WriteAheadLog.Open(_disk, WalPath, new((ulong)snapshot, 1), options, _log, out WalContent content);

        Assert.Equal(Entries - snapshot, content.Entries.Count);
        Assert.All(content.Entries, static entry => Assert.True(entry.Data.Span.SequenceEqual(DataOf(entry.Index))));
    }

    private static byte[] DataOf(ulong index)
    {
        byte[] data = new byte[EntryBytes];
        new Random((int)index).NextBytes(data);
        return data;
    }

    private WalOptions Write(int snapshot, long segmentBytes)
    {
        var options = new WalOptions { Clock = TimeProvider.System, SegmentBytes = segmentBytes };
        using WriteAheadLog wal = WriteAheadLog.Create(_disk, WalPath, new(1, 2), options, _log);
        for (ulong index = 1; index <= Entries; index++)
        {
            wal.Append(0, 1, index, DataOf(index));
            wal.AppendState(new(1, 1, index));
            wal.Flush(sync: false);
            if (index == (ulong)snapshot)
            {
                wal.SaveSnapshot(new(index, 1, ConfState));
            }
        }

        wal.Close();
        return options;
    }
}
