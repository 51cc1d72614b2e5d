using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Keeps a member without data from bootstrapping while a listed peer has different data.</summary>
/// <remarks>
/// A chart that scales a single server to three gives the new members the state <c>new</c>, and they would serve an
/// empty cluster beside it. The member waits instead of failing, because the same evidence appears while a cluster is
/// re-created one machine after another. A peer that falls silent may only be restarting, so it counts as gone only
/// after a while. A marker carries that knowledge across a restart of this member. A peer of the same cluster counts
/// if it was restored and has no quorum yet.
/// </remarks>
internal sealed class OtherClusterWait(
    MemberOptions options, Markers markers, IPeerCalls calls, IDisk disk, TimeProvider clock, ILog log)
{
    /// <summary>The revision of a store's first change.</summary>
    private const long FirstWrite = 2;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan GoneAfter = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(10);

    /// <summary>For each peer that has shown data, when it last did so.</summary>
    private readonly SortedDictionary<string, long> _seenAt = new(StringComparer.Ordinal);

    /// <summary>The peers that have shown data in the last round.</summary>
    private string[] _responding = [];

    /// <summary>The last response that has shown data.</summary>
    private PeerMembers? _evidence;

    /// <summary>Asks the peers once, and returns whether the member must wait.</summary>
    public async Task<bool> FindAsync(FormedCluster cluster, CancellationToken cancellation)
    {
        string[] urls = ClusterFormation.OtherUrls(cluster.Members, cluster.SelfId);
        foreach (string url in markers[Marker.OtherCluster].Intersect(urls))
        {
            _seenAt.TryAdd(url, clock.GetTimestamp());
        }

        bool?[] verdicts = await Task.WhenAll(urls.Select(url => HasOtherDataAsync(url, cluster, cancellation)));
        _responding = [.. urls.Where((_, i) => verdicts[i] == true)];
        foreach ((string url, bool? hasOtherData) in urls.Zip(verdicts))
        {
            bool isGone = _seenAt.TryGetValue(url, out long seenAt) && clock.GetElapsedTime(seenAt) >= GoneAfter;
            if (hasOtherData == true)
            {
                _seenAt[url] = clock.GetTimestamp();
            }
            else if (hasOtherData == false || isGone)
            {
                _seenAt.Remove(url);
            }
        }

        return _seenAt.Count > 0;
    }

    /// <summary>
    /// Says why the member waits, and completes once the peers are empty or gone. It also completes after a few
    /// seconds, so that the caller can notice that the other cluster has meanwhile added or recognized this member.
    /// </summary>
    public async Task WaitAsync(FormedCluster cluster, CancellationToken cancellation)
    {
        log.Warn(Explain(), [("waiting-for", _seenAt.Keys.ToArray())]);
        long began = clock.GetTimestamp();
        bool mustWait = true;
        await RememberAsync();
        while (mustWait && clock.GetElapsedTime(began) < LongestWait)
        {
            await Task.Delay(Pause, clock, cancellation);
            mustWait = await FindAsync(cluster, cancellation);
            await RememberAsync();
        }
    }

    private static bool IsJustRestored(PeerMembers? peer) => peer is { Origin: > 0, HasCommitted: false };

    /// <returns>Null if the peer is silent, or does not know its data yet.</returns>
    private async Task<bool?> HasOtherDataAsync(string url, FormedCluster cluster, CancellationToken cancellation)
    {
        if ((await calls.GetMembersAsync(url, Timeout, cancellation)).Value is not { } peer)
        {
            return null;
        }

        // etcd and earlier releases do not say. Their hash can be expensive, so one proof lasts while they respond.
        bool isSameCluster = peer.ClusterId == cluster.ClusterId;
        bool hasData = isSameCluster ? IsJustRestored(peer)
            : peer.HasData
                ?? (_responding.Contains(url) || await MayHaveWrittenAsync(url, peer.ClusterId, cancellation));
        _evidence = hasData ? peer : _evidence;
        return !hasData && !isSameCluster && peer.Standing == PeerStanding.Replaying ? null : hasData;
    }

    private async Task<bool> MayHaveWrittenAsync(string url, ulong clusterId, CancellationToken cancellation) =>
        (await calls.GetHashKvAsync(url, clusterId, FirstWrite, Timeout, cancellation)).Error
            != EtcdError.FutureRevision;

    private async Task RememberAsync()
    {
        await DiskWait.LeaveServingThread();
        disk.CreateDurableDirectory(options.DataDirectory + "/member");
        markers.Write(Marker.OtherCluster, _seenAt.Keys);
    }

    private string Explain()
    {
        const string Start =
            "this member has no data and does not bootstrap a new cluster, because a peer in its --initial-cluster ";
        string end = $". For a new cluster, stop that peer; it counts as gone after {GoneAfter.TotalSeconds} seconds";
        if (IsJustRestored(_evidence))
        {
            string files = ShellText.Path(options.DataDirectory + "/member");
            return $"{Start}was restored. Stop this member, move {files} aside, and restore it like that peer{end}";
        }

        string urls = ShellText.Quote(string.Join(',', options.PeerUrls));
        Member? lost = _evidence?.Members.FirstOrDefault(
            member => member.IsStarted && MemberUrls.SameSet(member.PeerUrls, options.PeerUrls));
        string command = lost is not null
            ? RecoveryAdvice.ReplaceCommand(lost.Name, [])
            : $"etcdctl member add {ShellText.Quote(options.Name)} --peer-urls={urls}";
        return $"{Start}has keys or users in another cluster. To join that cluster, run `{command}` there, and start "
            + $"this member with the settings that it prints{end}";
    }
}
