using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Commands;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Tests;

/// <summary>What <c>member replace</c> decides before it changes anything.</summary>
public sealed class ReplacementPlanTests
{
    private const string NewUrl = "http://h9:2380";

    private readonly List<Member> _members = [MemberOf(1), MemberOf(2), MemberOf(3)];
    private readonly HashSet<ulong> _up = [1, 2, 3];
    private bool _hasWitness = true;
    private bool? _votes;
    private int? _maxLearners;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_standing_learner_is_promoted_only_on_request(int voters)
    {
        _members.RemoveRange(voters, 3 - voters);
        _members.Add(MemberOf(4, isLearner: true));
        _up.Add(4);
        AssertRefused("add --role=voter or --role=learner", () => Plan("m4"));
        _votes = false;
        Assert.False(Plan("m4").Promotes);
        _votes = true;
        Assert.True(Plan("m4").Promotes);
    }

    [Fact]
    public void A_replacement_continues_after_the_removal()
    {
        AssertRefused("no member has the name or ID typo", () => Plan("typo", NewUrl));
        _members.RemoveAt(2);
        AssertRefused("--peer-urls", () => Plan("m3"));
        Assert.Equal($"1. Add m3 at {NewUrl} as a learner.", Plan("m3", NewUrl).Steps().First());
        Assert.EndsWith($"m3 --peer-urls={NewUrl} --role=voter", Plan("m3", NewUrl).ResumeCommand);
    }

    [Fact]
    public void A_dead_voter_is_removed_first_and_a_running_one_last()
    {
        Assert.StartsWith("3. Remove member 3", Plan("m3", NewUrl).Steps().Last(), StringComparison.Ordinal);
        _up.Remove(3);
        Assert.StartsWith("1. Remove member 3", Plan("m3").Steps().First(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_dead_learner_is_replaced_by_a_learner()
    {
        _members.Add(MemberOf(4, isLearner: true));
        foreach (ReplacementPlan plan in (ReplacementPlan[])[Plan("m4", NewUrl), Plan("m4")])
        {
            Assert.Equal((4UL, null, true, false), (plan.Old!.ID, plan.Added, plan.RemovesFirst, plan.Promotes));
        }
    }

    [Theory]
    [InlineData("m3", "http://h2:2380", "", "is the address of member 2")]
    [InlineData("m3", "http://h2:2380", "m2", "is the address of member 2")]
    [InlineData("m3", "https://H2:2380", "", "is the address of member 2")]
    [InlineData("m3", NewUrl + ",http://h2:2380", "", "is the address of member 2")]
    [InlineData("m3", "http://h2:2379", "", "is a client URL of member 2")]
    [InlineData("m3", NewUrl, "m2", "already has the name m2")]
    [InlineData("typo", "http://h2:2380", "", "no member has the name or ID typo")]
    public void A_mistake_is_refused_for_a_running_or_dead_member(string old, string urls, string name, string error)
    {
        AssertRefused(error, () => Plan(old, urls, name));
        _up.Remove(3);
        AssertRefused(error, () => Plan(old, urls, name));
    }

    [Fact]
    public void A_silent_member_is_not_removed_without_a_report_from_the_cluster()
    {
        _up.Remove(3);
        _hasWitness = false;
        AssertRefused("cannot tell whether member 3", () => Plan("m3"));
    }

    [Fact]
    public void A_standby_learner_blocks_a_replacement_only_at_the_limit_of_the_cluster()
    {
        _members.Add(MemberOf(4, isLearner: true));
        _maxLearners = 1;
        AssertRefused("--max-learners=1 leaves no room", () => Plan("m3", NewUrl));

        _maxLearners = 2;
        _up.Remove(3);
        Assert.True(Plan("m3", NewUrl).RemovesFirst);
    }

    [Fact]
    public void A_plan_that_the_cluster_would_refuse_halfway_is_refused()
    {
        _up.Remove(3);
        AssertRefused("cannot reach member 3", () => Plan("m2", NewUrl));
        _members.Add(MemberOf(4, isLearner: true));
        AssertRefused("accepts only one", () => Plan("m3"));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("m3", true)]
    [InlineData("m3", false)]
    public void An_interrupted_move_continues(string nameOfNew, bool isLearner)
    {
        _members.Add(new Member { ID = 9, Name = nameOfNew, IsLearner = isLearner, PeerURLs = { NewUrl } });
        _up.Add(9);
        ReplacementPlan plan = Plan("m3", NewUrl);
        Assert.Equal((3UL, 9UL), (plan.Old!.ID, plan.Added!.ID));
    }

    [Theory]
    [InlineData("")]
    [InlineData("m3")]
    public void An_interrupted_replacement_of_a_dead_voter_continues(string nameOfNew)
    {
        _members[2] = new Member { ID = 9, Name = nameOfNew, IsLearner = true, PeerURLs = { NewUrl } };
        _up.Add(9);
        _votes = nameOfNew.Length > 0 ? true : null;
        ReplacementPlan plan = Plan("m3");
        Assert.Equal((null, 9UL, true), (plan.Old, plan.Added!.ID, plan.Promotes));
    }

    [Fact]
    public void Names_stay_text_in_the_steps_and_in_refusals()
    {
        _members[2].Name = "a\e[8m\nb";

        string[] lines =
        [
            .. Plan(_members[2].Name, NewUrl).Steps(),
            Assert.Throws<CommandException>(() => Plan("none")).Message,
            Assert.Throws<CommandException>(() => Plan("m1", NewUrl, _members[2].Name)).Message,
        ];

        Assert.Contains(@"Add a\x1b[8m\nb at", lines[0], StringComparison.Ordinal);
        Assert.DoesNotContain(string.Concat(lines), char.IsControl);
    }

    private static Member MemberOf(ulong id, bool isLearner = false) => new()
    {
        ID = id,
        Name = $"m{id}",
        IsLearner = isLearner,
        PeerURLs = { $"http://h{id}:2380" },
        ClientURLs = { $"http://h{id}:2379" },
    };

    private static void AssertRefused(string error, Func<ReplacementPlan> plan) =>
        Assert.Contains(error, Assert.Throws<CommandException>(plan).Message, StringComparison.Ordinal);

    private ReplacementPlan Plan(string old, string urls = "", string name = "") => ReplacementPlan.Make(
        _members, new(_up, _hasWitness, _maxLearners),
        old, name, urls.Split(',', StringSplitOptions.RemoveEmptyEntries), _votes);
}
