using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Workloads;

/// <summary>Takes a lease with one key, keeps it alive for a while, then forgets it (it must expire) or revokes it.</summary>
internal sealed class LeaseWorkload(Stage stage, Client client, double clockError)
{
    private static readonly TimeSpan Think = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan RefusalWait = TimeSpan.FromSeconds(1);

    public async Task RunAsync()
    {
        while (!stage.IsOver)
        {
            await client.PauseAsync(Think / stage.Pace);
            await LiveOnceAsync();
        }
    }

    private async Task LiveOnceAsync()
    {
        long id = stage.NewLease();
        Operation grant = await client.GrantAsync(new LeaseGrantRequest { ID = id, TTL = client.Random.Next(1, 4) });
        if (!grant.Succeeded)
        {
            return;
        }

        var ttl = TimeSpan.FromSeconds(((LeaseGrantResponse)grant.Answer.Body!).TTL);
        var record = new LeaseRecord { Id = id, Key = $"lease/{id}", Ttl = ttl };
        Extend(record, grant.Invoked, ttl);
        if (client.Random.Next(2) == 0)
        {
            // Another member may not have heard of the grant yet.
            (_, Answer answer) = await (client.Random.Next(2) == 0
                ? client.TimeToLiveAsync(id)
                : client.KeepAliveAsync(id));
            CheckDenial(record, answer);
        }

        Operation put = await client.PutAsync(new PutRequest { Key = Client.Bytes(record.Key), Value = Client.Bytes(stage.NewValue()), Lease = id });
        CheckDenial(record, put.Answer);
        if (put.Status == CallStatus.Answered && !put.Succeeded)
        {
            return;
        }

        stage.Leases.Add(record);
        for (int renewals = client.Random.Next(6); renewals > 0 && !stage.IsOver; renewals--)
        {
            await client.PauseAsync(ttl / 3);
            if (!await RenewAsync(record))
            {
                return;
            }
        }

        if (client.Random.Next(3) == 0)
        {
            record.IsRevoked = true;
            CheckDenial(record, (await client.RevokeAsync(new LeaseRevokeRequest { ID = id })).Answer);
        }
    }

    /// <summary>Reports a response which says that a lease is gone while it must still live.</summary>
    private void CheckDenial(LeaseRecord record, Answer answer)
    {
        bool isDenied = answer is { Error: Protocol.Errors.EtcdError.LeaseNotFound }
            or { Error: Protocol.Errors.EtcdError.None, Body: LeaseKeepAliveResponse { TTL: 0 } }
            or { Body: LeaseTimeToLiveResponse { TTL: -1 } };
        if (isDenied && stage.Target.Time.Now < record.LivesUntil)
        {
            stage.Target.Violations.Add(
                "lease denied",
                $"{client.Name} got {answer} for lease {record.Id}, but {record.Promise}");
        }
    }

    /// <returns>False when the lease is gone.</returns>
    private async Task<bool> RenewAsync(LeaseRecord record)
    {
        long asked = stage.Target.Time.Now;
        ulong? term = UndisputedTerm();
        (CallStatus status, Answer answer) = await client.KeepAliveAsync(record.Id);
        if (status == CallStatus.Lost)
        {
            return true;
        }

        CheckDenial(record, answer);

        // Only a leader refuses with this error, and it waits first. So the attempt reached it while the lease lived.
        long arrivedBy = stage.Target.Time.Now - (long)(RefusalWait.Ticks * (1 - clockError));
        if (answer.Error == Protocol.Errors.EtcdError.TimeoutWaitAppliedIndex)
        {
            if (term is not null && term == UndisputedTerm() && arrivedBy < record.LivesUntil)
            {
                Extend(record, asked, record.Ttl);
            }

            return true;
        }

        if (answer.Body is LeaseKeepAliveResponse { TTL: var ttl })
        {
            if (ttl == 0)
            {
                return false;
            }

            if (answer.Error == Protocol.Errors.EtcdError.None)
            {
                Extend(record, asked, TimeSpan.FromSeconds(ttl));
            }
        }

        return true;
    }

    /// <summary>
    /// Returns the term of the only member that considers itself leader. Returns null with checkpoints, because the
    /// next leader then continues from the last checkpoint, which an unconfirmed renewal does not clear.
    /// </summary>
    private ulong? UndisputedTerm() =>
        stage.Target is SimCluster cluster
        && !cluster.Machines.Any(static machine => machine.Options.LeaseCheckpoint)
        && cluster.Machines.Select(static m => m.Member?.Raft.View).Where(static v => v is { IsLeader: true }).ToArray()
            is [{ } leader]
            ? leader.Term
            : null;

    private void Extend(LeaseRecord record, long from, TimeSpan ttl) =>
        record.LivesUntil = Math.Max(record.LivesUntil, from + (long)(ttl.Ticks * (1 - clockError)));
}
