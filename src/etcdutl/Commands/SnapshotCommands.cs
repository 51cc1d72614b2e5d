using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.Core.Host.Offline;
using Netcd.Core.Membership;
using Netcd.Etcdutl.Answers;
using Netcd.Storage.Disk.Local;

namespace Netcd.Etcdutl.Commands;

/// <summary>snapshot, hashkv: single database files.</summary>
internal static class SnapshotCommands
{
    /// <summary>snapshot.</summary>
    public static Command<ToolContext> Snapshot { get; } = new()
    {
        Usage = "snapshot",
        Summary = "Inspects and restores snapshot files",
        Commands =
        [
            new()
            {
                Usage = "restore <filename> --data-dir {output dir} [options]",
                Summary = "Restores a snapshot into a new data directory",
                Description = SnapshotRestoreFlags.Description,
                Flags = SnapshotRestoreFlags.All,
                Run = RestoreAsync,
            },
            new()
            {
                Usage = "status <filename>",
                Summary = "Shows the hash, revision and size of a snapshot",
                Description =
                    "The columns are: hash, revision, number of keys, size, storage version. For files from etcd 3.5 "
                    + "and older, they are: hash, revision, number of records, size. Exits with status 1 if the "
                    + "snapshot does not match its checksum.",
                Run = static (c, i) => SnapshotFileCommands.StatusAsync(c, i, GlobalFlags.LockTimeout(i.Flags)),
            },
            new()
            {
                Usage = "save",
                Summary = "",
                IsHidden = true,
                Run = static (_, _) => throw CommandException.BadArguments("In order to download snapshot use: `etcdctl snapshot save ...`"),
            },
        ],
    };

    /// <summary>hashkv.</summary>
    public static Command<ToolContext> HashKv { get; } = new()
    {
        Usage = "hashkv <filename>",
        Summary = "Shows the hash of the key-value history in a snapshot or database",
        Description =
            "The columns are: hash, revision, compaction revision. For a member with the same data, `etcdctl endpoint "
            + "hashkv` shows the same hash.",
        Flags = [Flag.Number("rev", "last revision to include in the hash (0 includes all)")],
        Run = HashKvAsync,
    };

    private static Task<int> RestoreAsync(ToolContext context, Invocation invocation) =>
        SnapshotRestoreFlags.NamesDirectory(invocation.Flags) || EmulatedRelease.OrNewest(context, invocation.Flags) != EtcdRelease.V35
            ? SnapshotFileCommands.RestoreAsync(context, invocation, GlobalFlags.LockTimeout(invocation.Flags))
            : throw new CommandException(ExitCode.Error, "required flag(s) \"data-dir\" not set");

    private static async Task<int> HashKvAsync(ToolContext context, Invocation invocation)
    {
        if (invocation.Arguments.Count != 1)
        {
            throw new CommandException(ExitCode.Error, $"accepts 1 arg(s), received {invocation.Arguments.Count}");
        }

        Printer printer = Printer.From(context, invocation.Flags);
        HistoryHash hash = await GlobalFlags.Work(context, invocation.Flags).RunAsync(
            () => HistoryHash.Read(new LocalDisk(), invocation.Arguments[0], invocation.Flags.Int64("rev"), context.Log));
        printer.For(EmulatedRelease.OfFiles(context, invocation.Flags, hash.Version)).Print(new HashKvAnswer(hash));
        return ExitCode.Success;
    }
}
