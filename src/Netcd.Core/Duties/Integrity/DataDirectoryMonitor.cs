using Netcd.Core.Bootstrap;
using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// Notices that the WAL or the database was deleted, moved or replaced while it is open. Writes to such a file still
/// succeed, but no restart would find them. Thread-safe.
/// </summary>
internal sealed class DataDirectoryMonitor
{
    private const int ChecksPerReport = 60;
    private const int ChecksPerListing = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly MemberEnvironment _environment;
    private readonly Action<string> _onLoss;
    private volatile string? _loss;
    private int _checks;
    private int _checksSinceLoss;

    /// <summary>Creates the monitor, which calls <paramref name="onLoss"/> once, with the cause.</summary>
    public DataDirectoryMonitor(MemberEnvironment environment, Action<string> onLoss)
    {
        (_environment, _onLoss) = (environment, onLoss);
        environment.Metrics.GaugeFrom(
            "netcd_data_directory_lost",
            "1 if the WAL or the database was deleted or replaced under the running member, otherwise 0.",
            () => _loss is null ? 0 : 1);
    }

    /// <summary>Called when the files that the member has open are back at their paths.</summary>
    public required Action OnReturn { get; init; }

    /// <summary>Called every few seconds, to check the files that only a restart needs.</summary>
    public required Action CheckOlderFiles { get; init; }

    /// <summary>Starts the periodic checks.</summary>
    public void Start() => _environment.Tasks.Monitor("data directory monitor", Interval, _environment.Clock, Check);

    /// <summary>Checks the files now, and returns a sentence about the loss or null.</summary>
    public string? FindLoss()
    {
        BootstrappedMember files = _environment.Files;
        string? path = _loss is not null ? null
            : files.Wal.IsMissing ? files.WalPath
            : files.Backend.IsMissing() ? files.SnapshotPath + "/db"
            : null;
        return path is null ? _loss : _loss = $"{path} was deleted or replaced while the member was running";
    }

    private void Check()
    {
        if (_loss is not null && AreFilesBack())
        {
            _loss = null;
            OnReturn();
        }
        else if (FindLoss() is { } loss && _checksSinceLoss++ % ChecksPerReport == 0)
        {
            Report(loss);
            if (_checksSinceLoss == 1)
            {
                _onLoss(loss);
            }
        }
        else if (_loss is null && ++_checks % ChecksPerListing == 0)
        {
            CheckOlderFiles();
        }
    }

    /// <summary>
    /// A restart gives up the open files, so it is not enough that they are not known to be missing. The member's own
    /// locks must be found at both paths.
    /// </summary>
    private bool AreFilesBack()
    {
        (BootstrappedMember files, IDisk disk) = (_environment.Files, _environment.World.Disk);
        try
        {
            return !files.Wal.IsMissing && !files.Backend.IsMissing() && WriteAheadLog.IsInUse(disk, files.WalPath)
                && DirectoryLockWait.IsLocked(disk, _environment.Options.DatabasePath);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private void Report(string loss)
    {
        const string Restore = "stop all members, find the snapshot with the highest revision (`etcdutl snapshot "
            + "status`), and restore it with `etcdutl snapshot restore`";
        BootstrappedMember files = _environment.Files;
        string endpoint = ShellText.Quote(_environment.Options.ClientUrls.FirstOrDefault() ?? "URL");
        _environment.Log.Error(
            "the data directory is lost, so this member has stopped voting and accepting writes. Its data lasts only "
            + "as long as this process, so save a snapshot before you stop it",
            [
                ("error", loss),
                ("if-moved", "move the directory back, and the member resumes by itself"),
                ("save-command",
                    $"etcdctl --endpoints={endpoint} snapshot save rescued-{files.MemberId:x}.db --consistency=s"),
                ("then", files.Membership.HasOtherVoters
                    ? "if the other members serve, stop this one and run `etcdctl member replace "
                      + $"{MemberIds.ToText(files.MemberId)}`; if they have lost their data too, {Restore}"
                    : Restore),
            ]);
    }
}
