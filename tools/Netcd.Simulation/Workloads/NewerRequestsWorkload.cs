using Google.Protobuf;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Membership;
using Netcd.Simulation.Clients;

namespace Netcd.Simulation.Workloads;

/// <summary>Stands for members of 3.6 in the cluster: what they write about members and versions travels as requests of their own (1300 to 1302).</summary>
internal sealed class NewerRequestsWorkload(SimStage stage, SimClient client)
{
    private static readonly TimeSpan Think = TimeSpan.FromMilliseconds(200);

    public async Task RunAsync()
    {
        while (!stage.IsOver)
        {
            await client.PauseAsync(Think / stage.Pace);
            int choice = client.Random.Next(3);
            int port = client.Random.Next(1000, 9999);
            await client.AskAsync(client.PickMachine(), async member => new Answer((await ProposeAsync(member, choice, port)).Error));
        }
    }

    private static ValueTask<Core.Replication.Requests.ApplyResult> ProposeAsync(EtcdMember member, int choice, int port)
    {
        // What they say about versions changes nothing.
        EtcdVersion? known = member.Membership.View.ClusterVersion;
        (InternalRequestKind kind, IMessage request) = choice switch
        {
            0 when known is { } version && version > EtcdVersion.MinCluster => (InternalRequestKind.ClusterVersionSet, (IMessage)new ClusterVersionSetRequest { Ver = version.ToString() }),
            0 or 1 => (InternalRequestKind.DowngradeInfoSet, new DowngradeInfoSetRequest()),
            _ => (InternalRequestKind.ClusterMemberAttrSet, new ClusterMemberAttrSetRequest
            {
                MemberID = member.MemberId,
                MemberAttributes = new Attributes { Name = $"m{port}", ClientUrls = { $"http://10.0.0.1:{port}" } },
            }),
        };
        return member.Proposer.ProposeAsync(kind, request);
    }
}
