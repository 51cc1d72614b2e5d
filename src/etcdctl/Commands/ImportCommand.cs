using Google.Protobuf;
using Netcd.Client;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Output;
using Netcd.Etcdctl.Session;
using Netcd.Etcdctl.Transfer;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>The import command.</summary>
internal static class ImportCommand
{
    /// <summary>How long the transactions that are under way may take after Ctrl-C.</summary>
    private static readonly TimeSpan InterruptGrace = TimeSpan.FromSeconds(3);

    public static Command<CtlContext> Import { get; } = new()
    {
        Usage = "import [options] <file or ->",
        NeedsFullName = true,
        Summary = "Writes the keys of an export that the cluster lacks",
        Description =
            """
            Reads the output of `export` or `get -w json`, an export of the console, or lines such as
            {"key":"/app/color","value":"blue"}. It checks the whole input first, writes only differences, and never
            overwrites a concurrent change. An import that fits one transaction is atomic. If it replaces or deletes
            keys, it names them and prints a command that undoes it.
            --prune keeps leased keys, and refuses likely slips, such as an empty export or a missing final slash.
            Exits with status 0 when it is done, 1 if differences remain (also after --dry-run), and 2 or higher after
            an error. Supports -w simple and -w json.

              etcdctl import --dry-run app.jsonl
              etcdctl import app.jsonl --overwrite --prune --prefix /app/
              etcdctl export /app/ | etcdctl import --dest-prefix /staging/ -
            """,
        ErrorCode = ExitCode.BadConnection,
        Flags =
        [
            Flag.Switch("dry-run", "show what would change without writing"),
            ObjectText.Reveal,
            Flag.Switch("overwrite", "replace values that differ from the input"),
            Flag.Switch("prune", "delete the keys that the input lacks under --dest-prefix, or else under --prefix"),
            Flag.Switch("force", "with --prune, accept input that looks like a slip, and also delete leased keys"),
            Flag.Text("prefix", "import only the keys of the input that have this prefix"),
            Flag.Text("only", "import only this key of the input"),
            Flag.Text("dest-prefix", "replace --prefix, or else the exported prefix, with this one"),
            Flag.Switch("include-expired", "also import locks, and make keys whose lease is gone permanent"),
            Flag.Number(
                ImportUndo.RevisionFlag, "return the keys in the arguments to this revision, and read no input"),
            Flag.Text(ImportUndo.FileFlag, "with --undo, a file with one key in base64 on each line"),
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        RequireValues(invocation);
        ImportOptions options = OptionsOf(invocation.Flags);
        ByteString[]? undone = options.UndoRevision > 0 ? ImportUndo.KeysOf(invocation) : null;
        string? path = undone is not null ? null
            : invocation.Arguments is [{ Length: > 0 } given] ? given
            : throw CommandException.BadArguments("import needs one argument: a file, or - for standard input");
        var commands = new SuggestedCommands(invocation.Flags);
        await using CtlSession session = BulkClient.Prepare(context, invocation, readsInput: path == "-");
        bool isDryRun = invocation.Flags.Bool("dry-run");
        var printer = new ChangePrinter(context.Out, session.Printer.Format, "import")
        {
            Objects = ObjectText.Of(invocation.Flags),
        };
        var report = new ImportReport(context, printer, isDryRun);
        using var desired = new DesiredKeys(options);
        if (path is not null)
        {
            Load(context, path, desired);
        }

        await using EtcdClient client = await BulkClient.ConnectAsync(session);
        using var aborted = new CancellationTokenSource(Timeout.InfiniteTimeSpan, context.Clock);
        var kv = new BulkKv(client, aborted.Token);
        var objects = new ObjectWrites(kv, desired);
        (List<PlannedWrite> plan, long revision) = await session.TryAsync(
            PlanAsync(context, kv, desired, options, report, undone, objects),
            explain: static error => $"{error}. Nothing was imported");
        if (isDryRun)
        {
            return report.Finish();
        }

        using var interrupted = new CancellationTokenSource();
        using IDisposable signals = context.Interrupts.Catch(() =>
        {
            aborted.CancelAfter(InterruptGrace);
            interrupted.Cancel();
        });
        var writer = new ImportWriter(context, kv, desired, objects, report) { Interrupted = interrupted.Token };
        Task<bool> writing = writer.WriteAsync(plan, client.Options.MaxSendBytes);
        try
        {
            bool isApplied = await session.TryAsync(writing, explain: error =>
                $"{error}. {Confirmed()}; remove the cause and run the command again to write the rest");
            return Math.Max(report.Finish(), isApplied ? ExitCode.Success : ExitCode.Error);
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            report.Finish();
            throw new CommandException(
                ExitCode.Signaled, $"interrupted. {Confirmed()}; run the command again to write the rest");
        }
        finally
        {
            // A transaction without a response may have taken effect.
            bool isUncertain = aborted.IsCancellationRequested || writing.Exception?.InnerException
                is RpcException { Code: RpcStatusCode.DeadlineExceeded or RpcStatusCode.Unavailable };
            ByteString[] keys = [.. writer.Written, .. isUncertain ? writer.Unconfirmed : []];
            if (report.NameLosses() || (isUncertain && revision > 0 && keys.Length > 0))
            {
                context.Warn(ImportUndo.Describe(context, keys, revision, commands.Complete("etcdctl import")));
            }
        }

        string Confirmed() => $"{report.Written} of {plan.Count} changes are confirmed";
    }

    /// <summary>Returns the writes, and a revision that has the values which they discard, or else 0.</summary>
    private static async Task<(List<PlannedWrite>, long)> PlanAsync(
        CtlContext context, BulkKv kv, DesiredKeys desired, ImportOptions options, ImportReport report,
        ByteString[]? undone, ObjectWrites objects)
    {
        var guard = new PruneGuard(desired, options);
        if (undone is not null)
        {
            await desired.LoadPastAsync(kv, undone, options.UndoRevision);
            if (await ImportUndo.CheckKeysAsync(kv, desired, options.UndoRevision) is { } warning)
            {
                context.Warn(warning);
            }
        }
        else if (options.Prunes)
        {
            await desired.AddSurplusAsync(kv);
            if (!options.IsForced)
            {
                guard.Check();
            }
        }
        else if (guard.MismatchedPrefixes() is { } slip)
        {
            context.Warn($"Warning: {slip}.");
        }

        var line = new ProgressLine(context, "compare");
        var planner = new RestorePlan(kv, desired, report.Omitted)
        {
            Overwrites = options.Overwrites,
            IncludesExpired = options.IncludesExpired,
            DeletesLeased = options.IsForced,
            ReplacesLeases = options.UndoRevision > 0,
            OnWrite = report.Planned,
        };
        List<PlannedWrite> plan = await planner.MakeAsync(done => line.ShowCount(done, desired.Count));
        await objects.AddAsync(plan);
        if (objects.Hazards is [var hazard, ..])
        {
            throw new CommandException(
                ExitCode.InvalidInput,
                $"cannot import {TerminalText.Printable(hazard.ToString())}. Nothing was imported");
        }

        if (plan.TrueForAll(static write => write.ModRevision == 0))
        {
            return (plan, 0);
        }

        RangeResponse now = await kv.GetAsync(new() { Key = desired.KeyAt(plan[0].Index), CountOnly = true });
        return (plan, now.Header.Revision);
    }

    /// <summary>After an unset shell variable, a flag takes the next flag as its value, even --dry-run.</summary>
    private static void RequireValues(Invocation invocation)
    {
        Flag? FlagOf(string word) => word is ['-', '-', .. var name] ? invocation.Flags.Find(name) : null;

        foreach ((string word, string next) in invocation.Words.Zip(invocation.Words.Skip(1)))
        {
            if (word == "--")
            {
                return;
            }

            if (FlagOf(word) is { Kind: not FlagKind.Bool } flag && (FlagOf(next.Split('=')[0]) is not null
                || (flag.Name is "prefix" or "dest-prefix" or "only" && next.StartsWith('-'))))
            {
                throw CommandException.BadArguments(
                    $"{word} needs a value, but {GoQuote.Quote(next.Split('=')[0])} follows it. Nothing was imported. "
                    + $"If the value begins with a dash, write {word}=VALUE");
            }
        }
    }

    private static ImportOptions OptionsOf(FlagValues flags)
    {
        var options = new ImportOptions(
            BytesOf("prefix"),
            BytesOf("dest-prefix"),
            flags.Bool("overwrite"),
            flags.Bool("prune"),
            flags.Bool("include-expired"))
        {
            IsForced = flags.Bool("force"),
            OnlyKey = BytesOf("only"),
        };
        if (options is { OnlyKey: not null } and not { Prefix: null, Prunes: false })
        {
            throw CommandException.BadArguments("--only excludes --prefix and --prune");
        }

        if (flags.IsSet(ImportUndo.RevisionFlag) || flags.IsSet(ImportUndo.FileFlag))
        {
            return flags.Int64(ImportUndo.RevisionFlag) is > 0 and var revision
                && options is { Prefix: null, OnlyKey: null, DestinationPrefix: null, Prunes: false }
                ? options with { UndoRevision = revision, Overwrites = true, IsForced = true }
                : throw CommandException.BadArguments(
                    "--undo needs a positive revision, and excludes --prefix, --only, --dest-prefix and --prune");
        }

        if (options is { IsForced: true, Prunes: false })
        {
            throw CommandException.BadArguments("--force applies only to --prune. To replace values, use --overwrite");
        }

        // An empty prefix is more likely an unset shell variable than a wish to prune the whole cluster.
        return options is { Prunes: true, Target: [] } and not { IsForced: true, DestinationPrefix: [] }
            ? throw CommandException.BadArguments(
                "--prune needs a non-empty --prefix or --dest-prefix, as in --prune --prefix /app/"
                + (options.DestinationPrefix is null ? "" : ". If you mean to prune all keys, add --force"))
            : options;

        byte[]? BytesOf(string name) => flags.IsSet(name) ? ArgumentBytes.Encode(flags.Text(name)) : null;
    }

    private static void Load(CtlContext context, string path, DesiredKeys desired)
    {
        ArgumentBytes.RequireText([path]);
        if (path != "-" && Directory.Exists(path))
        {
            throw CommandException.BadArguments($"{path} is a directory: read a backup with `etcdctl export --from`");
        }

        using FileStream? file = path == "-" ? null : File.OpenRead(path);
        var line = new ProgressLine(context, "read");
        desired.Load(file ?? context.In, isPipe: file is not { CanSeek: true }, count => line.ShowCount(count));
        if (desired.Ignored > 0)
        {
            context.Warn($"--prefix selects {desired.Count} of {desired.Count + desired.Ignored} keys.");
        }
    }
}
