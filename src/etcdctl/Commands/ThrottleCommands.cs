using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Diagnosis.Sharing;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Sharing;

namespace Netcd.Etcdctl.Commands;

/// <summary>The commands that slow down or block a client on all members.</summary>
internal static class ThrottleCommands
{
    public static Command<CtlContext> Throttle { get; } = new()
    {
        Usage = "throttle <subcommand>",
        NeedsFullName = true,
        Summary = "Temporarily slows down or blocks a user or an address",
        Commands =
        [
            new()
            {
                Usage = "set <user|address> <name> [options]",
                Summary = "Throttles a user or an IP address on all members",
                Description =
                    "Users with the root role, administration and lease renewals are never throttled. A member "
                    + "forgets its throttles when it restarts. Exits with status 1 unless every member confirms.",
                Flags =
                [
                    Flag.Number("rate", "requests per second that each member allows"),
                    Flag.Switch("block", "refuse the client's requests instead of slowing them down"),
                    new("for", FlagKind.Duration, "10m0s", "time after which the throttle expires"),
                ],
                Run = SetAsync,
            },
            new()
            {
                Usage = "lift <user|address> <name>",
                Summary = "Ends a throttle on all members, and lists the remaining ones",
                Run = static (context, invocation) => RunAsync(context, invocation, TargetOf(invocation)),
            },
            new()
            {
                Usage = "list",
                Summary = "Lists the throttles of all members",
                TakesNoArguments = true,
                Run = static (context, invocation) => RunAsync(context, invocation, null),
            },
        ],
    };

    private static Throttle TargetOf(Invocation invocation) => invocation.Arguments switch
    {
        [var kind, var name] when kind.Equals("user", StringComparison.OrdinalIgnoreCase) => new() { User = name },
        [var kind, var ip] when kind.Equals("address", StringComparison.OrdinalIgnoreCase) => new() { Address = ip },
        _ => throw CommandException.BadArguments("name the client as \"user NAME\" or \"address IP\""),
    };

    private static Task<int> SetAsync(CtlContext context, Invocation invocation)
    {
        Throttle throttle = TargetOf(invocation);
        throttle.Rate = invocation.Flags.Int64("rate");
        throttle.Milliseconds = (long)invocation.Flags.Duration("for").TotalMilliseconds;
        if (throttle.Rate < 0 || invocation.Flags.Bool("block") == (throttle.Rate > 0))
        {
            throw CommandException.BadArguments("set either --block or a --rate of at least 1");
        }

        return throttle.Milliseconds > 0
            ? RunAsync(context, invocation, throttle)
            : throw CommandException.BadArguments("--for must be a positive duration, such as 10m");
    }

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation, Throttle? change)
    {
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        Task<ClusterReport> call = change is null ? session.Client.LoadAsync() : session.Client.ThrottleAsync(change);
        ClusterReport report = await call.RequireNetcdAsync();
        session.Print(new ThrottlesAnswer(report));
        string missing = TerminalText.Printable(string.Join("; ", LoadRanking.ProblemsOf(report)));
        return missing.Length == 0
            ? ExitCode.Success
            : throw new CommandException(ExitCode.Error, $"the command did not reach every member ({missing})");
    }
}
