using Netcd.Client.Kv;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>txn: conditions and operations line by line from standard input, each part ended by an empty line.</summary>
internal static class TxnCommand
{
    /// <summary>txn.</summary>
    public static Command<CtlContext> Txn { get; } = new()
    {
        Usage = "txn [options]",
        Summary = "Runs several operations atomically, depending on conditions",
        Description =
            """
            Reads three sections from standard input, each ended by an empty line: the conditions, the operations to
            run if all conditions hold, and the operations to run otherwise. A file may end after its last operation.
            Example:

            mod("key1") > "0"
            value("key2") = "yes"

            put key1 "overwrote key1"

            get key1
            del key2

            Targets: create, mod, version, value, lease. Comparisons: = != > <.
            """,
        Flags = [Flag.Switch("interactive", "prompt for each section of the transaction", 'i')],
        Run = RunAsync,
    };

    /// <summary>The commands inside a transaction; a tool of its own, so that lines are read by the rules of command lines.</summary>
    private static readonly Command<CtlContext> Operations = new()
    {
        Usage = "txn",
        Summary = "",
        Commands =
        [
            KvCommands.Put with { Run = null },
            KvCommands.Get with { Run = null },
            KvCommands.Delete with { Run = null },
        ],
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        if (invocation.Arguments.Count != 0)
        {
            throw CommandException.BadArguments("txn command does not accept argument");
        }

        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        bool isInteractive = invocation.Flags.Bool("interactive");
        var input = new TxnInput(context.In);
        TxnBuilder txn = session.Client.Kv.Txn();
        Prompt(context, isInteractive, "compares:");
        txn.If([.. input.ReadSection().Select(CompareText.Parse)]);
        Prompt(context, isInteractive && !input.HasEnded, "success requests (get, put, del):");
        txn.Then([.. input.ReadSection().Select(OperationOf)]);
        Prompt(context, isInteractive && !input.HasEnded, "failure requests (get, put, del):");
        txn.Else([.. input.ReadSection().Select(OperationOf)]);

        // At a terminal, Ctrl-D cancels the transaction. A file without operations is incomplete.
        if (input.HasEnded && (context.InIsTerminal || txn.Request.Success.Count + txn.Request.Failure.Count == 0))
        {
            context.Warn("The input ended too early, so nothing was run. End each section with an empty line.");
            throw new CommandException(ExitCode.InvalidInput, "EOF");
        }

        if (input.HasMoreText)
        {
            throw new CommandException(
                ExitCode.InvalidInput,
                "there is text after the third empty line, so nothing was run. Each empty line ends a section");
        }

        return await session.PrintAsync(txn.CommitAsync(), static r => new TxnAnswer(r));
    }

    private static void Prompt(CtlContext context, bool isInteractive, string text)
    {
        if (isInteractive)
        {
            context.Out.Line(text);
            context.Out.Flush();
        }
    }

    private static RequestOp OperationOf(string line)
    {
        List<string> words = ShellWords.Split(line);
        if (words.Count < 2)
        {
            throw new CommandException(ExitCode.InvalidInput, "invalid txn compare request: " + line);
        }

        CommandPath<CtlContext> path = CommandPath<CtlContext>.Find(Operations, words);
        var flags = new FlagValues(path.OwnFlags);
        var arguments = new List<string>();
        if (path.Chain.Count == 1 || FlagParser.Parse(path.Rest, flags, arguments).Length > 0
            || flags.Bool(FlagParser.Help))
        {
            throw new CommandException(ExitCode.InvalidInput, "invalid txn request: " + line);
        }

        SurplusArguments.Refuse(flags, arguments, path.Command.UsedArguments);
        var operation = new Invocation(flags, arguments, words);
        return path.Command.Name switch
        {
            "put" => Operation.Of(KvArguments.ToPut(Stream.Null, operation)),
            "get" => Operation.Of(KvArguments.ToRange(operation)),
            _ => Operation.Of(KvArguments.ToDelete(operation)),
        };
    }
}
