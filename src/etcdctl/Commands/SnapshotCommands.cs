using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.Core.Membership;
using Netcd.Etcdctl.Session;

namespace Netcd.Etcdctl.Commands;

/// <summary>snapshot.</summary>
internal static class SnapshotCommands
{
    /// <summary>The group.</summary>
    public static Command<CtlContext> Snapshot { get; } = new()
    {
        Usage = "snapshot <subcommand>",
        Summary = "Manages snapshots",
        Commands =
        [
            new()
            {
                Usage = "save <filename>",
                Summary = "Saves a snapshot of a member's database to a file",
                Description =
                    """
                    If the file is - (standard output), a named pipe or a device, the snapshot is streamed to it:

                      set -o pipefail; etcdctl snapshot save - | gzip > snapshot.db.gz

                    With several endpoints, the snapshot comes from a member that has all acknowledged writes.
                    The command waits for the member for --dial-timeout or --command-timeout, whichever is longer.
                    If the member cannot confirm that it is current, the command saves its data and warns.
                    It then exits with status 5 only if another member responds and has a higher revision.
                    An existing snapshot with a higher revision is not replaced, but renamed to FILE.revision-N.
                    """,
                Flags = [Flag.Text("consistency", "linearizable (l), or serializable (s) to accept stale data", "l")],
                Run = SaveAsync,
            },
            new()
            {
                Usage = "restore <filename> [options]",
                Summary = "Restores a snapshot into a new data directory (see also etcdutl)",
                Description = SnapshotRestoreFlags.Description,
                Flags = SnapshotRestoreFlags.All,
                Run = RestoreAsync,
            },
            new()
            {
                Usage = "status <filename>",
                Summary = "Shows the hash, revision and size of a snapshot (see also etcdutl)",
                Description = "The columns are: hash, revision, number of records, size.",
                Run = StatusAsync,
            },
        ],
    };

    private static Task<int> StatusAsync(CtlContext context, Invocation invocation)
    {
        context.Warn("Deprecated: Use `etcdutl snapshot status` instead.\n");
        FlagEnvironment.Apply(context, invocation.Flags);
        return SnapshotFileCommands.StatusAsync(context, invocation, TimeSpan.Zero);
    }

    private static Task<int> RestoreAsync(CtlContext context, Invocation invocation)
    {
        context.Warn("Deprecated: Use `etcdutl snapshot restore` instead.\n");
        return SnapshotFileCommands.RestoreAsync(context, invocation, TimeSpan.Zero);
    }

    private static async Task<int> SaveAsync(CtlContext context, Invocation invocation)
    {
        if (invocation.Arguments.Count != 1)
        {
            throw CommandException.BadArguments("snapshot save expects one argument" + (EmulatedRelease.OrNewest(context, invocation.Flags) == EtcdRelease.V35 ? "" : " <filename>"));
        }

        bool mayBeStale = KvArguments.IsSerializable(invocation.Flags);
        await using CtlSession session = CtlSession.Prepare(context, invocation);
        using var limit = new CancellationTokenSource(session.ExplicitTimeout, context.Clock);

        // The pipe is opened first, so that its reader sees the end of the input if the login fails.
        string path = invocation.Arguments[0];
        using SnapshotSink? sink = await SnapshotSink.OpenAsync(context, path, session.ExplicitTimeout);
        (string endpoint, string? doubt) = await SnapshotSource.ChooseAsync(session, limit.Token);
        await using var client = await session.ConnectAsync(session.Options with { Endpoints = [endpoint] });
        var check = new CurrencyCheck(client, session)
        {
            Confirms = !mayBeStale && session.Options.Endpoints.Count == 1,
            Doubt = mayBeStale ? null : doubt,
        };
        string version =
            await new SnapshotSave(context, session.Release, client, path, sink, check).RunAsync(limit.Token);
        if (sink is not { IsStandardOutput: true })
        {
            context.Out.Line($"Snapshot saved at {path}");
            context.Out.Write(version.Length > 0 ? $"Server version {version}\n" : "");
        }

        if (check is { Doubt: not null, Ahead: null })
        {
            context.Warn(
                $"Warning: the snapshot may be outdated, because {endpoint} could not confirm that it has all writes "
                + $"({check.Doubt}). No other member showed a newer revision");
        }

        return check.Ahead is not { } ahead ? ExitCode.Success : throw new CommandException(
            ExitCode.Interrupted,
            $"the snapshot was saved, but is outdated, because {ahead} has a higher revision than {endpoint}. Save it "
            + "from that member, or add --consistency=s to accept it");
    }
}
