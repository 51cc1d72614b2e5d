using Netcd.Backup.Recording;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

public sealed class BackupStatusTests
{
    [Theory]
    [InlineData("Read-only file system : '/backup'", true)]
    [InlineData("No space left on device : '/backup'", false)]
    public void Only_a_read_only_directory_is_blamed_on_the_systemd_sandbox(string error, bool isBlamed)
    {
        var log = new RecordingLog();

        new BackupStatus(TimeProvider.System, new MetricRegistry(), log).Note("begin a timeline", error);

        Assert.Equal(isBlamed, log.Has("ReadWritePaths="));
    }
}
