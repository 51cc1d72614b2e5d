using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Commands;
using Netcd.Etcdctl.Session;

namespace Netcd.Etcdctl;

/// <summary>All commands of etcdctl, in the order in which suggestions name them.</summary>
internal static class CommandTable
{
    private static readonly CompletionCommands<CtlContext> Completion = new(CtlContext.Tool, static () => Root!, KeyCompletion.KeysAsync);

    /// <summary>The tool.</summary>
    public static Command<CtlContext> Root { get; } = new()
    {
        Usage = "etcdctl",
        Summary = "Command-line client for etcd and netcd",
        Examples =
        [
            ("etcdctl put /app/color blue", "write a key"),
            ("etcdctl get --prefix /app/", "read all keys with a prefix"),
            ("etcdctl ls /app/", "list one level of keys"),
            ("etcdctl watch --prefix /app/", "print changes as they happen"),
            ("etcdctl del /app/color", "delete a key"),
            ("etcdctl undelete /app/color", "get it back"),
            ("etcdctl doctor", "check the cluster"),
        ],
        Hint = static word => word.ToLowerInvariant() switch
        {
            "delete" or "remove" or "rm" => "del",
            "rmdir" => "del --prefix PREFIX",
            "list" or "dir" or "keys" => "ls PREFIX",
            "set" or "mk" or "create" or "update" or "write" => "put",
            "cat" or "read" => "get",
            "status" => "endpoint status",
            "health" or "cluster-health" => "endpoint health",
            _ => null,
        },
        SharedFlags = GlobalFlags.All,
        Commands =
        [
            KvCommands.Get with { TakesBytes = true },
            KvCommands.Put with { TakesBytes = true },
            KvCommands.Delete with { TakesBytes = true },
            ListCommand.List with { TakesBytes = true },
            TxnCommand.Txn,
            KvCommands.Compaction,
            MaintenanceCommands.Alarm,
            MaintenanceCommands.Defragment,
            EndpointCommands.Endpoint,
            TopCommand.Top with { UsedArguments = 0 },
            UsageCommand.Du with { TakesBytes = true },
            ThrottleCommands.Throttle,
            DoctorCommand.Doctor,
            ConsoleCommand.Console,
            MaintenanceCommands.MoveLeader,
            WatchCommand.Watch with { TakesBytes = true },
            HistoryCommands.History with { TakesBytes = true },
            UndeleteCommand.Undelete with { TakesBytes = true },
            DiffCommand.Diff with { TakesBytes = true },
            ExportCommand.Export with { TakesBytes = true },
            ImportCommand.Import with { TakesBytes = true },
            VersionCommand.Of<CtlContext>(CtlContext.Tool),
            LeaseCommands.Lease,
            MemberCommands.Member,
            SnapshotCommands.Snapshot,
            BackupCommand.Backup,
            MakeMirrorCommand.MakeMirror with { TakesBytes = true },
            LockCommands.Lock with { TakesBytes = true },
            LockCommands.Elect with { TakesBytes = true },
            AuthCommands.Auth,
            UserCommands.User,
            RoleCommands.Role,
            CheckCommands.Check with { TakesBytes = true },
            MaintenanceCommands.Downgrade,
            OptionsCommand.Of<CtlContext>(GlobalFlags.All),
            Completion.Completion,
            Completion.Complete,
        ],
    };
}
