using Netcd.CommandLine.Commands;
using Netcd.Etcdutl.Commands;

namespace Netcd.Etcdutl;

/// <summary>All commands of etcdutl.</summary>
internal static class CommandTable
{
    private static readonly CompletionCommands<ToolContext> Completion = new(UtlMain.Tool, static () => Root!);

    /// <summary>The tool.</summary>
    public static Command<ToolContext> Root { get; } = new()
    {
        Usage = "etcdutl",
        Summary = "Offline tool for etcd and netcd data directories and snapshots",
        SharedFlags = GlobalFlags.All,
        Commands =
        [
            DirectoryCommands.Backup,
            BoltCommands.Bolt,
            DirectoryCommands.Check,
            DirectoryCommands.Defragment,
            UsageCommand.Du,
            DirectoryCommands.Migrate,
            DirectoryCommands.MigrateLegacy,
            DirectoryCommands.Verify,
            BackupCommands.Restore,
            RecoverCommand.Recover,
            ReplayCommand.Replay,
            SnapshotCommands.Snapshot,
            SnapshotCommands.HashKv,
            VersionCommand.Of<ToolContext>(UtlMain.Tool),
            Completion.Completion,
            Completion.Complete,
        ],
    };
}
