using System.Collections.Concurrent;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Diagnosis.Answers;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;

namespace Netcd.Etcdctl.Commands;

/// <summary>top: who leads, how far the members are and what they have to do, live on a terminal, else once.</summary>
internal static class TopCommand
{
    private const string ClearScreen = "\e[H\e[J";

    /// <summary>top.</summary>
    public static Command<CtlContext> Top { get; } = new()
    {
        Usage = "top [options]",
        NeedsFullName = true,
        Summary = "Shows the members and their busiest clients, updating continuously on a terminal",
        Description =
            "Rates count completed gRPC requests and come from each member's metrics. Lag is the number of Raft "
            + "entries that a member has not applied yet. On netcd, root also sees the clients of all members over "
            + "the last 15 seconds. CPU is the share of one processor used by their large requests, and WAIT is the "
            + "average number of their queued requests. Press Ctrl-C to exit.",
        Flags =
        [
            EndpointCommands.Cluster,
            ClientRanking.By,
            ClientRanking.Sort,
            new("interval", FlagKind.Duration, "1s", "time between updates"),
            Flag.Number("count", "number of updates (0 keeps updating on a terminal, and prints once otherwise)"),
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        TimeSpan interval = invocation.Flags.Duration("interval");
        if (interval <= TimeSpan.Zero)
        {
            throw CommandException.BadArguments("--interval must be greater than 0");
        }

        var ranking = new ClientRanking(invocation.Flags);
        await using CtlSession session = CtlSession.Prepare(context, invocation);
        ClusterEndpoints endpoints = ranking.IsAlone ? new([]) : await EndpointCommands.FindAsync(session);
        if (endpoints.Problem.Length > 0)
        {
            session.Warn($"Warning: {endpoints.Problem}.");
        }

        bool isLive = context.Out.IsTerminal && session.Printer.Format is OutputFormat.Simple or OutputFormat.Table;
        long looks = invocation.Flags.Int64("count") is > 0 and var count ? count : isLive ? long.MaxValue : 1;
        using var interrupted = new CancellationTokenSource();
        using IDisposable signals = context.Interrupts.Catch(interrupted.Cancel);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(interrupted.Token);
        var names = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        MemberWatch[] watches = [.. endpoints.Urls.Select(url => new MemberWatch(url, session.Options, names))];
        Task[] running = [.. watches.Select(watch => watch.RunAsync(interval, ended.Token))];
        try
        {
            await using var client = new EtcdClient(session.Options with { OnRetry = null, OnFailure = null });

            // On a terminal the first picture may be one without rates; what is printed once should be complete.
            await (isLive ? Task.Delay(interval, context.Clock, interrupted.Token) : Task.WhenAll(watches.Select(static w => w.FirstLook)).WaitAsync(interrupted.Token));
            for (long look = 1; ; look++)
            {
                await Task.WhenAll(running.Where(static watch => watch.IsFaulted));
                MemberLoad[] members = [.. watches.Select(static watch => watch.Latest)];
                if (invocation.Flags.Bool(EndpointCommands.Cluster.Name))
                {
                    members = MemberLoad.WithoutRepeats(members);
                }

                bool isRanked = ranking.IsAlone
                    || (session.Printer.Format == OutputFormat.Simple && members.Any(static m => m.Status is not null));
                LoadAnswer? load = isRanked ? await ranking.ReadAsync(client, interrupted.Token) : null;
                context.Out.Write(isLive ? ClearScreen : "");
                if (!ranking.IsAlone)
                {
                    session.Print(new TopAnswer(members));
                }

                if (load is not null)
                {
                    ranking.Print(session, context.Out, load);
                }

                if (look == looks)
                {
                    bool isComplete =
                        ranking.IsAlone ? load!.Missing.Count == 0 : members.All(m => m.Status is not null);
                    return isComplete && endpoints.Problem.Length == 0 ? ExitCode.Success : ExitCode.Error;
                }

                await Task.Delay(interval, context.Clock, interrupted.Token);
            }
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            return ExitCode.Success;
        }
        catch (ArgumentException e)
        {
            throw new CommandException(ExitCode.BadConnection, e.Message);
        }
        finally
        {
            await ended.CancelAsync();
            await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
