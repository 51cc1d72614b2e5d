using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Offline;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host.Offline;
using Netcd.Etcdutl.Answers;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcdutl.Commands;

/// <summary>recover.</summary>
internal static class RecoverCommand
{
    /// <summary>The command.</summary>
    public static Command<ToolContext> Recover { get; } = new()
    {
        Usage = "recover <directory>... [--data-dir {output dir}] [options]",
        NeedsFullName = true,
        Summary = "Recovers from quorum loss by creating a new cluster from the most up-to-date data directory",
        Description =
            """
            Stop the members first. Their directories are not modified.
            Without --data-dir, the command only compares the directories and reports which writes may be lost.
            It raises the revision and marks the history as compacted, unless you give --bump-revision=0.
            If the remaining members can still run, `etcd --take-over-from` recovers in place and keeps the cluster ID.

            Examples:
              etcdutl recover a.etcd b.etcd
              etcdutl recover a.etcd b.etcd --data-dir new.etcd --name a --initial-cluster a=http://10.0.0.1:2380 --initial-advertise-peer-urls http://10.0.0.1:2380
            """,
        Flags =
        [
            .. SnapshotRestoreFlags.NewMember.Select(static flag => flag.Name == "data-dir" ? flag with { Help =
                "data directory to create" } : flag),
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(ToolContext context, Invocation invocation)
    {
        if (invocation.Arguments.Count == 0)
        {
            throw CommandException.BadArguments(
                "specify the remaining data directories, for example: etcdutl recover a.etcd b.etcd");
        }

        Printer printer = Printer.From(context, invocation.Flags);
        OfflineWork work = GlobalFlags.Work(context, invocation.Flags);
        var disk = new LocalDisk();
        ClusterRecovery recovery = await work.RunAsync("read", isBytes: false, progress => new ClusterRecovery([.. invocation.Arguments.Select((directory, done) =>
        {
            progress(done, invocation.Arguments.Count);
            return Survivor.Read(disk, directory);
        })]));
        printer.Print(new RecoveryAnswer(recovery));
        if (!SnapshotRestoreFlags.NamesDirectory(invocation.Flags))
        {
            context.Warn("Nothing was written. Add --data-dir NEW to create a new cluster.");
            return ExitCode.Success;
        }

        SnapshotRestoreOptions options = SnapshotRestoreFlags.ToNewMember(invocation.Flags, recovery.Best.Directory);
        var restore = new SnapshotRestore(options, disk, context.Clock, NullLog.Instance);
        RestoreFacts facts = new();
        RestorePlan plan = await work.RunAsync("recover", isBytes: false, progress =>
            restore.RunFrom(path => facts = recovery.WriteDatabase(new ToolWorld(disk), path, progress.Invoke)));
        context.Warn(
            $"Recovered revision {facts.Revision} into {restore.DataDirectory}. Start member {options.Name} on it.");
        Array.ForEach(plan.Warnings, context.Warn);
        return ExitCode.Success;
    }
}
