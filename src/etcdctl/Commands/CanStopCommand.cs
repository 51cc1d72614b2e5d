using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>The command <c>member can-stop</c>.</summary>
internal static class CanStopCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    public static Command<CtlContext> CanStop { get; } = new()
    {
        Usage = "can-stop <member name or ID> [options]",
        NeedsFullName = true,
        Summary = "Checks that the cluster keeps its quorum if a member stops",
        Description =
            """
            Exits with status 0 only if the other voters are a quorum that is healthy and has caught up. Otherwise it
            exits with 1, or with 2 or higher after an error. Works with etcd 3.4 and later.

            A voter counts if this machine reaches it, it reports no alarm or other error, and it confirms within an
            election timeout that it has applied every write. If the member is the leader, the others must also reach
            each other. The result reserves nothing, so stop only one member at a time.

              etcdctl member can-stop m2 --wait --command-timeout=10m && ssh m2 systemctl restart etcd
            """,
        ErrorCode = ExitCode.BadConnection,
        Flags = [Flag.Switch("wait", "wait until the member can stop, for at most --command-timeout if you set that")],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        string name = invocation.Arguments is [{ Length: > 0 } only]
            ? only
            : throw CommandException.BadArguments("specify one member by its name or ID");
        bool waits = invocation.Flags.Bool("wait");
        await using CtlSession session = CtlSession.Prepare(context, invocation);
        using var late = new CancellationTokenSource(
            waits ? session.ExplicitTimeout : Timeout.InfiniteTimeSpan, context.Clock);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(late.Token);
        using IDisposable signals = context.Interrupts.Catch(ended.Cancel);
        StopAnswer? answer = null;
        try
        {
            while (true)
            {
                string? before = answer?.Text;
                (answer, bool mayChange) = await session.TryAsync(CheckAsync(session, name, waits, ended.Token));
                if (answer.CanStop || !waits || !mayChange)
                {
                    break;
                }

                if (answer.Text != before)
                {
                    context.Warn($"Waiting: {answer.Text}");
                }

                await Task.Delay(Pause, context.Clock, ended.Token);
            }
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            answer = late.IsCancellationRequested
                ? answer ?? new StopAnswer(name, canStop: false, "The check did not end within --command-timeout.", [])
                : throw new CommandException(ExitCode.Interrupted, "interrupted");
        }

        session.Print(answer);
        return answer.CanStop ? ExitCode.Success : ExitCode.Error;
    }

    private static async Task<(StopAnswer Answer, bool MayChange)> CheckAsync(
        CtlSession session, string name, bool waits, CancellationToken cancellation)
    {
        // A long --command-timeout is meant for the wait, and one lost call must not use it up.
        EtcdClientOptions settings = session.Options with { OnFailure = null };
        await using EtcdClient client =
            CtlSession.CreateClient(waits ? settings with { RequestTimeout = TimeSpan.FromSeconds(5) } : settings);
        MemberListResponse cluster;
        try
        {
            cluster = await client.Cluster.ListAsync(linearizable: true, cancellation);
        }
        catch (RpcException e) when (
            waits && !e.IsLasting && e.Code is RpcStatusCode.Unavailable or RpcStatusCode.DeadlineExceeded)
        {
            string reason = $"No endpoint lists the members: {ErrorText.Of(e)}.";
            return (new StopAnswer(name, canStop: false, reason, []), MayChange: true);
        }

        var check = new StopCheck(settings, cluster, Find(cluster.Members, name));
        return (await check.RunAsync(cancellation), check.IsPossible);
    }

    private static Member Find(IReadOnlyList<Member> members, string name)
    {
        Member[] found = [.. members.Where(member => member.Name == name || $"{member.ID:x}" == name)];
        string all = string.Join(", ", members.Select(static member => $"{member.Name} ({member.ID:x})".Trim()));
        return found is [var only] ? only : throw CommandException.BadArguments(TerminalText.Printable(
            $"{(found.Length == 0 ? "no member has" : "several members have")} the name {name}. "
            + $"The members are {all}"));
    }
}
