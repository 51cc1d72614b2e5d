using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Primitives;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>The remaining steps of <c>member replace</c>, validated as a whole before the first one runs.</summary>
internal sealed record ReplacementPlan
{
    /// <summary>A shorter hexadecimal argument, such as "c", is more likely to be a name than an ID.</summary>
    private const int ShortestId = 12;

    /// <summary>The member to remove; null if an earlier run removed it.</summary>
    public Member? Old { get; private init; }

    /// <summary>The new member if an earlier run added it; otherwise null.</summary>
    public Member? Added { get; private init; }

    /// <summary>The name of the new member; empty if it is unknown.</summary>
    public required string Name { get; init; }

    /// <summary>The peer URLs of the new member.</summary>
    public required IReadOnlyList<string> PeerUrls { get; init; }

    /// <summary>Whether the cluster reports that it cannot reach the old member.</summary>
    public bool IsOldDown { get; private init; }

    /// <summary>
    /// Whether the old member is removed before the new one is added. A dead voter would raise the quorum while both
    /// are members, and a learner would count against <c>--max-learners</c>.
    /// </summary>
    public bool RemovesFirst => Old is not null && (IsOldDown || Old.IsLearner);

    /// <summary>Whether the new member becomes a voter. The replacement of a learner stays a learner.</summary>
    public bool Promotes { get; private init; }

    /// <summary>The command that continues this plan after any of its steps.</summary>
    public string ResumeCommand =>
        $"etcdctl member replace {(Old is null ? ShellText.Quote(Name) : $"{Old.ID:x16}")}"
        + (Old is null ? "" : $" --name={ShellText.Quote(Name)}")
        + $" --peer-urls={ShellText.Quote(Join(PeerUrls))} --role={(Promotes ? "voter" : "learner")}";

    /// <summary>Plans a replacement.</summary>
    /// <param name="members">The current members.</param>
    /// <param name="liveness">Which of them are running.</param>
    /// <param name="given">The name or ID of the old member.</param>
    /// <param name="name">The name of the new member; empty for the old name.</param>
    /// <param name="peerUrls">The peer URLs of the new member; empty for the old URLs.</param>
    /// <param name="votes">Whether the new member becomes a voter; null for the role of the old one.</param>
    /// <exception cref="CommandException">The replacement is ambiguous, unsafe or impossible.</exception>
    public static ReplacementPlan Make(
        IReadOnlyList<Member> members,
        ClusterLiveness liveness,
        string given,
        string name,
        IReadOnlyList<string> peerUrls,
        bool? votes = null)
    {
        Member? old = Find(members, given, peerUrls);
        if (old is null)
        {
            return Resume(members, liveness, given, name, peerUrls, votes);
        }

        IReadOnlyList<string> urls = peerUrls.Count > 0 ? peerUrls : old.PeerURLs;
        var plan = new ReplacementPlan { Name = name.Length > 0 ? name : old.Name, PeerUrls = urls };
        if (old.IsLearner && plan.IsContinuedBy(old) && (old.Name.Length == 0 || liveness.IsUp(old)))
        {
            // An interrupted run leaves the new member as a learner with the name of the old one.
            bool promotes = votes ?? InferVote(members, old, $"{Describe(old)} is a learner");
            return plan with { Added = old, Promotes = promotes };
        }

        plan = plan with
        {
            Old = old,
            Promotes = votes ?? !old.IsLearner,
            IsOldDown = liveness.IsDown(old),
            Added = members.FirstOrDefault(member => member != old && Overlap(member.PeerURLs, urls)),
        };
        plan.CheckOld(old, liveness);
        plan.CheckNew(old, members, liveness);
        plan.CheckCluster(old, members, liveness);
        return plan;
    }

    /// <summary>Names a member in a message.</summary>
    public static string Describe(Member member) => TerminalText.Printable(
        $"member {member.ID:x} ({(member.Name.Length > 0 ? member.Name : "not started")}, {Join(member.PeerURLs)})");

    /// <summary>Returns the steps in order, one to a line.</summary>
    public IEnumerable<string> Steps()
    {
        string next = Added is not null ? Describe(Added) : "the new member";
        string?[] steps =
        [
            RemovesFirst ? $"Remove {Describe(Old!)}{(IsOldDown ? ", which the cluster cannot reach" : "")}." : null,
            Added is null ? $"Add {(Name.Length > 0 ? Name : "a member")} at {Join(PeerUrls)} as a learner." : null,
            Added is { IsLearner: false } ? null
                : Promotes ? $"Wait until {next} has caught up, then promote it."
                : $"Wait until {next} has started. It stays a learner.",
            Old is not null && !RemovesFirst ? $"Remove {Describe(Old)}, which is running." : null,
        ];
        return steps.OfType<string>().Select(static (step, index) => $"{index + 1}. {TerminalText.Printable(step)}");
    }

    private static Member? Find(IReadOnlyList<Member> members, string given, IReadOnlyList<string> peerUrls)
    {
        Member[] named = [.. members.Where(member => member.Name.Length > 0 && member.Name == given)];
        if (named.Length == 0 && members.Any(member => $"{member.ID}" == given))
        {
            throw CommandException.BadArguments($"no member has the ID {given}. {Remedy.ForDecimalId(given)}");
        }

        if (named.Length == 0 && GoInteger.TryParse(given, 16, out ulong id, out string _))
        {
            return members.FirstOrDefault(member => member.ID == id);
        }

        // After an interrupted move, the member at the new URLs shares the name.
        Member[] old = named.Length > 1 ? [.. named.Where(member => !Overlap(member.PeerURLs, peerUrls))] : named;
        return old.Length <= 1
            ? old.FirstOrDefault()
            : throw CommandException.BadArguments(
                $"{named.Length} members are named {given}; specify one by its ID: {Describe(named)}");
    }

    /// <summary>The old member is not in the cluster, so an earlier run removed it or its name is mistyped.</summary>
    private static ReplacementPlan Resume(
        IReadOnlyList<Member> members, ClusterLiveness liveness, string given, string name,
        IReadOnlyList<string> peerUrls, bool? votes)
    {
        bool isId = given.Length >= ShortestId && given.All(char.IsAsciiHexDigit);
        string expected = name.Length > 0 || isId ? name : given;
        bool takesAnyName = expected.Length == 0 && (peerUrls.Count > 0 || VotersOf(members) == 2);
        Member[] waiting =
        [
            .. members.Where(static member => member.IsLearner)
                .Where(member => peerUrls.Count == 0 || Same(member.PeerURLs, peerUrls))
                .Where(member => member.Name.Length == 0 || member.Name == expected || takesAnyName),
        ];
        string unknown = $"no member has the name or ID {given}; the members are {Describe(members)}";
        var plan = new ReplacementPlan { Name = expected, PeerUrls = peerUrls };
        if (waiting is [var added])
        {
            bool promotes =
                votes ?? InferVote(members, added, $"{given} is not a member, and {Describe(added)} is a learner");
            return plan with { Added = added, PeerUrls = added.PeerURLs, Promotes = promotes };
        }

        if (votes is not null && members.FirstOrDefault(m => m.Name.Length > 0 && plan.IsContinuedBy(m)) is { } done
            && done.IsLearner != votes && liveness.IsUp(done))
        {
            return plan with { Added = done, Promotes = votes.Value };
        }

        bool isTaken = members.Any(m => m.Name == expected || Overlap(m.PeerURLs.Concat(m.ClientURLs), peerUrls));
        if (peerUrls.Count == 0 || expected.Length == 0 || isTaken)
        {
            throw CommandException.BadArguments(
                $"{unknown}. If that member was already removed, give the new member an unused name and address with "
                + "--name and --peer-urls");
        }

        plan = plan with { Promotes = votes ?? InferVote(members, null, unknown) };
        plan.CheckCluster(null, members, liveness);
        return plan;
    }

    /// <summary>
    /// The cluster does not record the role of a removed member, so a standby learner looks like an unfinished
    /// replacement. A voter is assumed to be missing only if the cluster has no fault tolerance, and the learner has
    /// never started.
    /// </summary>
    private static bool InferVote(IReadOnlyList<Member> members, Member? learner, string situation) =>
        VotersOf(members) < 3 && learner is not { Name.Length: > 0 }
        ? true
        : throw Refusal(
            $"{situation}. To continue an interrupted replacement, add --role=voter or --role=learner. To replace a "
            + "running learner, stop it first");

    private static int VotersOf(IReadOnlyList<Member> members) => members.Count(static member => !member.IsLearner);

    private bool IsContinuedBy(Member member) =>
        Same(member.PeerURLs, PeerUrls) && (member.Name.Length == 0 || member.Name == Name);

    private void CheckOld(Member old, ClusterLiveness liveness)
    {
        if (!IsOldDown && !liveness.IsUp(old))
        {
            throw Refusal(
                $"cannot tell whether {Describe(old)} is running: it does not respond to this machine, and no endpoint "
                + "reports its peer connections at /metrics. Add a member that does to --endpoints, or use `member "
                + "remove` and `member add` if you are sure that it is down");
        }

        if (!IsOldDown && Overlap(old.PeerURLs, PeerUrls))
        {
            throw Refusal(
                $"{Describe(old)} is still running. Stop it first, or give the new member a different address with "
                + "--peer-urls");
        }
    }

    private void CheckNew(Member old, IReadOnlyList<Member> members, ClusterLiveness liveness)
    {
        foreach (Member member in members)
        {
            // A voter can only be told from a mistyped URL if it has the name of the member that it replaces.
            bool isOwn = member == Added && IsContinuedBy(member)
                && (member.IsLearner || (member.Name.Length > 0 && member.Name == old.Name && liveness.IsUp(member)));
            if (member != old && !isOwn && Overlap(member.PeerURLs, PeerUrls))
            {
                throw Refusal(
                    $"--peer-urls is the address of {Describe(member)}. Give the new member a different address. If "
                    + $"that member is already the replacement, finish with `etcdctl member remove {old.ID:x}`");
            }

            if (!isOwn && Overlap(member.ClientURLs, PeerUrls) && !Overlap(member.PeerURLs, PeerUrls))
            {
                throw Refusal($"--peer-urls is a client URL of {Describe(member)}. Specify the new member's peer URL");
            }

            if (member != old && !isOwn && Name.Length > 0 && member.Name == Name && Name != old.Name)
            {
                throw Refusal(
                    $"{Describe(member)} already has the name {TerminalText.Printable(Name)}. Choose another --name");
            }
        }
    }

    /// <summary>Refuses what the cluster would refuse halfway, after the old member is gone.</summary>
    private void CheckCluster(Member? old, IReadOnlyList<Member> members, ClusterLiveness liveness)
    {
        Member[] learners = [.. members.Where(member => member.IsLearner && member != old)];
        if (Added is null && learners.Length >= liveness.MaxLearners)
        {
            throw Refusal(
                $"--max-learners={liveness.MaxLearners} leaves no room for the new member, which joins as a learner. "
                + "Raise the limit on every member"
                + (learners.Length > 0 ? $", or first promote or remove {Describe(learners)}" : ""));
        }

        if (Added is null && RemovesFirst && liveness.MaxLearners is null && learners.Length > 0)
        {
            throw Refusal(
                $"{Describe(learners[0])} is a learner, and by default a cluster accepts only one. Promote or remove "
                + "it first, or use `member remove` and `member add`");
        }

        Member[] voters = [.. members.Where(member => !member.IsLearner && !(RemovesFirst && member == old))];
        Member[] down = [.. voters.Where(liveness.IsDown)];
        int needed = ((voters.Length + 1) / 2) + 1;
        if (Added is null && voters.Length > 1 && voters.Length - down.Length < needed)
        {
            throw Refusal(
                $"adding a member needs {needed} of {voters.Length} voters, but the cluster cannot reach "
                + $"{Describe(down)}. Restart or replace those members first");
        }
    }

    private static bool Overlap(IEnumerable<string> first, IEnumerable<string> second) =>
        first.Select(AddressOf).Intersect(second.Select(AddressOf)).Any();

    private static bool Same(IEnumerable<string> first, IEnumerable<string> second) =>
        first.Select(static url => url.Trim()).ToHashSet().SetEquals(second.Select(static url => url.Trim()));

    /// <summary>Returns host and port, because two members cannot share them even with different schemes.</summary>
    private static string AddressOf(string url) => Uri.TryCreate(url.Trim(), UriKind.Absolute, out Uri? parsed)
        ? $"{(parsed.Host == "localhost" ? "127.0.0.1" : parsed.Host)}:{parsed.Port}{parsed.AbsolutePath}"
        : url;

    private static string Describe(IEnumerable<Member> members) => string.Join(", ", members.Select(Describe));

    private static string Join(IEnumerable<string> urls) => string.Join(',', urls);

    private static CommandException Refusal(string reason) => new(ExitCode.Error, reason + ". Nothing was changed");
}
