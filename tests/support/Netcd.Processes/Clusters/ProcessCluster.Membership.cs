using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Processes;

/// <content>Members that come and go.</content>
public sealed partial class ProcessCluster
{
    /// <summary>Adds a member with an empty directory, starts it and waits until it serves clients.</summary>
    /// <param name="kind">What to start.</param>
    /// <param name="isLearner">Whether it joins without a vote.</param>
    public async Task<ClusterMember> AddAsync(Toolset kind, bool isLearner = false)
    {
        string name = $"m{_joined++}";
        int[] ports = FreePorts.Take(2, _host);
        PeerRelay? relay = _options.HasRelays ? Network.Add(name) : null;
        MemberAddResponse added = await AnnounceAsync(relay?.Url ?? $"{PeerScheme}://{_host}:{ports[1]}", isLearner);
        await ReadyToJoinAsync(kind, added.Member.ID, added.Members);
        string initial = string.Join(',', added.Members.SelectMany(m => m.PeerURLs.Select(u => $"{(m.ID == added.Member.ID ? name : m.Name)}={u}")));
        return await LaunchAsync(kind, relay, new EtcdOptions { Name = name, Ports = (ports[0], ports[1]), InitialCluster = initial, IsJoining = true });
    }

    /// <summary>Adds a member to the cluster without starting anything.</summary>
    /// <param name="url">Its peer URL.</param>
    /// <param name="isLearner">Whether it has no vote.</param>
    public Task<MemberAddResponse> AnnounceAsync(string url, bool isLearner) => ReconfigureAsync(
        $"adding {url}",
        member => member.CallAsync("Cluster/MemberAdd", new MemberAddRequest { PeerURLs = { url }, IsLearner = isLearner }, MemberAddResponse.Parser),
        list => list.Members.FirstOrDefault(m => m.PeerURLs.Contains(url)) is { } added
            ? new MemberAddResponse { Header = list.Header, Member = added, Members = { list.Members } }
            : null);

    /// <summary>
    /// Waits until a member that was added can be started. Upstream etcd exits if the first peer that it asks does not
    /// list it yet, so it must wait for all running voters. netcd asks the other peers too, so it does not wait.
    /// </summary>
    /// <param name="kind">What will be started.</param>
    /// <param name="id">The ID of the new member.</param>
    /// <param name="members">The current members. Learners are not asked, because upstream's reject the call.</param>
    public Task ReadyToJoinAsync(Toolset kind, ulong id, IEnumerable<Member> members) => kind.Etcd == NetcdServer.Path
        ? Task.CompletedTask
        : Task.WhenAll(Running.Where(peer => members.Any(m => m.Name == peer.Name && !m.IsLearner)).Select(peer =>
            Poll.UntilAsync($"{peer} listing member {id:x}", Patience, async () =>
                (await peer.CallAsync("Cluster/MemberList", new MemberListRequest(), MemberListResponse.Parser))
                .Members.Any(m => m.ID == id))));

    /// <summary>Removes a member through another one. Its process is left to end by itself.</summary>
    public Task RemoveAsync(ClusterMember member) => RemoveAsync(member.Id, member);

    /// <summary>Removes a member by its id, through another one.</summary>
    public Task RemoveAsync(ulong id, ClusterMember? except = null) => ReconfigureAsync(
        $"removing {id:x}",
        other => other.CallAsync("Cluster/MemberRemove", new MemberRemoveRequest { ID = id }, MemberRemoveResponse.Parser),
        list => list.Members.Any(m => m.ID == id) ? null : new MemberRemoveResponse(),
        except,
        needsCurrentList: true);

    /// <summary>Ends a member's process and forgets it with its directory.</summary>
    public async Task DiscardAsync(ClusterMember member)
    {
        lock (_members)
        {
            _members.Remove(member);
        }

        await member.DisposeAsync();
    }

    /// <summary>Gives a learner a vote, as soon as it has caught up.</summary>
    public async Task PromoteAsync(ClusterMember learner)
    {
        await learner.StatusAsync();
        await ReconfigureAsync(
            $"promoting {learner.Name}",
            other => other.CallAsync("Cluster/MemberPromote", new MemberPromoteRequest { ID = learner.Id }, MemberPromoteResponse.Parser),
            list => list.Members.Any(m => m.ID == learner.Id && !m.IsLearner) ? new MemberPromoteResponse() : null,
            learner);
    }

    // Poll retries the refusals that pass by themselves, such as "unhealthy cluster" and a learner's "not in sync".
    // A change that timed out can still take effect, and repeating it then fails forever. The member list shows whether
    // it did: findResult returns null until it has. A lagging member's own list can lack a member that was never
    // removed, so a removal needs a linearizable list. An addition cannot use one, because it may have cost the quorum.
    private async Task<T> ReconfigureAsync<T>(
        string what,
        Func<ClusterMember, Task<T>> change,
        Func<MemberListResponse, T?> findResult,
        ClusterMember? except = null,
        bool needsCurrentList = false)
        where T : class
    {
        bool mayHaveTakenEffect = false;
        return await Poll.UntilAsync<T>(what, Patience, async () =>
        {
            ClusterMember through = Running.First(m => m != except);
            if (mayHaveTakenEffect && findResult(await ListAsync(through)) is { } result)
            {
                return result;
            }

            try
            {
                return await change(through);
            }
            catch (RpcException e) when (e.Code is RpcStatusCode.Unavailable or RpcStatusCode.DeadlineExceeded)
            {
                // Poll retries the call, and it reports the last error if time runs out.
                mayHaveTakenEffect = true;
                throw;
            }
        });

        Task<MemberListResponse> ListAsync(ClusterMember member) => member.CallAsync(
            "Cluster/MemberList",
            new MemberListRequest { Linearizable = needsCurrentList },
            MemberListResponse.Parser);
    }
}
