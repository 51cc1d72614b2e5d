using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Tests.Wal;

public sealed class WalInspectionTests
{
    [Theory]
    [InlineData(10)]
    [InlineData(5000)]
    public void A_WAL_that_was_written_after_its_inspection_is_not_opened(int bytes)
    {
        (var disk, ILog log) = (new MemoryDisk(), NullLog.Instance);
        var options = new WalOptions { SegmentBytes = 2048, Clock = TimeProvider.System };
        disk.CreateDirectory("/data");
        WriteAheadLog.Create(disk, "/data/wal", new WalMetadata(1, 2), options, log).Close();
        WalInspection seen = WalInspection.Read(disk, "/data/wal", default, log);
        using (WriteAheadLog other = WriteAheadLog.Open(disk, "/data/wal", seen, options, log))
        {
            other.Append(0, 1, 1, new byte[bytes]);
            other.Flush(sync: true);
        }

        var refusal = Assert.Throws<WalException>(() => WriteAheadLog.Open(disk, "/data/wal", seen, options, log));
        Assert.Equal(WalFailure.Locked, refusal.Failure);
        Assert.Single(WalInspection.Read(disk, "/data/wal", default, log).Content.Entries);
    }
}
