using Netcd.Client;
using Netcd.Etcdctl.Answers;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>Finds out whether a cluster keeps its quorum without one member. Only evidence counts in favor.</summary>
/// <param name="settings">The settings of the clients.</param>
/// <param name="cluster">The current members.</param>
/// <param name="stopping">The member that is to stop.</param>
internal sealed class StopCheck(EtcdClientOptions settings, MemberListResponse cluster, Member stopping)
{
    private readonly Member[] _others = [.. cluster.Members.Where(m => !m.IsLearner && m.ID != stopping.ID)];
    private readonly int _quorum = (cluster.Members.Count(static member => !member.IsLearner) / 2) + 1;

    /// <summary>Whether there are enough other voters, so that waiting can change the result.</summary>
    public bool IsPossible => _others.Length >= _quorum;

    public static string NameOf(Member member) => member.Name.Length > 0 ? member.Name : $"{member.ID:x}";

    public async Task<StopAnswer> RunAsync(CancellationToken cancellation)
    {
        if (!IsPossible)
        {
            return Answer(false, $"The quorum is {_quorum}, and only {_others.Length} would remain. It takes at least "
                + "three voters to stop one without an outage.");
        }

        List<VoterProbe> probes = [];
        try
        {
            foreach (string endpoint in Endpoints())
            {
                probes.Add(new VoterProbe(settings, endpoint));
            }

            await Task.WhenAll(probes.Select(probe => probe.ConnectAsync(cancellation)));
            return await JudgeAsync(probes, cancellation);
        }
        finally
        {
            foreach (VoterProbe probe in probes)
            {
                await probe.DisposeAsync();
            }
        }
    }

    // The user's endpoints may be the only way to a member. A password that was meant for TLS is not sent without it.
    private IEnumerable<string> Endpoints()
    {
        bool needsTls =
            settings.Endpoints.All(static e => e.StartsWith("https://", StringComparison.OrdinalIgnoreCase));
        return _others.SelectMany(static member => member.ClientURLs)
            .Where(url => !needsTls || !url.StartsWith("http://", StringComparison.OrdinalIgnoreCase))
            .Union(settings.Endpoints.Except(stopping.ClientURLs));
    }

    private async Task<StopAnswer> JudgeAsync(List<VoterProbe> probes, CancellationToken cancellation)
    {
        // An address can lead to another member than the one that advertises it, so only the response identifies it.
        VoterProbe?[] reached =
        [
            .. _others.Select(member => probes.Find(probe => probe.Status?.Header is { } header
                && header.ClusterId == cluster.Header.ClusterId && header.MemberId == member.ID)),
        ];
        string?[] problems = await Task.WhenAll(_others.Zip(reached, (member, probe) =>
            probe?.FindProblemAsync(cancellation) ?? Task.FromResult<string?>(WhyUnreached(member, probes))));
        VoterProbe[] healthy = [.. reached.Where((_, i) => problems[i] is null).OfType<VoterProbe>()];
        string[] reasons =
            [.. _others.Zip(problems).Where(static it => it.Second is not null).Select(Sentence)];
        string count = $"Other voters that are healthy and caught up: {healthy.Length} of {_others.Length}; "
            + $"quorum {_quorum}.";

        // The tests above prove a link to the leader. If that stops, the others need links among themselves.
        bool losesLeader = healthy.Any(probe => probe.Status!.Leader == stopping.ID);
        return healthy.Length < _quorum ? Answer(false, count, reasons)
            : losesLeader && !await CanElectAsync(healthy, cancellation) ? Answer(
                false,
                "It is the leader, and the other voters are not known to reach each other. Check their peer "
                + "connections. If etcd's metrics cannot be read from here, use `etcdctl move-leader` first.",
                reasons)
            : Answer(true, count, reasons);

        static string Sentence((Member Member, string? Problem) it) => $"{NameOf(it.Member)} {it.Problem}.";
    }

    private static string WhyUnreached(Member member, List<VoterProbe> probes) =>
        member.ClientURLs.Count == 0 ? "has not started yet"
        : probes.Find(probe => probe.Status is null && member.ClientURLs.Contains(probe.Endpoint)) is { } failed
            ? $"does not respond at {failed.Endpoint}: {failed.Failure}"
        : "is not reached at its client URL from here; add its address to --endpoints";

    private async Task<bool> CanElectAsync(VoterProbe[] voters, CancellationToken cancellation)
    {
        bool[][] reaches = await Task.WhenAll(voters.Select(from => Task.WhenAll(voters.Select(to =>
            from == to ? Task.FromResult(true) : from.ReachesAsync(to.Status!.Header.MemberId, cancellation)))));

        // Only a voter with the newest log can win, and it may be any of a quorum that has stored the last entry.
        int[] all = [.. Enumerable.Range(0, voters.Length)];
        return all.Count(candidate => all.Count(voter => reaches[candidate][voter] && reaches[voter][candidate])
            >= _quorum) >= _quorum;
    }

    private StopAnswer Answer(bool canStop, string summary, params string[] problems) =>
        new(NameOf(stopping), canStop, summary, problems);
}
