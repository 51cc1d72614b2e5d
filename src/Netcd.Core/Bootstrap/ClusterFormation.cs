using System.Collections.Immutable;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Finds out which cluster a member without data belongs to: one that is founded now, or one that runs already.</summary>
internal sealed partial class ClusterFormation(MemberOptions options, IPeerCalls calls, TimeProvider clock, ILog log)
{
    private static readonly TimeSpan JoiningTimeout = TimeSpan.FromSeconds(10);

    private readonly ReleaseChoice _releases = new(options);

    private TimeSpan SurveyTimeout => PeerSurvey.TimeoutFor(options.ElectionTimeout);

    /// <summary>Asks the other members as far as needed.</summary>
    /// <exception cref="BootstrapException">Settings and the cluster contradict each other, or nobody answers.</exception>
    public async Task<FormedCluster> FormAsync(CancellationToken cancellation) =>
        !options.IsNewCluster ? await JoinAsync(cancellation)
        : options.Discovery is { } service ? await DiscoverAsync(service, Describe(options).SelfId, cancellation)
        : Describe(options);

    /// <summary>The cluster that the settings describe, if this member founds it.</summary>
    /// <exception cref="BootstrapException">The settings are contradictory.</exception>
    public static FormedCluster Describe(MemberOptions options)
    {
        ImmutableArray<Member> members = Listed(options, out Member self);
        EtcdRelease release = new ReleaseChoice(options).ForNewCluster;
        return new FormedCluster(self.Id, MemberIds.ComputeCluster(members.Select(m => m.Id)), members, [], release);
    }

    private async Task<FormedCluster> DiscoverAsync(IClusterDiscovery service, ulong selfId, CancellationToken cancellation)
    {
        string registration = string.Join(',', options.PeerUrls.Order(StringComparer.Ordinal).Select(url => $"{options.Name}={url}"));
        string founders = await service.JoinAsync(selfId, registration, cancellation);
        if (InitialCluster.TryParse(founders, out InitialCluster? listed, out _) && listed!.HasDuplicateUrl)
        {
            throw new BootstrapException($"discovery cluster {founders} has duplicate url");
        }

        return Describe(options with { InitialCluster = founders });
    }

    /// <summary>
    /// For a member that joined and stopped before it got anything from the leader: what it stands for is asked again. Without an answer it is the newest,
    /// which runs in every cluster.
    /// </summary>
    public async Task<EtcdRelease> ChooseReleaseAgainAsync(ulong selfId, CancellationToken cancellation)
    {
        ImmutableArray<Member> others = Listed(options, out _).RemoveAll(m => m.Id == selfId || m.Name == options.Name);
        return _releases.For(Highest(await new PeerSurvey(calls, log).VersionsAsync(others, SurveyTimeout, cancellation)));
    }

    private static ImmutableArray<Member> Listed(MemberOptions options, out Member self)
    {
        if (!InitialCluster.TryParse(options.InitialCluster, out InitialCluster? cluster, out string error)
            || !cluster!.TryFormMembers(options.InitialClusterToken, out ImmutableArray<Member> members, out error))
        {
            throw new BootstrapException(error);
        }

        self = members.FirstOrDefault(m => m.Name == options.Name)
            ?? (options.AutoJoin ? new Member { Id = 0, PeerUrls = [.. options.PeerUrls] } : null)
            ?? throw new BootstrapException($"couldn't find local name \"{options.Name}\" in the initial cluster configuration");
        return members;
    }

    /// <summary>Returns the peer URLs of all members but one.</summary>
    public static string[] OtherUrls(ImmutableArray<Member> members, ulong self) =>
        [.. members.Where(m => m.Id != self).SelectMany(m => m.PeerUrls).Order(StringComparer.Ordinal)];

    /// <summary>Returns the first member list that a peer reports, or null if no peer reports one.</summary>
    public async Task<PeerMembers?> AskAsync(string[] urls, TimeSpan timeout, CancellationToken cancellation)
    {
        foreach (string url in urls)
        {
            PeerResult<PeerMembers> answer = await calls.GetMembersAsync(url, timeout, cancellation);
            if (answer.Succeeded && answer.Value is { Members.Length: > 0, Standing: not PeerStanding.Replaying })
            {
                return answer.Value;
            }

            log.Warn("failed to get cluster response", [("address", url + "/members"), ("error", answer.Reason)]);
        }

        return null;
    }

    /// <summary>
    /// Whether any member knows what this one publishes at each start. What it then acknowledged and voted for is lost with its data: if it came back
    /// empty, a quorum that counts it could miss committed entries.
    /// </summary>
    public async Task<bool> HasStartedBeforeAsync(PeerMembers running, ImmutableArray<Member> others, ulong selfId, TimeSpan timeout, CancellationToken cancellation) =>
        FirstStartRule.Knows(running, selfId)
        || (await new PeerSurvey(calls, log).MembersAsync(others, timeout, cancellation))
            .Any(response => FirstStartRule.Knows(response, selfId));

    /// <exception cref="BootstrapException">This server cannot run in the cluster.</exception>
    private async Task<EtcdRelease> ChooseReleaseAsync(
        ImmutableArray<Member> others, bool waits, CancellationToken cancellation)
    {
        var survey = new PeerSurvey(calls, log);
        PeerVersions?[] versions = await survey.VersionsAsync(others, JoiningTimeout, cancellation);

        // An automatic join has no operator who would start the member again.
        while (waits && Highest(versions) is null)
        {
            log.Warn("waiting for another member to report the cluster version", []);
            await Task.Delay(RejoinPause, clock, cancellation);
            versions = await survey.VersionsAsync(others, JoiningTimeout, cancellation);
        }

        EtcdRelease release = _releases.For(Highest(versions) == EtcdVersion.MinCluster
            ? ClusterVersionRules.Lowest(versions.OfType<PeerVersions>().Select(static v => v.Server))
            : Highest(versions));

        // A downgrade only allows more versions, so the question is often unnecessary. It needs a quorum, and would
        // time out in a cluster that has none until this member joins.
        bool isDowngrading = !ClusterVersionRules.MayJoin(release, false, versions.Select(static v => v?.Cluster))
            && await survey.IsDowngradeEnabledAsync(others, JoiningTimeout, cancellation);
        return ClusterVersionRules.MayJoin(release, isDowngrading, versions.Select(static v => v?.Cluster))
            ? release
            : throw new BootstrapException($"incompatible with current running cluster: {ClusterVersionRules.WhyNotJoin(release, versions.Select(static v => v?.Cluster))}")
            {
                Guard = "join-version",
            };
    }

    private static EtcdVersion? Highest(PeerVersions?[] versions) =>
        versions.Max(static v => v is not null && EtcdVersion.TryParse(v.Cluster, out EtcdVersion version) ? version : (EtcdVersion?)null);
}
