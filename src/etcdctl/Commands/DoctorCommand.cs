using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Checks;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>The doctor command, which diagnoses cluster problems and suggests fixes.</summary>
internal static class DoctorCommand
{
    private const long LargeDatabaseBytes = 100_000_000;
    private const int ShownEvents = 5;

    private static readonly TimeSpan LoginWait = TimeSpan.FromSeconds(2);

    /// <summary>doctor.</summary>
    public static Command<CtlContext> Doctor { get; } = new()
    {
        Usage = "doctor",
        NeedsFullName = true,
        Summary = "Diagnoses current and likely cluster problems and suggests fixes",
        Description =
            """
            Samples all members twice, five seconds apart. Checks availability, quota, disk space, disk and network
            latency, certificates, clocks, backups, versions, settings, and Kubernetes events and secrets. Changes
            nothing. Works with etcd 3.4 to 3.7; on netcd, it also names the prefix and the client behind a
            growing database or an overload, finds wrong addresses and settings that wait for a restart, and lists
            the members' releases and the last events.

            A member counts as down only if the other members have no connection to it. Exits with status 0 if all
            endpoints are one cluster, all voting members are up, the metrics of every responding member could be
            read, and no finding is critical. Otherwise it exits with status 1:

              etcdctl doctor || send-alert
            """,
        TakesNoArguments = true,
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        var commands = new SuggestedCommands(invocation.Flags);
        await using CtlSession session = CtlSession.Prepare(context, invocation);
        await using EtcdClient client = await ConnectAsync(session);
        await using var sampler = new ClusterSampler(new ClientSource(client), context.Clock);
        using var interrupted = new CancellationTokenSource();
        using IDisposable signals = context.Interrupts.Catch(interrupted.Cancel);
        if (context.Error.IsTerminal)
        {
            context.ShowProgress($"sampling for {ClusterSampler.Interval.TotalSeconds:0} seconds …");
        }

        ClusterSample before, sample;
        Findings more;
        try
        {
            before = sample = await sampler.LookAsync().WaitAsync(interrupted.Token);
            // Rates, such as the time that syncs take, come from a second look.
            for (DateTimeOffset first = sample.At; sample.At == first; sample = await sampler.LookAsync().WaitAsync(interrupted.Token))
            {
                await Task.Delay(ClusterSampler.Interval / 10, context.Clock, interrupted.Token);
            }

            context.ShowProgress(context.Error.IsTerminal ? "checking keys and clients …" : "");
            more = await new ClusterChecks(client).RunAsync(before, sample).WaitAsync(interrupted.Token);
            RiskAnswer[] tokens = await TokenCheck.RunAsync(client, sample).WaitAsync(interrupted.Token);
            more = more with { Risks = [.. tokens, .. more.Risks] };
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            throw new CommandException(ExitCode.Interrupted, "interrupted");
        }
        catch (RpcException e)
        {
            throw new CommandException(ExitCode.Error, ErrorText.Of(e));
        }

        context.ShowProgress("");
        commands.ExtendsTimeout = !session.Flags.IsSet(GlobalFlags.CommandTimeout)
            && sample.Members.Any(static member => member.Status?.DbSize > LargeDatabaseBytes);
        OverviewAnswer found = Overview.Of(sample, sampler.History.Growth, more);
        found = found with
        {
            Next = found.Next is { } next
                ? new NextStep(commands.CompleteQuoted(next.Text), commands.Complete(next.Command))
                : null,
            Risks =
            [
                .. CheckOwnCertificates(session.Options.Tls, sample.At).Concat(found.Risks)
                    .OrderBy(static risk => Severity.Rank(risk.Severity))
                    .Select(risk => risk with
                    {
                        Reason = commands.CompleteQuoted(risk.Reason),
                        Command = commands.Complete(risk.Command),
                    }),
            ],
        };
        string? variable = commands.ClusterVariable(context);
        session.Print(new JsonAnswer<OverviewAnswer>(found, (output, answer) => Write(output, answer, variable)));
        return found.State == "healthy" && found.Risks.All(static risk => risk.Severity != Severity.Critical) ? ExitCode.Success : ExitCode.Error;
    }

    private static IEnumerable<RiskAnswer> CheckOwnCertificates(EtcdTlsOptions? tls, DateTimeOffset now)
    {
        try
        {
            return CertificateRisks.OfClient(tls, now);
        }
        catch (InvalidDataException e)
        {
            return [new(Severity.Warning, "Your certificates cannot be checked", e.Message, null, null)];
        }
    }

    /// <summary>A client that can also look at a cluster which is down.</summary>
    private static async Task<EtcdClient> ConnectAsync(CtlSession session)
    {
        EtcdClient client = CtlSession.CreateClient(session.Options with { OnRetry = null, OnFailure = null });
        using var limit = new CancellationTokenSource(LoginWait, session.Options.Clock);
        try
        {
            await client.LogInAsync(limit.Token);
        }
        catch (RpcException e) when (e.Code is RpcStatusCode.InvalidArgument or RpcStatusCode.Unauthenticated)
        {
            await client.DisposeAsync();
            throw new CommandException(ExitCode.BadConnection, ErrorText.Of(e));
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException)
        {
            // A login needs a quorum. The samples show why there is none.
        }

        return client;
    }

    private static void Write(TextOutput output, OverviewAnswer found, string? variable)
    {
        output.Line(TerminalText.Printable(found.Sentence));
        if (found.Members.Any(static member => member.LeaderPriority > 0))
        {
            output.Line(TerminalText.Printable("Leader priorities: " + string.Join(", ", found.Members.Select(
                static m => $"{m.Name} {(object?)m.LeaderPriority ?? "unknown"}{(m.IsLeader ? " (leader)" : "")}"))));
        }

        // A step that only repeats a finding is printed with that finding.
        if (found.Next is { } next
            && !found.Risks.Any(risk => next.Text.EndsWith(risk.Reason, StringComparison.Ordinal)))
        {
            Write(output, "", next.Text, next.Command);
        }

        foreach (RiskAnswer risk in found.Risks)
        {
            output.Line("");
            output.Line($"{risk.Severity}: {TerminalText.Printable(risk.Title)}");
            Write(output, "  ", risk.Reason, risk.Command);
        }

        bool hasCommands = found.Next?.Command is not null || found.Risks.Any(static risk => risk.Command is not null);
        if (variable is not null && hasCommands)
        {
            output.Line($"\nRun the commands above with the same {TerminalText.Printable(variable)}");
        }

        if (ReleaseList.Describe(found.Members.Select(static m => (m.Name, m.Release, m.Version))) is { } releases)
        {
            output.Line("\n" + TerminalText.Printable(releases));
        }

        if (found.Agreement is { } agreement)
        {
            output.Line("\n" + TerminalText.Printable(agreement));
        }

        if (found.Recent is (long since, [_, ..] events))
        {
            string part = events.Count > ShownEvents ? $", the last {ShownEvents} of {events.Count}" : "";
            output.Line($"\nEvents since {TimeOf(since)}{part}:");
            foreach (EventAnswer change in events.Take(ShownEvents).Reverse())
            {
                output.Line($"  {TimeOf(change.At)}  {TerminalText.Printable(change.Text)}");
            }
        }
    }

    private static string TimeOf(long unixMilliseconds) =>
        $"{DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds):yyyy-MM-dd HH:mm:ss} UTC";

    private static void Write(TextOutput output, string indent, string text, string? command)
    {
        output.Line(indent + TerminalText.Printable(text));
        if (command is not null)
        {
            output.Line($"{indent}$ {TerminalText.Printable(command)}");
        }
    }
}
