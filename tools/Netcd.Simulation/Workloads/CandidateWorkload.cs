using Google.Protobuf;
using Netcd.Protocol.Election;
using Netcd.Protocol.Lock;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Verification;

namespace Netcd.Simulation.Workloads;

/// <summary>
/// Queues at the Lock or Election service of real members, with a new lease for each turn. It stops renewing some of
/// its leases. In simulated runs, <see cref="ContenderWorkload"/> calls the code of those services instead.
/// </summary>
internal sealed class CandidateWorkload(Stage stage, Client client)
{
    private static readonly ByteString Name = Client.Bytes(OriginCheck.QueuePrefix.TrimEnd('/'));
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(400);

    private long _renewed;

    public async Task RunAsync()
    {
        while (!stage.IsOver)
        {
            await client.PauseAsync(Step);
            long lease = stage.NewLease();
            if (!(await client.GrantAsync(new LeaseGrantRequest { ID = lease, TTL = 2 })).Succeeded)
            {
                continue;
            }

            _renewed = client.Random.Next(3) == 0 ? 0 : lease;
            stage.Begin(() => RenewAsync(lease));
            await ContendAsync(lease);
            _renewed = 0;
            await client.RevokeAsync(new LeaseRevokeRequest { ID = lease });
        }
    }

    private async Task RenewAsync(long lease)
    {
        for (; _renewed == lease; await client.PauseAsync(Step))
        {
            await client.KeepAliveAsync(lease);
        }
    }

    private async Task ContendAsync(long lease)
    {
        long earliest = stage.Target.Truth.Newest;
        Operation call = await (client.Random.Next(2) == 0
            ? client.LockAsync(new LockRequest { Name = Name, Lease = lease })
            : client.CampaignAsync(new CampaignRequest { Name = Name, Lease = lease }));
        if (!call.Succeeded)
        {
            return;
        }

        (ByteString key, long created) = call.Answer.Body is CampaignResponse campaign
            ? (campaign.Leader.Key, campaign.Leader.Rev)
            : (((LockResponse)call.Answer.Body!).Key, 0);

        // The win cannot be later than the revision of a read that follows it.
        Operation read = await client.RangeAsync(new RangeRequest { Key = key });
        if (read.Succeeded)
        {
            var win = new LockWin(client.Name, key.ToStringUtf8(), created, earliest, read.Answer.Revision);
            stage.Wins.Add((call, win));
        }

        await client.PauseAsync(2 * Step);
    }
}
