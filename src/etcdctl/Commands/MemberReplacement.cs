using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Primitives;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>
/// Puts a new member in the place of another: adds it as a learner, waits until it has caught up, gives it its vote, and removes the old one. Each step looks
/// at what the cluster is by then, so the same command goes on where it was interrupted.
/// </summary>
/// <param name="context">Takes progress.</param>
/// <param name="session">Talks to the cluster.</param>
/// <param name="given">Name or ID of the old member.</param>
/// <param name="name">Name of the new one; empty: the same.</param>
/// <param name="peerUrls">Where the others reach the new one; empty: where they reached the old one.</param>
/// <param name="interrupted">Ends the wait.</param>
internal sealed class MemberReplacement(CtlContext context, CtlSession session, string given, string name, IReadOnlyList<string> peerUrls, CancellationToken interrupted)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <summary>What a cluster says for some seconds after it has elected or changed.</summary>
    private static readonly string[] Passing = [EtcdError.Unhealthy.Message(), EtcdError.NotEnoughStartedMembers.Message()];

    private string _told = "";

    /// <summary>Whether the new member becomes a voter, or null for the role of the old one.</summary>
    public bool? Votes { get; init; }

    /// <summary>Adds the user's connection flags to the command that resumes the replacement.</summary>
    public required SuggestedCommands Commands { get; init; }

    /// <summary>The command that continues after an interruption, or null before the first change.</summary>
    public string? ResumeCommand { get; private set; }

    /// <summary>Validates and prints the remaining steps, then runs them unless this is a dry run.</summary>
    /// <exception cref="CommandException">The member cannot be replaced; the message says why, and what to do.</exception>
    /// <exception cref="OperationCanceledException">It was interrupted.</exception>
    public async Task<int> RunAsync(bool isDryRun)
    {
        MemberListResponse cluster = await ListAsync();
        ClusterLiveness liveness = await ClusterLiveness.ReadAsync(session.Options, cluster, interrupted);
        var plan = ReplacementPlan.Make(cluster.Members, liveness, given, name, peerUrls, Votes);
        string steps = $"Plan:\n  {string.Join("\n  ", plan.Steps().DefaultIfEmpty("Nothing is left to do."))}";
        if (isDryRun)
        {
            context.Out.Line(steps);
            context.Out.Line("This is a dry run. Nothing was changed.");
            return ExitCode.Success;
        }

        context.Warn(steps);
        ResumeCommand = Commands.Complete(plan.ResumeCommand);
        context.Warn($"If this is interrupted, continue with `{ResumeCommand}`");
        if (plan.RemovesFirst)
        {
            await RemoveAsync(plan.Old!, plan.IsOldDown ? ", which is not responding" : "");
        }

        Member next = plan.Added ?? await AddAsync(plan.Name, plan.PeerUrls);
        if (next.Name.Length == 0)
        {
            PrintSettings(plan, cluster.Members.Where(m => m.ID != next.ID && !(plan.RemovesFirst && m == plan.Old)));
        }

        while (next.IsLearner && await TryFinishAsync(plan, next.ID) is { Length: > 0 } obstacle)
        {
            Tell(obstacle);
            await Task.Delay(Pause, context.Clock, interrupted);
        }

        if (plan is { Old: { } old, RemovesFirst: false })
        {
            await (plan.Promotes ? LeadElsewhereAsync(old, next.ID) : Task.CompletedTask);

            // The only endpoint may be the member that is removed, so the members are taken from its response.
            MemberRemoveResponse removed = await RemoveAsync(old, "");
            cluster = new MemberListResponse { Header = removed.Header, Members = { removed.Members } };
        }
        else
        {
            cluster = await ListAsync();
        }

        await session.PrintAsync(new MembersAnswer(cluster));
        return ExitCode.Success;
    }

    private static string Describe(Member member) => ReplacementPlan.Describe(member);

    private Task<MemberListResponse> ListAsync() =>
        session.TryAsync(session.Client.Cluster.ListAsync(cancellation: interrupted));

    private Task<MemberRemoveResponse> RemoveAsync(Member old, string reason)
    {
        Tell($"removing {Describe(old)}{reason}");
        return RepeatAsync(() => session.Client.Cluster.RemoveAsync(old.ID, interrupted));
    }

    private async Task<Member> AddAsync(string newName, IReadOnlyList<string> urls)
    {
        MemberAddResponse added = await RepeatAsync(() => session.Client.Cluster.AddAsync(urls, isLearner: true, interrupted));
        await session.PrintAsync(new MemberAddedAnswer(added, newName, string.Join(',', urls)));
        context.Out.Flush();
        return added.Member;
    }

    /// <summary>Prints the settings as keys, because a member with a configuration file ignores variables.</summary>
    private void PrintSettings(ReplacementPlan plan, IEnumerable<Member> others)
    {
        string own = plan.Name.Length > 0 ? plan.Name : "NAME";
        IEnumerable<string> cluster = others
            .SelectMany(static m => m.PeerURLs.Select(url => $"{(m.Name.Length > 0 ? m.Name : $"{m.ID:x}")}={url}"))
            .Concat(plan.PeerUrls.Select(url => $"{own}={url}"));
        context.Warn(
            $"""

            A member with a configuration file ignores flags and variables. Set these keys in that file, or else pass
            them as flags. Keep its other settings, such as backup-to. If it has a wal-dir, empty that directory too.
              name: {GoQuote.Quote(own)}
              initial-cluster: {GoQuote.Quote(string.Join(',', cluster))}
              initial-advertise-peer-urls: {GoQuote.Quote(string.Join(',', plan.PeerUrls))}
              initial-cluster-state: existing

            """);
    }

    /// <summary>Checks that the new member runs, and promotes it if the plan says so.</summary>
    /// <returns>What there is to wait for; empty when the member is in place.</returns>
    private async Task<string> TryFinishAsync(ReplacementPlan plan, ulong id)
    {
        MemberListResponse cluster = await ListAsync();
        Member next = cluster.Members.FirstOrDefault(member => member.ID == id)
            ?? throw new CommandException(ExitCode.Error, $"the new member {id:x} was removed by another client");
        if (next.Name.Length == 0)
        {
            return $"waiting for {Describe(next)}: move any old data aside, and start it with the settings above";
        }

        // Until it started, the learner had no name that could show whether an earlier run had added it.
        if (plan.Added is not null && plan.Name.Length > 0 && next.Name != plan.Name)
        {
            throw new CommandException(
                ExitCode.Error,
                $"{Describe(next)} is not named {TerminalText.Printable(plan.Name)}, so it was not promoted. If it is "
                + $"the replacement, run the command again with --name={ShellText.Quote(next.Name)}");
        }

        // A server promotes a learner that was up to date when it died.
        if ((await ClusterLiveness.ReadAsync(session.Options, cluster, interrupted)).IsDown(next))
        {
            return $"waiting for {Describe(next)}, which the cluster cannot reach: check that it is running";
        }

        return !plan.Promotes || await TryPromoteAsync(id) ? "" : $"{Describe(next)} is catching up";
    }

    private async Task<bool> TryPromoteAsync(ulong id)
    {
        try
        {
            await session.Client.Cluster.PromoteAsync(id, interrupted);
            return true;
        }
        catch (RpcException e) when (e.Message == EtcdError.MemberNotLearner.Message())
        {
            return true;
        }
        catch (RpcException e) when (Passing.Contains(e.Message) || e.Message == EtcdError.LearnerNotReady.Message())
        {
            return false;
        }
        catch (RpcException e)
        {
            throw Failure(e);
        }
    }

    /// <summary>A leader that is removed costs the cluster an election; one that hands over does not.</summary>
    private async Task LeadElsewhereAsync(Member old, ulong next)
    {
        StatusResponse status = await session.TryAsync(session.Client.Maintenance.StatusAsync(interrupted));
        if (status.Leader != old.ID || old.ClientURLs.Count == 0)
        {
            return;
        }

        await using var leader = new EtcdClient(session.Options with { Endpoints = old.ClientURLs });
        try
        {
            await leader.Maintenance.MoveLeaderAsync(next, interrupted);
        }
        catch (RpcException e)
        {
            Tell(
                $"{Describe(old)} is the leader and failed to transfer leadership ({e.Message}); the other members "
                + "will elect a new leader");
        }
    }

    private async Task<T> RepeatAsync<T>(Func<Task<T>> change)
    {
        await WaitForPreviousChangeAsync();
        long started = context.Clock.GetTimestamp();
        while (true)
        {
            try
            {
                return await change();
            }
            catch (RpcException e) when (Passing.Contains(e.Message) && context.Clock.GetElapsedTime(started) < Patience)
            {
                await Task.Delay(Pause, context.Clock, interrupted);
            }
            catch (RpcException e)
            {
                throw Failure(e);
            }
        }
    }

    /// <summary>
    /// A leader of etcd 3.4 or 3.5 responds to a membership change before Raft counts it as applied, and silently drops
    /// another change that arrives in between. It confirms a linearizable read only afterward. This reads a key,
    /// because the member list of etcd 3.4 is never linearizable.
    /// </summary>
    private async Task WaitForPreviousChangeAsync()
    {
        try
        {
            await session.Client.Kv.GetAsync("health", cancellation: interrupted);
        }
        catch (RpcException)
        {
            // A corrupt member must be replaceable although its alarm fails all reads. The cluster checks the change
            // itself, so any other problem is reported then.
            return;
        }
    }

    private static CommandException Failure(RpcException e) => new(ExitCode.Error, ErrorText.Of(e));

    private void Tell(string line)
    {
        if (line != _told)
        {
            context.Warn(line);
            _told = line;
        }
    }
}
