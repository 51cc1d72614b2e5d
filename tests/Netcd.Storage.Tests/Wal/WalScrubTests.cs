using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Storage.Tests.Wal;

/// <summary>Finding damage in a WAL that is in use, and telling it from garbage after the last record.</summary>
public sealed class WalScrubTests
{
    private const string Directory = "/data/wal";

    private static readonly WalOptions Options = new() { Clock = TimeProvider.System, SegmentBytes = 4000 };

    [Fact]
    public void A_zeroed_sector_is_found_in_any_segment()
    {
        MemoryDisk intact = Written(entries: 100, out WalPosition end);
        Assert.True(Scrub(intact, end) > 10_000);
        foreach (string name in intact.List(Directory).Where(static name => Path.GetExtension(name) == ".wal"))
        {
            string path = $"{Directory}/{name}";
            for (int at = 0; at < intact.ReadFile(path).AsSpan().TrimEnd((byte)0).Length; at += 512)
            {
                MemoryDisk disk = intact.Clone();
                byte[] content = disk.ReadFile(path);
                content.AsSpan(at, Math.Min(512, content.Length - at)).Clear();
                disk.WriteFile(path, content);

                Assert.Contains("is damaged at offset", Assert.Throws<WalException>(() => Scrub(disk, end)).Message);
            }
        }
    }

    [Theory]
    [InlineData(0UL)]
    [InlineData(0x8e9e05c52164694dUL)]
    public void A_hard_state_whose_type_has_flipped_does_not_replace_an_entry(ulong vote)
    {
        MemoryDisk disk = Written(entries: 5, out WalPosition state);
        WalPosition end;
        using (var wal = WriteAheadLog.Open(disk, Directory, default, Options, NullLog.Instance, out _))
        {
            wal.AppendState(new WalHardState(2, vote, 5));
            end = wal.SyncToEnd(startsSegment: false);
        }

        Overwrite(disk, state.Offset + 9, [2]);

        Assert.Contains("type of a record", Assert.Throws<WalException>(() => Scrub(disk, end)).Message);
        Assert.Contains("type of a record", Assert.Throws<WalException>(() => Open(disk)).Message);
    }

    [Fact]
    public void Garbage_after_the_last_record_is_cut_off()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            MemoryDisk disk = Written(entries: 5, out WalPosition end);
            var random = new Random(seed);
            byte[] garbage = new byte[random.Next(8, 1000)];
            random.NextBytes(garbage);
            Overwrite(disk, end.Offset, garbage);

            Assert.Equal(5, Open(disk).Entries.Count);
            Assert.Contains(disk.List(Directory), static name => name.EndsWith(".broken", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData(3, 8)]
    [InlineData(4, 8)]
    [InlineData(3, 40)]
    public void Garbage_in_place_of_a_length_is_refused_if_a_record_is_recognizable(int intactEntries, int length)
    {
        Written(intactEntries, out WalPosition start);
        MemoryDisk disk = Written(entries: 5, out _);
        Overwrite(disk, start.Offset, [.. Enumerable.Repeat((byte)0xEE, length)]);

        Assert.Equal(WalFailure.Malformed, Assert.Throws<WalException>(() => Open(disk)).Failure);
    }

    [Fact]
    public void Damage_to_a_length_and_its_record_is_not_taken_for_a_torn_write()
    {
        for (int entries = 1; entries < 4; entries++)
        {
            Written(entries, out WalPosition start);
            for (int bit = 0; bit < 56; bit++)
            {
                MemoryDisk disk = Written(entries: 5, out _);
                Overwrite(disk, start.Offset, [.. BitConverter.GetBytes(1L << bit), 0xEE]);

                Assert.Equal(WalFailure.Malformed, Assert.Throws<WalException>(() => Open(disk)).Failure);
            }
        }
    }

    [Fact]
    public void Bit_flip_in_a_length_is_refused_at_every_position_in_a_sector()
    {
        HashSet<long> positions = [];
        for (int size = 8; size <= 560; size += 4)
        {
            Written(entries: 1, out WalPosition start, size);
            positions.Add(start.Offset % 512);
            foreach (int at in (int[])[1, 2, 4])
            {
                MemoryDisk disk = Written(entries: 3, out _, size);
                disk.Corrupt($"{Directory}/0000000000000000-0000000000000000.wal", start.Offset + at, 16);

                Assert.Equal(WalFailure.Malformed, Assert.Throws<WalException>(() => Open(disk)).Failure);
            }
        }

        Assert.Equal(512 / 8, positions.Count);
    }

    [Fact]
    public void Uncached_reads_work_at_any_offset()
    {
        using var folder = new TempFolder();
        var random = new Random(1);
        byte[] content = new byte[(2 << 20) + 123];
        random.NextBytes(content);
        File.WriteAllBytes(folder["file"], content);
        using IDiskFile file = new LocalDisk().OpenUncached(folder["file"]);
        foreach ((int at, int length) in new[] { (0, 1), (4095, 2), (7, 3 << 20), (content.Length + 1, 10) })
        {
            byte[] buffer = new byte[length];
            int read = file.Read(buffer, at);

            Assert.True(content.Skip(at).Take(length).ToArray().AsSpan().SequenceEqual(buffer.AsSpan(0, read)));
        }
    }

    private static MemoryDisk Written(int entries, out WalPosition end, int size = 100)
    {
        var disk = new MemoryDisk();
        disk.CreateDirectory("/data");
        using var wal = WriteAheadLog.Create(disk, Directory, new WalMetadata(1, 2), Options, NullLog.Instance);
        end = default;
        for (ulong index = 1; index <= (ulong)entries; index++)
        {
            wal.Append(0, 2, index, [.. Enumerable.Repeat((byte)'x', size)]);
            end = wal.SyncToEnd(startsSegment: false);
        }

        return disk;
    }

    private static void Overwrite(MemoryDisk disk, long offset, byte[] bytes)
    {
        string name = disk.List(Directory).Last(static name => Path.GetExtension(name) == ".wal");
        using IDiskFile file = disk.Open($"{Directory}/{name}", OpenMode.ReadWrite);
        file.Write(bytes, offset);
    }

    private static WalContent Open(MemoryDisk disk)
    {
        WriteAheadLog.Open(disk, Directory, default, Options, NullLog.Instance, out WalContent content).Dispose();
        return content;
    }

    private static long Scrub(MemoryDisk disk, WalPosition end)
    {
        using var scrub = new WalScrub(disk, Directory, end);
        long total = 0;
        while (scrub.Continue(1000) is > 0 and var bytes)
        {
            total += bytes;
        }

        return total;
    }
}
