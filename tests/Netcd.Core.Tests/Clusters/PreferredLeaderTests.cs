namespace Netcd.Core.Tests.Clusters;

/// <summary>All times are simulated.</summary>
public sealed class PreferredLeaderTests
{
    private readonly TestCluster _cluster = new TestCluster(5, 3).Start();

    [Fact]
    public void Leadership_moves_to_the_highest_priority_after_a_stable_period_and_stays()
    {
        TestMember first = _cluster.Leader!;
        Prefer(0, priority: 5);
        TestMember preferred = Prefer(1, priority: 10);

        Assert.Same(first, LeaderAfter(20));
        Assert.Same(preferred, LeaderAfter(15));
        ulong term = preferred.Member!.Raft.View.Term;
        Assert.Equal(term, LeaderAfter(400).Member!.Raft.View.Term);
    }

    [Fact]
    public void Moved_leadership_returns_only_after_five_minutes()
    {
        TestMember first = _cluster.Leader!;
        TestMember preferred = Prefer(0, priority: 1);
        Assert.Same(preferred, LeaderAfter(400));

        _cluster.Do(() => preferred.Member!.Transfer.MoveAsync(first.Id, CancellationToken.None));

        Assert.Same(first, LeaderAfter(290));
        Assert.Same(preferred, LeaderAfter(20));
    }

    [Fact]
    public void Member_with_an_unsteady_link_is_not_chosen()
    {
        TestMember first = _cluster.Leader!;
        TestMember preferred = Prefer(0, priority: 1);

        for (int i = 0; i < 4; i++)
        {
            _cluster.Network.Isolate(preferred.Url, _cluster.Members.Select(member => member.Url));
            LeaderAfter(2);
            _cluster.Network.HealAll();
            Assert.Same(first, LeaderAfter(20));
        }
    }

    [Fact]
    public void Member_that_is_slow_to_apply_is_not_chosen()
    {
        TestMember first = _cluster.Leader!;
        Prefer(0, priority: 1).SlowLoop = ("apply", TimeSpan.FromSeconds(3));

        for (int i = 0; i < 10; i++)
        {
            _cluster.Do(() => first.PutAsync("k", "v"));
            Assert.Same(first, LeaderAfter(5));
        }
    }

    [Fact]
    public void Member_that_cannot_reach_a_third_one_is_not_chosen()
    {
        TestMember first = _cluster.Leader!;
        TestMember preferred = Prefer(0, priority: 1);
        TestMember third = _cluster.Members.Single(member => member != first && member != preferred);

        _cluster.Network.Isolate(preferred.Url, [third.Url]);
        Assert.Same(first, LeaderAfter(60));

        _cluster.Network.HealAll();
        Assert.Same(preferred, LeaderAfter(35));
    }

    [Fact]
    public void Member_that_is_down_does_not_prevent_the_transfer()
    {
        TestMember first = _cluster.Leader!;
        TestMember preferred = Prefer(0, priority: 1);

        _cluster.Members.Single(member => member != first && member != preferred).Crash();

        Assert.Same(preferred, LeaderAfter(35));
    }

    private TestMember Prefer(int follower, int priority)
    {
        TestMember member = _cluster.Members.Where(other => other != _cluster.Leader).ElementAt(follower);
        member.Crash();
        member.Options = member.Options with { LeaderPriority = priority };
        member.Start();
        _cluster.Run(() => member.IsAnnounced);
        return member;
    }

    private TestMember LeaderAfter(int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            _cluster.RunFor(TimeSpan.FromSeconds(1));
        }

        return _cluster.Leader!;
    }
}
