using Netcd.Client;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Etcdctl.Output;
using Netcd.Etcdctl.Session;
using Netcd.Etcdctl.Transfer;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Commands;

/// <summary>The import command.</summary>
internal static class ImportCommand
{
    public static Command<CtlContext> Import { get; } = new()
    {
        Usage = "import [options] <file or ->",
        NeedsFullName = true,
        Summary = "Writes the keys of an export that the cluster lacks",
        Description =
            """
            Reads the output of `export` or `get -w json`, an export of the console, or lines such as
            {"key":"/app/color","value":"blue"}. It checks the whole input first, writes only differences, and never
            overwrites a concurrent change. An import that fits one transaction is atomic.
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
            Flag.Switch("overwrite", "replace values that differ from the input"),
            Flag.Switch("prune", "delete the keys that the input lacks under --dest-prefix, or else under --prefix"),
            Flag.Text("prefix", "import only the keys of the input that have this prefix"),
            Flag.Text("dest-prefix", "replace --prefix, or else the exported prefix, with this one"),
            Flag.Switch("include-expired", "also import locks, and make keys whose lease is gone permanent"),
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        ImportOptions options = OptionsOf(invocation.Flags);
        if (invocation.Arguments is not [{ Length: > 0 } path])
        {
            throw CommandException.BadArguments("import needs one argument: a file, or - for standard input");
        }

        await using CtlSession session = BulkClient.Prepare(context, invocation, readsInput: path == "-");
        bool isDryRun = invocation.Flags.Bool("dry-run");
        var printer = new ChangePrinter(context.Out, session.Printer.Format, "import");
        var report = new ImportReport(context, printer, isDryRun);
        using var desired = new DesiredKeys(options);
        Load(context, path, desired);

        await using EtcdClient client = await BulkClient.ConnectAsync(session);
        var kv = new BulkKv(client);
        List<PlannedWrite> plan =
            await session.TryAsync(PlanAsync(), explain: static error => $"{error}. Nothing was imported");
        bool isApplied = isDryRun || await session.TryAsync(
            new ImportWriter(context, kv, desired, report).WriteAsync(plan, client.Options.MaxSendBytes),
            explain: error => $"{error}. {report.Written} of {plan.Count} changes are confirmed; "
                + "remove the cause and run the command again to write the rest");
        return Math.Max(report.Finish(), isApplied ? ExitCode.Success : ExitCode.Error);

        async Task<List<PlannedWrite>> PlanAsync()
        {
            if (options.Prunes)
            {
                await desired.AddSurplusAsync(kv);
            }

            var line = new ProgressLine(context, "compare");
            return await new ImportPlan(kv, desired, options, report)
                .MakeAsync(done => line.ShowCount(done, desired.Count));
        }
    }

    private static ImportOptions OptionsOf(FlagValues flags)
    {
        var options = new ImportOptions(
            BytesOf("prefix"),
            BytesOf("dest-prefix"),
            flags.Bool("overwrite"),
            flags.Bool("prune"),
            flags.Bool("include-expired"));

        // An empty prefix is more likely an unset shell variable than a wish to prune the whole cluster.
        return options is { Prunes: true, Target: [] }
            ? throw CommandException.BadArguments(
                "--prune needs a non-empty --prefix or --dest-prefix, as in --prune --prefix /app/")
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
