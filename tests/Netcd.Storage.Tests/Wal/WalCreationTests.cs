using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Tests.Wal;

/// <summary>A log is there as a whole or not at all.</summary>
public sealed class WalCreationTests
{
    private const string WalPath = "/data/member/wal";
    private static readonly WalOptions Options = new() { Clock = TimeProvider.System };
    private readonly MemoryDisk _disk = new();

    [Fact]
    public void A_log_is_created_once_and_opened_by_one()
    {
        WriteAheadLog wal = Create();
        Assert.Equal("file already exists", Assert.Throws<IOException>(() => Create()).Message);
        WalException e = Assert.Throws<WalException>(() => Open());
        Assert.Equal((WalFailure.Locked, "fileutil: file already locked"), (e.Failure, e.Message));
        wal.Dispose();
        Open().Dispose();
    }

    [Fact]
    public void A_new_log_replaces_an_unfinished_one_and_keeps_other_files()
    {
        _disk.WriteFile("/data/member/wal/0000000000000000-0000000000000000.wal.tmp", "half a log"u8);
        _disk.WriteFile("/data/member/wal/notes.txt", "no log"u8);
        Assert.False(WriteAheadLog.Exists(_disk, WalPath));
        Create().Close();
        Assert.True(WriteAheadLog.Exists(_disk, WalPath));
        Assert.Equal(["wal"], _disk.List("/data/member"));
        Assert.Equal(["0000000000000000-0000000000000000.wal", "notes.txt"], _disk.List(WalPath));
    }

    [Fact]
    public void A_WAL_whose_name_could_not_be_made_durable_is_removed()
    {
        _disk.Faults = static o =>
            o is { Kind: DiskOperationKind.SyncDirectory, Path: WalPath } ? DiskFault.InputOutput : DiskFault.None;
        Assert.Throws<IOException>(() => Create());
        Assert.Empty(_disk.List(WalPath));
        _disk.Faults = static _ => DiskFault.None;
        Create().Close();
    }

    private WriteAheadLog Create() => WriteAheadLog.Create(_disk, WalPath, new(1, 2), Options, NullLog.Instance);

    private WriteAheadLog Open() => WriteAheadLog.Open(_disk, WalPath, default, Options, NullLog.Instance, out _);
}
