using Netcd.Client;
using Netcd.Core.Host.Offline;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Disk.Local;
using Netcd.Stress.Probes;
using Netcd.Stress.Servers;
using Netcd.Telemetry.Logging;
using static Netcd.Stress.Workload.Activity;

namespace Netcd.Stress.Workload;

/// <summary>Stops, adds and removes members, and checks the database after each stop.</summary>
internal sealed class Disruptions(Cluster cluster)
{
    private const int PageBytes = 4096;

    private int _joined;

    public Func<CancellationToken, Task>[] All => cluster.Members.Count == 1
        ? [RestartAsync]
        : [MoveLeaderAsync, ReplaceLeaderAsync, RestartAsync, CrashAndFallBehindAsync, RepairAsync];

    /// <summary>Stops a member while it receives writes. Its database must have all that it has served.</summary>
    private async Task StopAsync(ServerProcess member, EtcdClient client, CancellationToken cancellation)
    {
        // A stop has few syncs, so they can be much slower than usual.
        int usualDelay = Board.SyncDelay;
        Board.SyncDelay = 10 * usualDelay;
        Task[] writes = [.. Enumerable.Range(0, 4).Select(WriteSoonAsync)];
        await writes[1];
        var read = new RangeRequest { Key = (EtcdBytes)"/stopping" };
        long served = (await client.Kv.GetAsync(read, cancellation)).Header.Revision;
        int status = await member.TerminateAsync(cancellation);
        Board.SyncDelay = usualDelay;
        Check(status is 0 or 143, $"{member.Name} exited with status {status} when it was stopped");
        long stored = CheckDatabase(member);
        Check(stored >= served, $"{member.Name} served revision {served}, but its database ends at {stored}");
        await Task.WhenAll(writes);

        async Task WriteSoonAsync(int position)
        {
            await Task.Delay(position * Random.Shared.Next(50), cancellation);
            Task write = cluster.Client.WithTimeout(TimeSpan.FromSeconds(1)).PutAsync("/stopping", "", cancellation);
            await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static string DatabaseOf(ServerProcess member) => Path.Join(member.Home, "data/member/snap/db");

    /// <summary>Returns the last revision in the database of a stopped member.</summary>
    private static long CheckDatabase(ServerProcess member)
    {
        try
        {
            return SnapshotStatus.Read(new LocalDisk(), DatabaseOf(member), NullLog.Instance).Revision;
        }
        catch (OfflineException e)
        {
            throw new WrongResultException($"the database of {member.Name} is damaged: {e.Message}");
        }
    }

    private async Task RestartAsync(CancellationToken cancellation)
    {
        ServerProcess member = cluster.AnyMember;
        await StopAsync(member, cluster.ClientOf(member), cancellation);
        await cluster.StartAsync(cancellation);
    }

    private async Task CrashAndFallBehindAsync(CancellationToken cancellation)
    {
        ServerProcess member = cluster.AnyMember;
        member.Dispose();
        CheckDatabase(member);

        // The others take two snapshots meanwhile, and drop the entries that the member needs.
        for (int batch = 0; batch < 10; batch++)
        {
            await Task.WhenAll(Enumerable.Range(0, 25).Select(i =>
                Cluster.RetryAsync(() => cluster.Client.PutAsync($"/missed/{i}", "", cancellation), cancellation)));
        }

        await cluster.StartAsync(cancellation);
    }

    private async Task RepairAsync(CancellationToken cancellation)
    {
        ServerProcess member = cluster.AnyMember;
        await StopAsync(member, cluster.ClientOf(member), cancellation);

        // The first two pages say where the data is.
        byte[] database = await File.ReadAllBytesAsync(DatabaseOf(member), cancellation);
        for (int page = 2 * PageBytes; page < database.Length; page += PageBytes)
        {
            database[page + 100] ^= 1;
        }

        await File.WriteAllBytesAsync(DatabaseOf(member), database, cancellation);
        await cluster.StartAsync(cancellation);
        Directory.Delete(Path.Join(member.Home, "data/damaged"), recursive: true);
    }

    private async Task MoveLeaderAsync(CancellationToken cancellation)
    {
        ulong target = (await cluster.AnyClient.Maintenance.StatusAsync(cancellation)).Header.MemberId;
        await (await cluster.FindLeaderAsync(cancellation)).Maintenance.MoveLeaderAsync(target, cancellation);
    }

    /// <summary>Adds a member, makes it the leader and removes it, as a rolling replacement does.</summary>
    private async Task ReplaceLeaderAsync(CancellationToken cancellation)
    {
        using ServerProcess joiner = cluster.NewMember($"{cluster.Name}-joiner-{++_joined}");
        EtcdClient leader = await cluster.FindLeaderAsync(cancellation);
        ulong id = (await Cluster.RetryAsync(
            () => leader.Cluster.AddAsync([joiner.PeerUrl], isLearner: true, cancellation), cancellation)).Member.ID;
        cluster.Others.Add(joiner);
        try
        {
            joiner.Start();
            await Cluster.RetryAsync(() => leader.Cluster.PromoteAsync(id, cancellation), cancellation);
            await leader.Maintenance.MoveLeaderAsync(id, cancellation);
            await using EtcdClient client = cluster.NewClient(joiner.ClientUrl);
            await KeyActivities.PutAndReadAsync(client, cluster.AnyClient, cancellation);
            await StopAsync(joiner, client, cancellation);
        }
        finally
        {
            // The cluster must get its old size back even if this activity has run out of time.
            using var cleanup = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            await Cluster.RetryAsync(() => RemoveAsync(id, cleanup.Token), cleanup.Token);
            cluster.Others.Remove(joiner);
        }

        Directory.Delete(Path.Join(joiner.Home, "data"), recursive: true);
    }

    private async Task<bool> RemoveAsync(ulong id, CancellationToken cancellation)
    {
        MemberListResponse list = await cluster.Client.Cluster.ListAsync(cancellation: cancellation);
        return list.Members.Any(member => member.ID == id)
            && await cluster.Client.Cluster.RemoveAsync(id, cancellation) is not null;
    }
}
