using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Netcd.Client;
using Netcd.Interop.Tests.Cluster;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

/// <summary>Many connections at once, from clients and between members.</summary>
public sealed class ConnectionBurstTests
{
    [ExtendedFact]
    public async Task Busy_member_keeps_as_many_new_connections_waiting_as_the_system_allows()
    {
        int allowed = int.Parse(File.ReadAllText("/proc/sys/net/core/somaxconn"), CultureInfo.InvariantCulture);
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path);
        List<TcpClient> clients = [.. Enumerable.Range(0, Math.Min(allowed, 1000)).Select(_ => new TcpClient())];
        server.Pause();
        try
        {
            await Task.WhenAll(clients.Select(client => client.ConnectAsync(IPEndPoint.Parse(server.Endpoint))))
                .WaitAsync(ProcessCluster.Patience);

            Assert.All(clients, client => Assert.True(client.Connected));
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
            server.Resume();
        }
    }

    [ExtendedFact]
    public async Task Follower_does_not_open_a_connection_for_each_list_of_a_leases_keys()
    {
        const int Keys = 600;
        const int Calls = 1000;
        var options = new ClusterOptions { Kinds = [.. Enumerable.Repeat(Subject.Named("subject"), 3)] };
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(options);
        ClusterMember leader = await cluster.LeaderAsync();
        EtcdProcess follower = cluster.Members.First(member => member != leader).Process;
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [follower.Endpoint], RequestTimeout = ProcessCluster.Patience });
        long lease = (await client.Leases.GrantAsync(3600)).ID;
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(i => client.Kv.PutAsync($"k{i}", "v", lease: lease)));

        var lists = await Task.WhenAll(
            Enumerable.Range(0, Calls).Select(_ => client.Leases.TimeToLiveAsync(lease, keys: true)));

        // Idle connections to the leader stay open for some seconds.
        Assert.InRange(Directory.GetFileSystemEntries($"/proc/{follower.ProcessId}/fd").Length, 1, Calls / 2);
        Assert.All(lists, list => Assert.Equal(Keys, list.Keys.Count));
    }
}
