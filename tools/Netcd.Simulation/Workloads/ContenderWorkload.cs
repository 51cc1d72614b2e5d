using Google.Protobuf;
using Netcd.Core.Api.Coordination;
using Netcd.Core.Host;
using Netcd.Core.State.Auth;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Verification;

namespace Netcd.Simulation.Workloads;

/// <summary>
/// Lets clients contend for one name through the code of the Lock and Election services. They abandon calls, retry at
/// other members and let leases expire, while an operator revokes their leases and deletes and rewrites their keys.
/// Some calls have no deadline, so a run ends only if every such waiter is served or told that its key is gone.
/// </summary>
internal sealed class ContenderWorkload(SimStage stage)
{
    private static readonly ContenderQueue Queue = new(Client.Bytes(OriginCheck.QueuePrefix.TrimEnd('/')));
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(150);

    private readonly Dictionary<EtcdMember, RecentWinners> _winners = [];
    private readonly List<long> _leases = [];
    private readonly HashSet<long> _deleted = [];

    /// <summary>Runs one client, which uses a new lease for each turn.</summary>
    public async Task ContendAsync(SimClient client)
    {
        while (!stage.IsOver)
        {
            await client.PauseAsync(Step);
            long lease = stage.NewLease();
            if (!(await client.GrantAsync(new LeaseGrantRequest { ID = lease, TTL = 2 })).Succeeded)
            {
                continue;
            }

            _leases.Add(lease);
            bool renews = client.Random.Next(5) > 0;
            if (renews)
            {
                stage.Begin(() => RenewAsync(client, lease));
            }

            if (await WinAsync(client, lease) is { } win)
            {
                await client.PauseAsync(renews ? Step : 10 * Step);
                await CheckAsync(client, lease, win);
            }

            // Without the lease no key can be created, so the deletion also removes a detached key for good.
            _leases.Remove(lease);
            while (await client.RevokeAsync(new LeaseRevokeRequest { ID = lease })
                    is { Succeeded: false, Answer.Error: not EtcdError.LeaseNotFound }
                || !(await client.DeleteAsync(new DeleteRangeRequest { Key = Queue.KeyOf(lease) })).Succeeded)
            {
                await client.PauseAsync(Step);
            }
        }
    }

    /// <summary>Runs the operator.</summary>
    public async Task InterfereAsync(SimClient client)
    {
        for (; !stage.IsOver; await client.PauseAsync(3 * Step))
        {
            if (_leases.Count == 0)
            {
                continue;
            }

            long lease = _leases[client.Random.Next(_leases.Count)];
            ByteString key = Queue.KeyOf(lease);
            var put = new PutRequest { Key = key, Value = Client.Bytes(stage.NewValue()) };
            switch (client.Random.Next(4))
            {
                case 0:
                    await client.RevokeAsync(new LeaseRevokeRequest { ID = lease });
                    break;
                case 1:
                    var detach = new RequestOp { RequestPut = put };
                    await client.TxnAsync(new() { Compare = { KeyCompare.IsAbsent(key) }, Failure = { detach } });
                    break;
                case int kind:
                    _deleted.Add(lease);
                    put.Lease = lease;
                    Task deletion = client.DeleteAsync(new DeleteRangeRequest { Key = key });
                    await (kind == 2 ? client.PutAsync(put) : deletion);
                    await deletion;
                    break;
            }
        }
    }

    private async Task RenewAsync(SimClient client, long lease)
    {
        for (; _leases.Contains(lease); await client.PauseAsync(3 * Step))
        {
            stage.Begin(() => client.KeepAliveAsync(lease));
        }
    }

    private async Task<LockWin?> WinAsync(SimClient client, long lease)
    {
        ByteString? value = client.Random.Next(2) == 0 ? null : Client.Bytes(client.Name);
        var connection = (Connection)client.Connection;
        for (int attempts = 0; attempts < 5; attempts++)
        {
            SimMachine machine = client.PickMachine();
            TimeSpan timeout = client.Random.Next(3) == 0 ? TimeSpan.FromHours(1) : Step * client.Random.Next(1, 5);
            LockWin? win = null;
            (CallStatus status, Answer answer) = await connection.CallAsync(machine, ServeAsync, timeout);
            if (status == CallStatus.Answered && answer.Error is EtcdError.None or EtcdError.LeaseNotFound)
            {
                return win;
            }

            async ValueTask<Answer> ServeAsync(EtcdMember member)
            {
                // The member learns late that its caller has left, and later still if it is frozen.
                TimeProvider clock = machine.Process!.Clock;
                using var abandoned = new CancellationTokenSource(timeout + (Step * client.Random.Next(4)), clock);
                var kv = new CoordinationClient(
                    member.Kv, member.Leases, member.Watches, new Credentials(null, client.User), default);
                _winners.TryAdd(member, new RecentWinners());
                var own = new Contender(kv, _winners[member], clock, Queue, lease, value);
                try
                {
                    win = await own.WinAsync(abandoned.Token)
                        ? new(client.Name, own.Key.ToStringUtf8(), own.CreateRevision, own.WonAt, own.WonAt)
                        : null;
                    return default;
                }
                catch (Exception e) when (e is CoordinationException or OperationCanceledException)
                {
                    return new Answer((e as CoordinationException)?.Error ?? EtcdError.RequestCanceled);
                }
            }
        }

        return null;
    }

    private async Task CheckAsync(SimClient client, long lease, LockWin win)
    {
        stage.Cluster.Trace.Line(client.Name, $"has held {win}");
        KeyValue[] changes =
        [
            .. stage.Cluster.Truth.Revisions.SelectMany(static revision => revision.Changes)
                .Where(static change => change.Key.StartsWith(OriginCheck.QueuePrefix, StringComparison.Ordinal))
                .Select(static change => change.Pair),
        ];
        foreach (string problem in LockCheck.Run(changes, [win], []))
        {
            stage.Cluster.Violations.Add("one holder", problem);
        }

        bool isKept = changes.Last(change => change.Key == Queue.KeyOf(lease)).CreateRevision == win.CreateRevision;
        var use = new PutRequest { Key = Client.Bytes("alive"), Value = Client.Bytes(stage.NewValue()), Lease = lease };
        if (!isKept && !_deleted.Contains(lease) && (await client.PutAsync(use)).Succeeded)
        {
            stage.Cluster.Violations.Add("lock kept", $"{win} lost its key although its lease lives");
        }
    }
}
