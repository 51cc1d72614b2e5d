using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Concurrency;
using Netcd.Client.Leases;
using Netcd.Protocol.Election;
using Netcd.Protocol.Lock;
using Netcd.Rpc;
using Netcd.Simulation.Verification;

namespace Netcd.Interop.Tests.Locks;

/// <summary>Contenders of every kind for one name. After the faults, each must win once more.</summary>
internal sealed class LockContest(ProcessCluster cluster, EtcdClient client, CancellationToken deadline)
{
    public const string Name = "contest";

    private volatile bool _isCalm;

    public ConcurrentQueue<LockWin> Wins { get; } = [];

    public ConcurrentQueue<string> Problems { get; } = [];

    /// <summary>The keys that a fault has deleted.</summary>
    public ConcurrentBag<string> Deleted { get; } = [];

    /// <summary>Repeats a call until it succeeds.</summary>
    public static Task<T> PersistAsync<T>(Func<Task<T>> call)
        where T : class => Poll.UntilAsync<T>("a response", ProcessCluster.Patience, async () => await call());

    public void EndFaults() => _isCalm = true;

    public Task RunAsync(Random seeds) => Task.WhenAll(
        ContendAsync(LockServiceAsync, new Random(seeds.Next())),
        ContendAsync(ElectionServiceAsync, new Random(seeds.Next())),
        ContendAsync(LockRecipeAsync, new Random(seeds.Next())),
        ContendAsync(ElectionRecipeAsync, new Random(seeds.Next())),
        GoRecipeAsync());

    /// <summary>Campaigns once with a lease that is never renewed, and does not resign.</summary>
    public async Task ExpireAsync(Random random)
    {
        try
        {
            Wins.Enqueue(await CampaignAsync((await client.Leases.GrantAsync(2)).ID, random));
        }
        catch (RpcException)
        {
            // The lease has expired first, or the cluster was down.
        }
    }

    private async Task ContendAsync(Func<LeaseHandle, Random, Task> takeTurn, Random random)
    {
        while (true)
        {
            await using LeaseHandle lease = await PersistAsync(() => client.Leases.HoldAsync(8, deadline));
            try
            {
                for (bool isLast = false; !isLast;)
                {
                    isLast = _isCalm;
                    await takeTurn(lease, random);
                }

                return;
            }
            catch (Exception e) when (e is RpcException or EtcdException)
            {
                // A fault has ended the lease or deleted the key, so the contender starts over.
            }
        }
    }

    private async Task LockServiceAsync(LeaseHandle lease, Random random)
    {
        var request = new LockRequest { Name = ByteString.CopyFromUtf8(Name), Lease = lease.Id };
        LockResponse won = await CallAsync("/v3lockpb.Lock/Lock", request, LockResponse.Parser, random);
        long revision = won.Header.Revision;
        await HoldAsync(new("Lock", won.Key.ToStringUtf8(), 0, revision, revision), lease, random);
        await client.Raw.CallAsync("/v3lockpb.Lock/Unlock", new UnlockRequest { Key = won.Key }.ToByteArray());
    }

    private async Task ElectionServiceAsync(LeaseHandle lease, Random random)
    {
        LockWin win = await CampaignAsync(lease.Id, random);
        await HoldAsync(win, lease, random);
        await client.DeleteAsync(win.Key);
    }

    private async Task LockRecipeAsync(LeaseHandle lease, Random random)
    {
        await using HeldLock held = await client.Locks.AcquireAsync(Name, lease, deadline);
        long revision = held.HeaderRevision;
        await HoldAsync(new(".NET lock", $"{held.Key}", held.Revision, revision, revision), lease, random);
    }

    private async Task ElectionRecipeAsync(LeaseHandle lease, Random random)
    {
        await using Leadership won = await client.Elections.CampaignAsync(Name, "value", lease, deadline);
        long latest = await RevisionAsync();
        await HoldAsync(new(".NET election", $"{won.Key}", won.Revision, won.Revision, latest), lease, random);
    }

    private async Task GoRecipeAsync()
    {
        string[] arguments =
        [
            $"--endpoints={string.Join(',', client.Options.Endpoints)}", "lock", "--ttl=4", Name, "--", "sh", "-c",
            "echo $ETCD_LOCK_KEY $ETCD_LOCK_REV; sleep 0.1",
        ];
        for (bool isServed = false; !isServed;)
        {
            bool isLast = _isCalm;
            using Process tool = Process.Start(new ProcessStartInfo(RealEtcd.V35.Etcdctl, arguments)
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            using CancellationTokenRegistration kill = deadline.Register(tool.Kill);
            tool.BeginErrorReadLine();
            if ((await tool.StandardOutput.ReadToEndAsync(deadline)).Split(' ') is [var key, var text])
            {
                long revision = long.Parse(text, CultureInfo.InvariantCulture);
                Wins.Enqueue(new("Go", key, 0, revision, revision));
                isServed = isLast;
            }
        }
    }

    private async Task<LockWin> CampaignAsync(long lease, Random random)
    {
        ByteString name = ByteString.CopyFromUtf8(Name);
        var request = new CampaignRequest { Name = name, Lease = lease, Value = name };
        LeaderKey won =
            (await CallAsync("/v3electionpb.Election/Campaign", request, CampaignResponse.Parser, random)).Leader;
        return new("Campaign", won.Key.ToStringUtf8(), won.Rev, won.Rev, await RevisionAsync());
    }

    /// <summary>Calls a service, and retries at any member with the same lease after a timeout.</summary>
    private async Task<TResponse> CallAsync<TRequest, TResponse>(
        string path, TRequest request, MessageParser<TResponse> parser, Random random)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        while (true)
        {
            TimeSpan? timeout = _isCalm || random.Next(3) == 0 ? null : TimeSpan.FromSeconds(0.1 + random.NextDouble());
            try
            {
                return await cluster.Members[random.Next(cluster.Members.Count)].Channel
                    .UnaryAsync(path, request, parser, new() { Timeout = timeout, Cancellation = deadline });
            }
            catch (RpcException e) when (e.Code != RpcStatusCode.Unknown)
            {
                await Task.Delay(random.Next(50), deadline);
            }
        }
    }

    private async Task HoldAsync(LockWin win, LeaseHandle lease, Random random)
    {
        Wins.Enqueue(win);
        await Task.Delay(random.Next(300), deadline);
        if (await client.GetAsync(win.Key) is null && !Deleted.Contains(win.Key))
        {
            // This throws if the lease has ended.
            await client.Kv.PutAsync("alive", "", lease.Id);
            Problems.Enqueue($"{win} lost its key although its lease lives");
        }
    }

    private async Task<long> RevisionAsync() => (await PersistAsync(() => client.Kv.GetAsync(Name))).Header.Revision;
}
