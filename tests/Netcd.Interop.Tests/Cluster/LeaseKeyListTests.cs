using System.Text.Json;
using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Cluster;

/// <summary>A follower gets a lease's keys from its leader, and either of them may be etcd.</summary>
public sealed class LeaseKeyListTests
{
    [ExtendedFact]
    public async Task Every_member_of_a_mixed_cluster_sends_a_long_list_with_its_own_header()
    {
        string[] keys = [.. Enumerable.Range(0, 200).Select(i => $"{i:d3}".PadRight(1000, 'k'))];
        await using ProcessCluster cluster =
            await ProcessCluster.StartAsync(new ClusterOptions { Kinds = Subject.Kinds("3.5 subject subject") });
        await using EtcdClient writer = Connect(cluster.Members[0]);
        long lease = (await writer.Leases.GrantAsync(3600)).ID;
        await Task.WhenAll(keys.Select(key => writer.Kv.PutAsync(key, "v", lease: lease)));

        foreach (ClusterMember leader in cluster.Members.Take(2))
        {
            await cluster.MoveLeaderAsync(leader);
            foreach (ClusterMember member in cluster.Members)
            {
                await using EtcdClient client = Connect(member);
                LeaseTimeToLiveResponse list = await client.Leases.TimeToLiveAsync(lease, keys: true);

                Assert.Equal((member.Id, lease, 3600), (list.Header.MemberId, list.ID, list.GrantedTTL));
                Assert.Equal(keys, list.Keys.Select(key => key.ToStringUtf8()).Order(StringComparer.Ordinal));
                Assert.Equal(-1, (await client.Leases.TimeToLiveAsync(1, keys: true)).TTL);
            }

            JsonElement json = await ListOverJsonAsync(cluster.Members[2], lease);
            Assert.Equal(["header", "ID", "TTL", "grantedTTL", "keys"], json.EnumerateObject().Select(p => p.Name));
            Assert.Equal(keys.Length, json.GetProperty("keys").GetArrayLength());
        }
    }

    private static EtcdClient Connect(ClusterMember member) =>
        new(new EtcdClientOptions { Endpoints = [member.Process.Endpoint], RequestTimeout = ProcessCluster.Patience });

    private static async Task<JsonElement> ListOverJsonAsync(ClusterMember member, long lease)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new StringContent($$"""{"ID":"{{lease}}","keys":true}""");
        using HttpResponseMessage response =
            await http.PostAsync($"http://{member.Process.Endpoint}/v3/lease/timetolive", request);
        return JsonElement.Parse(await response.Content.ReadAsStringAsync());
    }
}
