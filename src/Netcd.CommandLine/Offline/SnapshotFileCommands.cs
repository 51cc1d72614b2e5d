using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.Core.Host.Offline;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;

namespace Netcd.CommandLine.Offline;

/// <summary>What etcdutl and the deprecated commands of etcdctl do with snapshot files.</summary>
internal static class SnapshotFileCommands
{
    /// <summary>snapshot status.</summary>
    public static async Task<int> StatusAsync(ToolContext context, Invocation invocation, TimeSpan lockTimeout)
    {
        Printer printer = Printer.From(context, invocation.Flags);
        if (invocation.Arguments.Count != 1)
        {
            throw CommandException.BadArguments("snapshot status requires exactly one argument");
        }

        string path = invocation.Arguments[0];
        var work = new OfflineWork(context, lockTimeout);
        SnapshotStatus status = await work.RunAsync(() => SnapshotStatus.Read(new LocalDisk(), path, context.Log));
        printer.For(EmulatedRelease.OfFiles(context, invocation.Flags, status.Version)).Print(new SnapshotStatusAnswer(status));
        if (!await work.RunAsync(
            "checksum", isBytes: true, progress => SnapshotFile.Verify(new LocalDisk(), path, progress.Invoke)))
        {
            context.Warn($"Warning: {path} has no checksum, so its values were not verified. That is normal for the "
                + "database of a data directory, but a saved snapshot without a checksum is incomplete.");
        }

        return ExitCode.Success;
    }

    /// <summary>snapshot restore.</summary>
    public static async Task<int> RestoreAsync(ToolContext context, Invocation invocation, TimeSpan lockTimeout)
    {
        if (invocation.Arguments.Count != 1)
        {
            throw CommandException.BadArguments("snapshot restore requires exactly one argument");
        }

        SnapshotRestoreOptions options = SnapshotRestoreFlags.ToOptions(invocation.Flags, invocation.Arguments[0]);
        return await new OfflineWork(context, lockTimeout).RunAsync("restore", isBytes: true, progress =>
        {
            var disk = new LocalDisk();
            var restore = new SnapshotRestore(options, disk, context.Clock, context.Log);
            Array.ForEach(restore.Run(progress.Invoke, new ToolWorld(disk)).Warnings, text => context.Log.Warn(text));
            return ExitCode.Success;
        });
    }
}
