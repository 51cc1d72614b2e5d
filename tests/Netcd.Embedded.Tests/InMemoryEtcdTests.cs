using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.Server.Hosting;
using Netcd.Testing;

namespace Netcd.Embedded.Tests;

/// <summary>Clusters in memory start, serve, and leave nothing behind.</summary>
public sealed class InMemoryEtcdTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(7)]
    public async Task A_client_uses_a_cluster_of_any_size(int members)
    {
        await using var etcd = await InMemoryEtcd.StartAsync(members);
        await using EtcdClient client = etcd.CreateClient();
        await client.Kv.PutAsync("greeting", "hello");
        Assert.Equal("hello", (await client.Kv.GetAsync("greeting")).Kvs[0].Value.ToStringUtf8());
        Assert.Equal(members, (await client.Cluster.ListAsync()).Members.Count);
        Assert.NotNull(etcd.Leader);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8)]
    public async Task Other_sizes_are_refused(int members) =>
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => InMemoryEtcd.StartAsync(members));

    [Fact]
    public async Task A_hundred_clusters_live_side_by_side()
    {
        await Parallel.ForEachAsync(Enumerable.Range(0, 100), new ParallelOptions { MaxDegreeOfParallelism = 100 }, static async (number, _) =>
        {
            await using var etcd = await InMemoryEtcd.StartAsync(number % 3 == 0 ? 3 : 1);
            await using EtcdClient client = etcd.CreateClient();
            await client.Kv.PutAsync("number", $"{number}");
            Assert.Equal($"{number}", (await client.Kv.GetAsync("number")).Kvs[0].Value.ToStringUtf8());
        });
    }

    [Fact]
    public async Task Root_has_a_password_when_the_options_say_so()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { RootPassword = "secret" });
        await using EtcdClient root = etcd.CreateClient();
        await root.Kv.PutAsync("k", "v");
        await root.Auth.AddUserAsync("bob", "b");
        await using EtcdClient bob = etcd.CreateClient(new EtcdClientOptions { User = "bob", Password = "b" });
        var refused = await Assert.ThrowsAnyAsync<Exception>(() => bob.Kv.GetAsync("k"));
        Assert.Contains("permission denied", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_release_can_be_chosen()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { Release = "3.5" });
        await using EtcdClient client = etcd.CreateClient();
        StatusResponse status = await client.Maintenance.StatusAsync();
        Assert.StartsWith("3.5.", status.Version, StringComparison.Ordinal);

        var refused = await Assert.ThrowsAsync<MemberStartException>(() => InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { Release = "2.3" }));
        Assert.Contains("Use 3.5, 3.6, 3.7 or null", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Writes_are_refused_above_the_quota()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { QuotaBytes = 200_000 });
        await using EtcdClient client = etcd.CreateClient();
        var refused = await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            // The size counts from the next commit on.
            for (int i = 0; ; i++)
            {
                await client.Kv.PutAsync($"k{i}", new string('x', 10_000));
            }
        });
        Assert.Contains("database space exceeded", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Other_programs_use_a_real_port()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(3, options: new InMemoryEtcdOptions { OpenPorts = true });
        await using var outside = new EtcdClient([.. etcd.Members.Select(static member => member.Url!)]);
        await outside.Kv.PutAsync("k", "v");
        await using EtcdClient inside = etcd.CreateClient();
        Assert.Equal("v", (await inside.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());

        // What the members advertise are the ports that they got.
        Assert.Equal(etcd.Members.Select(static member => member.Url), (await inside.Cluster.ListAsync()).Members.OrderBy(static member => member.Name).Select(static member => member.ClientURLs.Single()));
    }

    [Fact]
    public async Task What_members_log_is_heard_on_request()
    {
        var lines = new System.Collections.Concurrent.ConcurrentQueue<string>();
        await using (await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { Log = lines.Enqueue }))
        {
        }

        Assert.Contains(lines, static line => line.Contains("ready to serve client requests", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("3.7", "/v1/keys/a", "etcd --enable-v2 --data-dir v2.etcd")]
    [InlineData("3.5", "/v2/keys", "restart this member with --enable-v2")]
    public async Task The_log_says_once_how_to_enable_the_old_APIs(string version, string path, string advice)
    {
        var log = new System.Collections.Concurrent.ConcurrentQueue<string>();
        await using var etcd = await InMemoryEtcd.StartAsync(
            options: new() { OpenPorts = true, Release = version, Log = log.Enqueue });
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        for (int i = 0; i < 2; i++)
        {
            using HttpResponseMessage response = await http.GetAsync(etcd.Members[0].Url + path);
            Assert.Equal("404 page not found\n", await response.Content.ReadAsStringAsync());
        }

        Assert.Single(log, line => line.Contains(advice, StringComparison.Ordinal));
    }
}
