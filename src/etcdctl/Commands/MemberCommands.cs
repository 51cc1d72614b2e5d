using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Core.State.Membership;
using Netcd.Diagnosis.Sharing;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Output;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Member = Netcd.Protocol.Rpc.Member;

namespace Netcd.Etcdctl.Commands;

/// <summary>member.</summary>
internal static class MemberCommands
{
    private const string NoId = "member ID is not provided";
    private static readonly TimeSpan HintPatience = TimeSpan.FromSeconds(1);

    private const string NoUrls = "member peer urls not provided";

    /// <summary>The group.</summary>
    public static Command<CtlContext> Member { get; } = new()
    {
        Usage = "member <subcommand>",
        Summary = "Manages cluster membership",
        Commands =
        [
            new()
            {
                Usage = "add <memberName> [options]",
                Summary = "Adds a member to the cluster; start the member afterward",
                Flags =
                [
                    Flag.Text("peer-urls", "peer URLs of the new member, comma-separated"),
                    Flag.Switch("learner", "add the member as a non-voting learner"),
                ],
                Run = AddAsync,
            },
            new() { Usage = "remove <memberID>", Summary = "Removes a member permanently", Run = RemoveAsync },
            new()
            {
                Usage = "update <memberID> [options]",
                Summary = "Updates a member's peer URLs",
                Flags = [Flag.Text("peer-urls", "new peer URLs of the member, comma-separated")],
                Run = UpdateAsync,
            },
            new()
            {
                Usage = "list",
                UsedArguments = 0,
                Summary = "Lists all members",
                Description = "The columns are: ID, status, name, peer URLs, client URLs, is learner.",
                Flags =
                [
                    Flag.Text("consistency", "linearizable (l), or serializable (s), which may return stale data", "l"),
                ],
                Run = ListAsync,
            },
            new()
            {
                Usage = "promote <memberID>",
                Summary = "Promotes a learner to a voting member",
                Run = PromoteAsync,
            },
            new()
            {
                Usage = "replace <member name or ID> [options]",
                Summary = "Replaces a member with a new one",
                Description =
                    """
                    Checks and prints the plan first. It then adds the new member as a learner, prints its startup
                    settings, waits until it has caught up, promotes it and removes the old member. The replacement
                    for a learner stays a learner. It also prints the command that resumes after an interruption.

                    To replace a member that has lost its disk, at the same address:

                      etcdctl member replace m2

                    To move a member to a new address, keeping the old member until the new one is ready:

                      etcdctl member replace m2 --name=m4 --peer-urls=http://10.0.0.4:2380
                    """,
                Flags =
                [
                    Flag.Text(
                        "peer-urls",
                        "peer URLs of the new member, comma-separated (default: the old member's peer URLs)"),
                    Flag.Text("name", "name of the new member (default: the old member's name)"),
                    Flag.Text("role", "role of the new member, voter or learner (default: the old member's role)"),
                    Flag.Switch("dry-run", "check and print the plan without changing the cluster"),
                ],
                NeedsFullName = true,
                Run = ReplaceAsync,
            },
            CanStopCommand.CanStop,
        ],
    };

    private static async Task<int> AddAsync(CtlContext context, Invocation invocation)
    {
        if (invocation.Arguments.Count == 0)
        {
            throw CommandException.BadArguments("member name not provided");
        }

        if (invocation.Arguments.Count > 1)
        {
            IEnumerable<string> urls = invocation.Arguments.Where(static a => a.StartsWith("http", StringComparison.OrdinalIgnoreCase));
            throw CommandException.BadArguments("too many arguments" + string.Concat(urls.Select(static url => $", did you mean --peer-urls={url}")));
        }

        string peerUrls = PeerUrls(invocation);
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        string[] checkedUrls = Checked(peerUrls);

        // The server never learns the name. If the URL is in use too, its own error says more.
        MemberListResponse list = await session.TryAsync(session.Client.ListMembersAsync());
        if (list.Members.FirstOrDefault(m => m.Name.Length > 0 && m.Name == invocation.Arguments[0]) is { } namesake
            && !list.Members.Any(member => member.PeerURLs.Intersect(checkedUrls).Any()))
        {
            throw CommandException.BadArguments(MemberNames.InUse($"{namesake.ID:x}", namesake.Name));
        }

        Task<MemberAddResponse> call = session.Client.Cluster.AddAsync(checkedUrls, invocation.Flags.Bool("learner"));
        MemberAddResponse added = await session.TryAsync(call);
        await session.PrintAsync(new MemberAddedAnswer(added, invocation.Arguments[0], peerUrls));
        if (!added.Member.IsLearner && added.Members.Count(static member => !member.IsLearner) == 2)
        {
            context.Complain(
                "Warning: the cluster has no quorum until the new member runs, because it now needs both votes. "
                + "Adding a member with --learner avoids this.\n"
                + "If the new member cannot start at this URL, `member remove` does not work either. To go back "
                + $"without losing data, restart the existing member once with --take-over-from={added.Member.ID:x} "
                + "(upstream etcd: --force-new-cluster).\n");
        }

        return ExitCode.Success;
    }

    private static Task<int> RemoveAsync(CtlContext context, Invocation invocation) => WithMemberAsync(context, invocation, static (session, id) =>
        session.PrintAsync(session.Client.Cluster.RemoveAsync(id), r => Line(r, r.Header, r.Members, id, "removed from")));

    private static Task<int> UpdateAsync(CtlContext context, Invocation invocation) => WithMemberAsync(context, invocation, (session, id) =>
        session.PrintAsync(session.Client.Cluster.UpdateAsync(id, Checked(PeerUrls(invocation))), r => Line(r, r.Header, r.Members, id, "updated in")));

    private static async Task<int> ListAsync(CtlContext context, Invocation invocation)
    {
        string consistency = invocation.Flags.Text("consistency");
        if (consistency is not ("l" or "s"))
        {
            throw new CommandException(ExitCode.BadFeature, $"unknown consistency flag \"{consistency}\"");
        }

        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        return await session.PrintAsync(session.Client.Cluster.ListAsync(consistency == "l"), static r => new MembersAnswer(r));
    }

    private static Task<int> PromoteAsync(CtlContext context, Invocation invocation) => WithMemberAsync(context, invocation, static (session, id) =>
        session.PrintAsync(session.Client.Cluster.PromoteAsync(id), r => Line(r, r.Header, r.Members, id, "promoted in")));

    private static async Task<int> ReplaceAsync(CtlContext context, Invocation invocation)
    {
        if (invocation.Arguments.Count != 1)
        {
            throw CommandException.BadArguments("specify the member to replace by its name or ID");
        }

        string urls = invocation.Flags.Text("peer-urls");
        bool? votes = invocation.Flags.Text("role").ToLowerInvariant() switch
        {
            "" => null,
            "voter" => true,
            "learner" => false,
            _ => throw CommandException.BadArguments("--role must be voter or learner"),
        };
        var commands = new SuggestedCommands(invocation.Flags);
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        using var interrupted = new CancellationTokenSource();
        using IDisposable signals = context.Interrupts.Catch(interrupted.Cancel);
        string name = invocation.Flags.Text("name");
        string[] peerUrls = urls.Length > 0 ? Checked(urls) : [];
        var replacement = new MemberReplacement(
            context, session, invocation.Arguments[0], name, peerUrls, interrupted.Token)
        {
            Votes = votes,
            Commands = commands,
        };
        try
        {
            return await replacement.RunAsync(invocation.Flags.Bool("dry-run"));
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            string next = replacement.ResumeCommand is { } command ? $"resume with `{command}`" : "nothing was changed";
            throw new CommandException(ExitCode.Interrupted, $"interrupted; {next}");
        }
    }

    private static MemberChangedAnswer Line(Google.Protobuf.IMessage response, ResponseHeader header, IReadOnlyList<Member> members, ulong id, string what) =>
        new(response, header, members, $"Member {MemberAddedAnswer.Padded(id)} {what} cluster {MemberAddedAnswer.Padded(header.ClusterId)}");

    /// <summary>
    /// Runs a command about the member whose id is given. A name is not taken for it, because names may be ids of others, change and occur twice;
    /// but whoever gives one is told the id.
    /// </summary>
    private static async Task<int> WithMemberAsync(CtlContext context, Invocation invocation, Func<CtlSession, ulong, Task<int>> run)
    {
        if (invocation.Arguments.Count != 1)
        {
            throw CommandException.BadArguments(NoId);
        }

        string given = invocation.Arguments[0];
        if (!GoInteger.TryParse(given, 16, out ulong id, out string _))
        {
            await using CtlSession asked = CtlSession.Prepare(context, invocation);
            await TellIdAsync(context, asked, given);
            id = IdArgument.Member(given);
        }

        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        try
        {
            return await run(session, id);
        }
        catch (CommandException e) when (e.Message == EtcdError.MemberNotFound.Message())
        {
            await TellIdAsync(context, session, given);
            throw;
        }
    }

    private static async Task TellIdAsync(CtlContext context, CtlSession session, string name)
    {
        try
        {
            await using var client = new EtcdClient(session.Options with { RequestTimeout = HintPatience, OnRetry = null, OnFailure = null });
            MemberListResponse list = await client.Cluster.ListAsync(linearizable: false);
            foreach (Member member in list.Members.Where(member => member.Name == name || $"{member.ID}" == name))
            {
                context.Warn($"Member {GoQuote.Quote(member.Name)} has the ID {member.ID:x}.");
            }
        }
        catch (Exception e) when (e is RpcException or ArgumentException)
        {
            // What was asked for has failed already; this would only have explained it.
            return;
        }
    }

    /// <summary>The single URLs. They are checked here as well, because servers let bad ones pass in an update.</summary>
    private static string[] Checked(string urls) => MemberUrls.TryParseAll(urls.Split(','), out _, out string problem)
        ? urls.Split(',')
        : throw new CommandException(ExitCode.Error, problem);

    private static string PeerUrls(Invocation invocation) =>
        invocation.Flags.Text("peer-urls") is { Length: > 0 } urls ? urls : throw CommandException.BadArguments(NoUrls);
}
