using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.CommandLine.Output;
using Netcd.Core.Host.Offline;
using Netcd.Core.Host.Offline.Replay;
using Netcd.Etcdutl.Answers;
using Netcd.Storage.Disk.Local;

namespace Netcd.Etcdutl.Commands;

/// <summary>The <c>replay</c> command.</summary>
internal static class ReplayCommand
{
    private const int NoVerdict = 2;
    private const int Interrupted = 130;

    public static Command<ToolContext> Replay { get; } = new()
    {
        Usage = "replay <first snapshot> <second snapshot> --data-dir {member's data dir} [options]",
        NeedsFullName = true,
        Summary = "Checks that netcd applies your cluster's writes with the same results as etcd",
        Description =
            """
            Applies the WAL's entries between two snapshots to a temporary copy of the first, and compares the result
            with the second: keys with their revisions and history, leases, users, roles and alarms.
            It only reads its inputs, takes no lock and opens no socket, so the member can keep running.

            The exit status is 0 for a match and 1 for a difference. It is 2 if there is no verdict, for example because
            the WAL does not cover the interval or the interval has no writes.

            Example:
              etcdctl snapshot save before.db    # then let the cluster work
              etcdctl snapshot save after.db
              etcdutl replay before.db after.db --data-dir /var/lib/etcd
            """,
        Flags =
        [
            Flag.Text("data-dir", "data directory of the member that saved the snapshots"),
            Flag.Text("wal-dir", "WAL directory of that member, if it is outside the data directory"),
            Flag.Text("temp-dir", "directory with room for two copies of a snapshot (empty uses the system's)"),
            Flag.Number(
                "election-timeout", "that member's election timeout in ms, which sets the shortest lease TTL", 1000),
        ],
        Run = static (context, invocation) => Task.FromResult(Run(context, invocation)),
    };

    private static int Run(ToolContext context, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        if (invocation.Arguments is not [var before, var after] || flags.Text("data-dir") + flags.Text("wal-dir") == "")
        {
            throw CommandException.BadArguments(
                "specify two snapshots and a data directory, for example: etcdutl replay before.db after.db "
                + "--data-dir /var/lib/etcd");
        }

        if (flags.Int64("election-timeout") is < 1 or > 50_000)
        {
            throw CommandException.BadArguments("--election-timeout must be between 1 and 50000 milliseconds");
        }

        Printer printer = Printer.From(context, flags);
        if (printer.Format is not (OutputFormat.Simple or OutputFormat.Json))
        {
            throw new CommandException(ExitCode.BadFeature, "replay supports the output formats simple and json");
        }

        ReplayReport report = Compare(context, flags, before, after);
        printer.Print(new ReplayAnswer(report));
        return report.Difference is null ? ExitCode.Success : ExitCode.Error;
    }

    private static ReplayReport Compare(ToolContext context, FlagValues flags, string before, string after)
    {
        using var interrupted = new CancellationTokenSource();
        using IDisposable signals = context.Interrupts.Catch(interrupted.Cancel);
        string? Given(string flag) => flags.Text(flag) is { Length: > 0 } text ? text : null;
        var replay = new SnapshotReplay(new ToolWorld(new LocalDisk()))
        {
            TemporaryDirectory = Given("temp-dir") ?? Path.GetTempPath(),
            ElectionTimeout = TimeSpan.FromMilliseconds(flags.Int64("election-timeout")),
            BeginStep = (name, isBytes) => BeginStep(context, TerminalText.Printable(name), isBytes, interrupted.Token),
            Warn = text => context.Warn("Warning: " + TerminalText.Printable(text)),
        };
        try
        {
            return replay.Run(before, after, Given("wal-dir") ?? OfflineDatabase.WalIn(flags.Text("data-dir")));
        }
        catch (OperationCanceledException)
        {
            throw new CommandException(Interrupted, "interrupted; nothing was changed");
        }
        catch (Exception e) when (e is OfflineException or IOException or UnauthorizedAccessException)
        {
            throw new CommandException(NoVerdict, "no verdict: " + TerminalText.Printable(e.Message));
        }
        finally
        {
            context.ShowProgress("");
        }
    }

    /// <summary>A terminal gets one line that changes, and a log gets one line for each step.</summary>
    private static Action<long, long> BeginStep(
        ToolContext context, string name, bool isBytes, CancellationToken cancellation)
    {
        var line = new ProgressLine(context, name);
        Action<string> announce = line.IsShown ? context.ShowProgress : context.Warn;
        Action<long, long> show = isBytes ? line.Show : line.ShowCount;
        announce(name);
        return (done, total) =>
        {
            cancellation.ThrowIfCancellationRequested();
            if (total > 0)
            {
                show(done, total);
            }
        };
    }
}
