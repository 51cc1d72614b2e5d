using System.Collections.Concurrent;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Storage.Disk.Memory;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Embedded.Tests;

/// <summary>Members in memory are killed, cut off and lose their disks, and the cluster does what a cluster does.</summary>
public sealed class FaultTests
{
    [Fact]
    public async Task Nothing_that_was_acknowledged_is_lost_when_all_members_are_killed_under_writes()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(3);
        await using EtcdClient client = etcd.CreateClient();
        var acknowledged = new ConcurrentDictionary<string, bool>();
        for (int round = 0; round < 3; round++)
        {
            using var stop = new CancellationTokenSource();
            string prefix = $"{round}/";
            Task[] writers = [.. Enumerable.Range(0, 8).Select(writer => Task.Run(() => WriteAsync(client, $"{prefix}{writer}/", acknowledged, stop.Token)))];
            while (!acknowledged.Keys.Any(key => key.StartsWith(prefix, StringComparison.Ordinal) && key.EndsWith("/50", StringComparison.Ordinal)))
            {
                await Task.Yield();
            }

            await Task.WhenAll(etcd.Members.Select(static member => member.KillAsync()));
            await stop.CancelAsync();
            await Task.WhenAll(writers);
            await Task.WhenAll(etcd.Members.Select(static member => member.RestartAsync()));
            RangeResponse found = await client.Kv.GetAsync(KeyRange.All);
            Assert.Empty(acknowledged.Keys.Except(found.Kvs.Select(static pair => pair.Key.ToStringUtf8())));
        }
    }

    [Fact]
    public async Task An_only_member_comes_back_with_its_data()
    {
        await using var etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient client = etcd.CreateClient();
        await client.Kv.PutAsync("k", "v");
        await etcd.Members[0].KillAsync();
        Assert.False(etcd.Members[0].IsRunning);
        await etcd.Members[0].RestartAsync();
        Assert.Equal("v", (await client.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());
        await etcd.Members[0].RestartAsync();
        Assert.Equal("v", (await client.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());
    }

    [Fact]
    public async Task The_others_go_on_without_the_leader()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(3);
        await using EtcdClient client = etcd.CreateClient();
        for (int round = 0; round < 20; round++)
        {
            InMemoryMember old = etcd.Leader!;
            await old.KillAsync();
            Assert.NotNull(etcd.Leader);
            Assert.NotSame(old, etcd.Leader);
            try
            {
                await client.Kv.PutAsync("k", $"{round}");
            }
            catch (RpcException e) when (e.InnerException is HttpRequestException)
            {
                // The client had not yet seen its connection end, and never repeats a put that may have been applied.
                await client.Kv.PutAsync("k", $"{round}");
            }

            await old.RestartAsync();
            await using EtcdClient alone = old.CreateClient();
            Assert.Equal($"{round}", (await alone.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());
        }
    }

    [Fact]
    public async Task A_member_starts_while_it_is_cut_off()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(3);
        InMemoryMember member = etcd.Members[0];
        member.Isolate();
        await member.KillAsync();
        await member.RestartAsync();
        member.Rejoin();
        await using EtcdClient alone = member.CreateClient();
        await alone.Kv.PutAsync("k", "v");
    }

    [Fact]
    public async Task A_member_that_is_cut_off_serves_no_fresh_reads_until_it_is_back()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(3);
        await using EtcdClient client = etcd.CreateClient();
        await client.Kv.PutAsync("k", "old");
        InMemoryMember cutOff = etcd.Leader!;
        cutOff.Isolate();
        await using EtcdClient others = etcd.Members.First(member => member != cutOff).CreateClient();
        await others.Kv.PutAsync("k", "new");
        await using EtcdClient alone = cutOff.CreateClient(new EtcdClientOptions { RequestTimeout = TimeSpan.FromMilliseconds(200) });
        await Assert.ThrowsAnyAsync<Exception>(() => alone.Kv.GetAsync("k"));
        cutOff.Rejoin();
        await using EtcdClient again = cutOff.CreateClient();
        Assert.Equal("new", (await again.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_that_lost_its_disk_is_replaced(bool wasDown)
    {
        await using var etcd = await InMemoryEtcd.StartAsync(3);
        await using EtcdClient client = etcd.CreateClient();
        await client.Kv.PutAsync("k", "v");
        InMemoryMember member = etcd.Members[0];
        await (wasDown ? member.KillAsync() : Task.CompletedTask);
        member.LoseDisk();
        Assert.False(member.IsRunning);
        await member.RestartAsync();
        await using EtcdClient alone = member.CreateClient();
        Assert.Equal("v", (await alone.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());
        Assert.Equal(3, (await client.Cluster.ListAsync()).Members.Count);
    }

    [Fact]
    public async Task An_only_member_without_its_disk_begins_again()
    {
        await using var etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient client = etcd.CreateClient();
        await client.Kv.PutAsync("k", "v");
        etcd.Members[0].LoseDisk();
        await etcd.Members[0].RestartAsync();
        Assert.Empty((await client.Kv.GetAsync("k")).Kvs);
    }

    [Fact]
    public async Task Members_that_were_all_stopped_come_back_one_by_one()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(3);
        await using EtcdClient client = etcd.CreateClient();
        await client.Kv.PutAsync("k", "v");
        foreach (InMemoryMember member in etcd.Members)
        {
            await member.StopAsync();
        }

        foreach (InMemoryMember member in etcd.Members)
        {
            await member.RestartAsync();
        }

        Assert.Equal("v", (await client.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());
    }

    [Fact]
    public async Task Why_a_member_stopped_by_itself_is_told_to_clients()
    {
        await using var etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient first = etcd.CreateClient();
        InMemoryMember member = etcd.Members[0];
        member.Disk.Faults = static operation => operation.IsSync ? DiskFault.InputOutput : DiskFault.None;
        await Assert.ThrowsAnyAsync<Exception>(() => first.Kv.PutAsync("k", "v"));
        await Soon.TrueAsync(() => !member.IsRunning);

        // The first client may still hold the connection that is being closed.
        await using EtcdClient client = etcd.CreateClient();
        var refused = await Assert.ThrowsAnyAsync<Exception>(() => client.Kv.PutAsync("k", "v"));
        Assert.Contains("member m1 has stopped: ", refused.Message, StringComparison.Ordinal);
        Assert.Contains("input/output error", member.Failure!.Message, StringComparison.Ordinal);

        member.Disk.Faults = null;
        await member.RestartAsync();
        await client.Kv.PutAsync("k", "v");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_restarts_after_its_disk_failed_while_it_was_stopping(bool hasDatabaseFailed)
    {
        await using var etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient client = etcd.CreateClient();
        InMemoryMember member = etcd.Members[0];
        await client.Kv.PutAsync("k", "v");
        bool hasFailed = false;
        member.Disk.Faults = operation =>
        {
            bool isDatabase = operation.Path.EndsWith("/db", StringComparison.Ordinal);
            bool fails = operation.IsSync && (hasDatabaseFailed ? hasFailed |= isDatabase : !isDatabase);
            return fails ? DiskFault.InputOutput : DiskFault.None;
        };
        if (hasDatabaseFailed)
        {
            // This gives the database something to commit, unless an earlier commit has already stopped the member.
            await Record.ExceptionAsync(() => client.Kv.PutAsync("other", "v"));
            await Soon.TrueAsync(() => !member.IsRunning);
            await member.StopAsync();
        }
        else
        {
            await Assert.ThrowsAnyAsync<IOException>(member.StopAsync);
        }

        member.Disk.Faults = null;
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        await member.RestartAsync(patience.Token);
        await using EtcdClient later = etcd.CreateClient();
        Assert.Equal("v", (await later.GetAsync("k"))?.Value.ToString());
    }

    private static async Task WriteAsync(EtcdClient client, string prefix, ConcurrentDictionary<string, bool> acknowledged, CancellationToken stop)
    {
        for (int number = 0; !stop.IsCancellationRequested; number++)
        {
            try
            {
                await client.Kv.PutAsync($"{prefix}{number}", "x", cancellation: stop);
                acknowledged[$"{prefix}{number}"] = true;
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException)
            {
                // It may have happened or not.
            }
        }
    }
}
