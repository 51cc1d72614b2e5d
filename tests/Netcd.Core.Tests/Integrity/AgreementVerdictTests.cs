using Netcd.Core.Duties.Integrity;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Peers;

namespace Netcd.Core.Tests.Integrity;

public sealed class AgreementVerdictTests
{
    private static readonly AgreementVerdict Fresh = new(1, []);

    /// <summary>
    /// Each letter is the state of one member, beginning with this one. A dash is a silent member, and a capital letter
    /// is one that has agreed with a majority since its start.
    /// </summary>
    [Theory]
    [InlineData("aab", "123", "3", false)]
    [InlineData("abb", "123", "1", true)]
    [InlineData("abc", "123", "", true)]
    [InlineData("ab-", "123", "", false)]
    [InlineData("aB-", "123", "", true)]
    [InlineData("ab", "12", "", true)]
    [InlineData("aabb", "1234", "", true)]
    [InlineData("abb--", "12345", "", false)]
    [InlineData("abB--", "12345", "", true)]
    [InlineData("abbc-", "12345", "", true)]
    [InlineData("aaabc", "12345", "45", false)]
    [InlineData("abb", "1", "23", false)]
    [InlineData("ab", "2", "1", true)]
    [InlineData("a--B", "123", "", false)]
    public void Only_a_majority_of_the_voters_names_a_member(string states, string voters, string named, bool refuses)
    {
        AgreementVerdict verdict = Vote(Fresh, states, [.. voters.Select(id => (ulong)id - '0')]);

        Assert.Equal(named, string.Concat(verdict.Differences.Where(d => d.IsOutvoted).Select(d => d.Member)));
        Assert.Equal(refuses, verdict.Refuses);
    }

    [Theory]
    [InlineData("aB-", false)]
    [InlineData("abb", true)]
    public void A_confirmed_member_refuses_only_if_it_is_outvoted(string states, bool refuses) => Assert.Equal(
        refuses, Vote(Fresh.AfterMatches(States("aa-", 5), [1, 2, 3]), states, [1, 2, 3]).Refuses);

    [Theory]
    [InlineData("a--", 11, true)]
    [InlineData("aaa", 9, true)]
    [InlineData("aa-", 11, false)]
    public void Only_a_later_match_with_a_majority_ends_a_verdict(string states, ulong index, bool refuses)
    {
        AgreementVerdict outvoted = Vote(Fresh, "abb", [1, 2, 3]);
        var restarted = new AgreementVerdict(1, [.. outvoted.Differences.Select(d => Difference.Parse(d.ToLine())!)]);

        Assert.Equal(refuses, restarted.AfterMatches(States(states, index), [1, 2, 3]).Refuses);
    }

    [Fact]
    public void The_history_answers_only_for_indexes_that_it_has_seen()
    {
        var history = new FingerprintHistory(capacity: 3);
        Assert.Null(history.Newest);
        long[] revisions = [1, 2, 2, 2, 3, 4, 4];
        foreach ((int i, long revision) in revisions.Index())
        {
            history.Add(new((ulong)i + 5, revision, -revision));
        }

        Assert.Equal(
            [null, null, 2, 2, 2, 3, 4, 4], Enumerable.Range(4, 8).Select(i => history.UpTo((ulong)i)?.Revision));
        Assert.Equal(new FingerprintPoint(8, 2, -2), history.UpTo(8));
        Assert.Equal(new FingerprintPoint(11, 4, -4), history.UpTo(99));

        history.Add(new(20, 9, 9));
        Assert.Null(history.UpTo(15));
    }

    private static AgreementVerdict Vote(AgreementVerdict verdict, string states, ulong[] voters) => verdict.AfterVote(
        States(states.ToLowerInvariant(), 10),
        voters,
        [.. states.Index().Where(static each => char.IsUpper(each.Item)).Select(static c => (ulong)c.Index + 1)]);

    private static Dictionary<ulong, FingerprintPoint> States(string states, ulong index) => states.Index()
        .Where(static each => each.Item != '-')
        .ToDictionary(static each => (ulong)each.Index + 1, each => new FingerprintPoint(index, 7, each.Item));
}
