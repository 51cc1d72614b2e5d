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

        // The checksum takes as long as everything else, so it begins now. It is reported after the status.
        OfflineProgress? show = null;
        using var abandoned = new CancellationTokenSource();
        Task<bool> verifying = Task.Run(() => SnapshotFile.Verify(new LocalDisk(), path, (done, total) =>
        {
            abandoned.Token.ThrowIfCancellationRequested();
            Volatile.Read(ref show)?.Invoke(done, total);
        }));
        try
        {
            SnapshotStatus status = await work.RunAsync(() => SnapshotStatus.Read(new LocalDisk(), path, context.Log));
            printer.For(EmulatedRelease.OfFiles(context, invocation.Flags, status.Version))
                .Print(new SnapshotStatusAnswer(status));
        }
        catch
        {
            await abandoned.CancelAsync();
            await ((Task)verifying).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        bool hasChecksum = await work.RunAsync("checksum", isBytes: true, progress =>
        {
            Volatile.Write(ref show, progress);
            return verifying.GetAwaiter().GetResult();
        });
        if (!hasChecksum)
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
