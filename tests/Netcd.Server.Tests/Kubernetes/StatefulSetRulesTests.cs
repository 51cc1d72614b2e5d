using System.Text.Json;
using Netcd.Core.State.Membership;
using Netcd.Server.Kubernetes;

namespace Netcd.Server.Tests.Kubernetes;

/// <summary>
/// Members are written as one letter for each ordinal: healthy (h), connected but not yet a healthy voter (c), down (d)
/// or absent (-). Pods are old (o), new (n), terminating (t) or absent (-), and ready if their member is not down.
/// </summary>
public sealed class StatefulSetRulesTests
{
    [Theory]
    [InlineData(3, "hhhhh", 4)]
    [InlineData(3, "hhhdh", 3)]
    [InlineData(1, "hh", 1)]
    [InlineData(3, "hhh", null)]
    [InlineData(0, "hhh", null)]
    [InlineData(1, "dhh", null)]
    [InlineData(3, "hcdhh", null)]
    public void Surplus_member_is_removed_only_if_the_rest_can_carry_on(int replicas, string members, int? ordinal) =>
        Assert.Equal(ordinal, StatefulSetRules.NextRemoval(new(replicas, null), Members(members))?.Ordinal);

    [Theory]
    [InlineData("-hhh", null)]
    [InlineData("-hhhh", 4)]
    [InlineData("hhhh", 0)]
    [InlineData("hhd", null)]
    public void Surplus_members_are_counted_from_the_first_ordinal(string members, int? ordinal)
    {
        JsonElement set = JsonElement.Parse("""{ "spec": { "replicas": 3, "ordinals": { "start": 1 } } }""");

        Assert.Equal(ordinal, StatefulSetRules.NextRemoval(StatefulSetState.Read(set), Members(members))?.Ordinal);
    }

    [Theory]
    [InlineData(true, 3, true)]
    [InlineData(true, 1, false)]
    [InlineData(false, 3, false)]
    public void Stopping_pod_waits_for_an_unavailable_api_server(bool isUnavailable, int members, bool waits) =>
        Assert.Equal(waits, StatefulSetRules.AwaitsRemoval(2, null, isUnavailable, members));

    [Theory]
    [InlineData("ooo", "hhh", "1")]
    [InlineData("nno", "hhh", "2")]
    [InlineData("ooo", "dhh", "0")]
    [InlineData("o", "h", "0")]
    [InlineData("ono", "hdh", null)]
    [InlineData("ono", "hch", null)]
    [InlineData("oto", "hhh", null)]
    [InlineData("o-o", "hhh", null)]
    [InlineData("oooon", "hhhh-", null)]
    [InlineData("o", "hhh", null)]
    public void Replacement_never_takes_a_second_member_down(string pods, string members, string? replaced)
    {
        PodState?[] states =
        [
            .. pods.Select((pod, i) => pod == '-'
                ? null
                : new PodState($"{i}", "uid", pod == 'n' ? "new" : "old", members[i] != 'd', pod == 't')),
        ];

        Assert.All([0, 4], first => Assert.Equal(replaced, StatefulSetRules.NextReplacement(
            new(pods.Length, "new", first),
            states,
            Members(new string('-', first) + members),
            leader: (ulong)first + 2)?.Name));
    }

    [Theory]
    [InlineData("https://db-12.db.data.svc:2380", 12)]
    [InlineData("https://db-1.db.other.svc:2380", null)]
    [InlineData("https://db-old-1.db.data.svc:2380", null)]
    [InlineData("https://192.0.2.1:2380", null)]
    public void Only_members_in_this_statefulset_have_an_ordinal(string url, int? ordinal)
    {
        var self = new Member { Id = 1, PeerUrls = ["https://db-0.db.data.svc:2380"] };

        Assert.Equal(ordinal, PodMember.OrdinalOf(new Member { Id = 2, PeerUrls = [url] }, "db", self));
    }

    [Theory]
    [InlineData("OnDelete", 2, "next")]
    [InlineData("OnDelete", 1, null)]
    [InlineData("RollingUpdate", 2, null)]
    public void Revision_is_pending_once_the_controller_has_seen_it(string strategy, int observed, string? revision)
    {
        JsonElement set = JsonElement.Parse($$"""
            { "metadata": { "generation": 2 }, "spec": { "replicas": 3, "updateStrategy": { "type": "{{strategy}}" } },
              "status": { "observedGeneration": {{observed}}, "updateRevision": "next" } }
            """);

        Assert.Equal(new StatefulSetState(3, revision), StatefulSetState.Read(set));
    }

    private static PodMember[] Members(string letters) =>
    [
        .. letters.Select(static (letter, i) => new PodMember((ulong)i, i, letter != 'd', letter == 'h'))
            .Where(member => letters[member.Ordinal] != '-'),
    ];
}
