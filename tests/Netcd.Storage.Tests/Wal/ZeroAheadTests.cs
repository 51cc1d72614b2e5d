using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Tests.Wal;

public sealed class ZeroAheadTests
{
    private const int Zeros = 100_000;

    [Theory]
    [InlineData(2, 0)]
    [InlineData(20, 5)]
    public void Zeros_are_written_only_after_a_run_of_small_batches(int smallBatches, int expected)
    {
        var disk = new MemoryDisk();
        disk.CreateDirectory("/data");
        var options = new WalOptions { Clock = TimeProvider.System, SegmentBytes = 2 << 20, ZeroAheadBytes = Zeros };
        using var wal = WriteAheadLog.Create(disk, "/data/wal", new WalMetadata(1, 2), options, NullLog.Instance);
        long zeros = 0;
        disk.Faults = operation =>
        {
            // The batches are smaller or larger than any piece of zeros.
            bool isZeros = operation is { Kind: DiskOperationKind.Write, Length: > 1000 and <= 16 << 10 };
            zeros += isZeros ? operation.Length : 0;
            return default;
        };

        for (int i = 0; i < 5 * (smallBatches + 1); i++)
        {
            wal.Append(0, 1, (ulong)i + 1, new byte[i % (smallBatches + 1) == 0 ? 200_000 : 10]);
            wal.Flush(sync: true);
            wal.WriteZerosAhead();
        }

        Assert.Equal(expected * Zeros, zeros);
    }

    [Fact]
    public void No_sync_carries_zeros_and_they_never_overwrite_a_record()
    {
        var disk = new MemoryDisk();
        disk.CreateDirectory("/data");
        var options = new WalOptions { Clock = TimeProvider.System, SegmentBytes = 1 << 20 };
        byte[] pod = [.. Enumerable.Repeat((byte)7, 15_000)];
        long written = 0;
        long zeros = 0;
        disk.Faults = operation =>
        {
            written += operation.Kind == DiskOperationKind.Write ? operation.Length : 0;
            return default;
        };

        using (var wal = WriteAheadLog.Create(disk, "/data/wal", new WalMetadata(1, 2), options, NullLog.Instance))
        {
            for (ulong index = 1; index <= 200; index++)
            {
                written = 0;
                wal.Append(0, 1, index, pod);
                wal.Flush(sync: true);
                Assert.InRange(written, pod.Length, pod.Length + 200);

                written = 0;
                wal.WriteZerosAhead();
                Assert.InRange(written, 0, options.ZeroAheadBytes);
                zeros += written;
            }
        }

        Assert.InRange(zeros, 190 * pod.Length, 3 * options.SegmentBytes);
        WalContent content = WalReader.ReadAll(disk, "/data/wal", default, NullLog.Instance);
        Assert.Equal(200, content.Entries.Count(entry => entry.Data.Span.SequenceEqual(pod)));
    }
}
