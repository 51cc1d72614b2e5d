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
        }

        Assert.Equal(expected * Zeros, zeros);
    }
}
