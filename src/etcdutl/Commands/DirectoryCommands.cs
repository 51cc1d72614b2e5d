using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.Core.Host.Offline;
using Netcd.Core.Membership;
using Netcd.Etcdutl.Answers;
using Netcd.Primitives;
using Netcd.Primitives.GoText;
using Netcd.Storage.Disk.Local;
using Shared = Netcd.CommandLine.Offline.DirectoryCommands;

namespace Netcd.Etcdutl.Commands;

/// <summary>backup, check, defrag, migrate, verify: data directories.</summary>
internal static class DirectoryCommands
{
    private const string DataDir = "data-dir";
    private const string WalDir = "wal-dir";
    private const string AssumeCommitted = "assume-committed";
    private const string TargetVersion = "target-version";

    private static readonly Flag DataDirectory = Flag.Text(DataDir,
        "data directory of a stopped member") with { IsRequired = true };
    private static readonly Flag WalDirectory = Flag.Text(WalDir, "WAL directory, if it is outside the data directory");

    /// <summary>backup.</summary>
    public static Command<ToolContext> Backup { get; } = new()
    {
        Usage = "backup",
        UsedArguments = 0,
        Summary = "Copies a data directory for a new cluster; start the copy with --force-new-cluster",
        Flags = BackupFlags.WithRequired,
        Commands = [BackupCommands.List, BackupCommands.Verify, BackupDeleteCommand.Delete],
        Run = static (c, i) => Shared.BackupAsync(c, BackupFlags.ToOptions(i.Flags), GlobalFlags.LockTimeout(i.Flags)),
    };

    /// <summary>defrag.</summary>
    public static Command<ToolContext> Defragment { get; } = new()
    {
        Usage = "defrag",
        UsedArguments = 0,
        Summary = "Defragments the database in a data directory to release free space",
        Flags = [DataDirectory],
        Run = static (c, i) => Shared.DefragmentAsync(c, i.Flags.Text(DataDir), GlobalFlags.LockTimeout(i.Flags)),
    };

    /// <summary>migrate.</summary>
    public static Command<ToolContext> Migrate { get; } = new()
    {
        Usage = "migrate",
        UsedArguments = 0,
        Summary = "Migrates a data directory to another etcd version",
        Description =
            """
            Stop all members first, then migrate each of them.
            etcd 3.7 crashes at startup on the WAL entries in which etcd 3.5 or older recorded member names and URLs.
            A migration to 3.7 therefore also applies the committed entries and writes a snapshot that covers them.
            """,
        Flags =
        [
            DataDirectory,
            WalDirectory,
            Flag.Text(TargetVersion, "etcd version to migrate to, 3.5 or later (for example, 3.6)")
                with { IsRequired = true, AcceptsEmpty = true },
            Flag.Switch("force", "set the storage version even if the data is not compatible with it"),
            Flag.Switch(AssumeCommitted, "treat the entry on which etcd 3.7 crashed in this directory as committed"),
        ],
        Run = MigrateAsync,
    };

    /// <summary>migrate04.</summary>
    public static Command<ToolContext> MigrateLegacy { get; } = new()
    {
        Usage = "migrate04",
        UsedArguments = 0,
        NeedsFullName = true,
        Summary = "Converts an etcd 0.4 data directory to the current format, as etcd-migrate did",
        Description =
            "The old files are kept. The member becomes a single-member cluster. Move the data of the other members "
            + "aside, and then add them.",
        Flags = [DataDirectory, Flag.Text("name", "name of the member, if the files do not record it")],
        Run = MigrateLegacyAsync,
    };

    /// <summary>verify.</summary>
    public static Command<ToolContext> Verify { get; } = new()
    {
        Usage = "verify",
        UsedArguments = 0,
        NeedsFullName = true,
        Summary = "Checks a whole data directory and reports any damage",
        Description =
            "Exits with status 1 if a member would be unable to start from the directory. The output includes a hash "
            + "of the keys (HashKV), which should be equal on all members that are at the same revision.",
        Flags = [DataDirectory, WalDirectory],
        Run = VerifyAsync,
    };

    /// <summary>check.</summary>
    public static Command<ToolContext> Check { get; } = new()
    {
        Usage = "check",
        Summary = "Checks data directories",
        Commands =
        [
            new()
            {
                Usage = "v2store",
                UsedArguments = 0,
                Summary = "Checks for v2 keys or requests, which etcd 3.6 rejects",
                Flags = [DataDirectory, WalDirectory],
                Run = CheckV2StoreAsync,
            },
        ],
    };

    private static async Task<int> MigrateAsync(ToolContext context, Invocation invocation)
    {
        string text = invocation.Flags.Text(TargetVersion);
        if (text.Count(static sign => sign == '.') != 1)
        {
            throw CommandException.BadArguments($"wrong target version format, expected \"X.Y\", got {GoQuote.Quote(text)}");
        }

        if (!EtcdVersion.TryParse(text + ".0", out EtcdVersion target))
        {
            throw CommandException.BadArguments("failed to parse target version: Invalid Semantic Version");
        }

        if (target < StorageMigration.Oldest)
        {
            throw CommandException.BadArguments($"target version \"{target.MajorMinor}\" not supported. Minimal \"3.5\"");
        }

        FlagValues flags = invocation.Flags;
        var options = new StorageMigrationOptions
        {
            DataDirectory = flags.Text(DataDir),
            WalDirectory = flags.Text(WalDir),
            Target = target,
            Force = flags.Bool("force"),
            AssumesCommitted = flags.Bool(AssumeCommitted),
        };
        EtcdVersion before = await GlobalFlags.Work(context, invocation.Flags).RunAsync(
            () => StorageMigration.Run(new ToolWorld(new LocalDisk()), options, context.Log));
        context.Warn(before == target ? $"storage version {target.MajorMinor} is up to date"
            : $"storage version was {before.MajorMinor}, is now {target.MajorMinor}");
        return ExitCode.Success;
    }

    private static async Task<int> MigrateLegacyAsync(ToolContext context, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        (string Name, string PeerUrl)? member = await GlobalFlags.Work(context, flags).RunAsync(
            () => new LegacyMigration(new LocalDisk(), context.Clock, context.Log).Run(flags.Text(DataDir), flags.Text("name")));
        context.Warn(member is null
            ? "the directory is already in the current format"
            : $"start it with --name {ShellText.Quote(member.Value.Name)} --initial-advertise-peer-urls "
                + ShellText.Quote(member.Value.PeerUrl));
        return ExitCode.Success;
    }

    private static async Task<int> VerifyAsync(ToolContext context, Invocation invocation)
    {
        Printer printer = Printer.From(context, invocation.Flags);
        FlagValues flags = invocation.Flags;
        DirectoryReport report = await GlobalFlags.Work(context, flags).RunAsync(
            () => DirectoryReport.Read(new LocalDisk(), flags.Text(DataDir), flags.Text(WalDir), context.Log));
        printer.Print(new DirectoryAnswer(report));
        return report.Problems.Count == 0 ? ExitCode.Success : ExitCode.Error;
    }

    private static async Task<int> CheckV2StoreAsync(ToolContext context, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        bool exists = await GlobalFlags.Work(context, flags).RunAsync(
            () => CustomV2Content.Exists(new LocalDisk(), flags.Text(DataDir), flags.Text(WalDir), context.Log));
        if (exists)
        {
            throw new CommandException(ExitCode.Error, "detected custom content in v2store");
        }

        context.Out.Line("No custom content found in v2store.");
        return ExitCode.Success;
    }
}
