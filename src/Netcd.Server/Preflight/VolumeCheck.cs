using Netcd.Server.Hosting;
using Netcd.Storage.Disk.Local;

namespace Netcd.Server.Preflight;

/// <summary>Reports what can be learned about the volumes of the data and the WAL without writing to them.</summary>
internal sealed class VolumeCheck(EtcdOptions options, CheckReport report)
{
    // A new member creates about this many files and directories.
    private const ulong InodesToStart = 10;

    // A running member also keeps several snapshots and WAL segments.
    private const ulong InodesToRun = 50;

    public void Run()
    {
        Check("--data-dir", options.DataDir);
        if (options.WalDir.Length > 0)
        {
            Check("--wal-dir", options.WalDir);
        }
    }

    private void Check(string flag, string path)
    {
        LinuxVolume? volume = LinuxVolume.Of(path);
        if (volume?.RemoteKind is { } kind)
        {
            report.Add(
                FindingKind.Warning,
                $"{flag}: {path} is on a network or FUSE file system ({kind}), whose syncs, locks and mapped files "
                + "may be slow or unreliable. Use a local disk or a block volume in production");
        }

        if (volume?.FreeInodes is < InodesToRun and var free)
        {
            // Some network file systems make these numbers up.
            bool cannotStart = volume.Value.RemoteKind is null
                && (free == 0 || (free < InodesToStart && !Directory.Exists(options.MemberDir)));
            report.Add(
                cannotStart ? FindingKind.Error : FindingKind.Warning,
                $"{flag}: the volume of {path} has {free} free inodes, and the member needs one for each new file. "
                + "Delete files on it, or enlarge it");
        }
    }
}
