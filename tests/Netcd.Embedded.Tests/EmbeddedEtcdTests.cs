using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Processes;
using Netcd.Server.Hosting;
using Netcd.TestSupport;

namespace Netcd.Embedded.Tests;

/// <summary>A member on a real disk in the process of an application.</summary>
public sealed class EmbeddedEtcdTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string Data => Path.Join(_folder.Path, "data");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Data_is_there_after_a_restart()
    {
        var options = new EmbeddedEtcdOptions { DataDirectory = Data };
        await using (var etcd = await EmbeddedEtcd.StartAsync(options))
        {
            Assert.Null(etcd.ClientUrl);
            await using EtcdClient client = etcd.CreateClient();
            await client.Kv.PutAsync("k", "v");
        }

        await using var again = await EmbeddedEtcd.StartAsync(options);
        await using EtcdClient reader = again.CreateClient();
        Assert.Equal("v", (await reader.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());
    }

    [Fact]
    public async Task Port_0_advertises_the_real_port()
    {
        await using var etcd = await EmbeddedEtcd.StartAsync(new EmbeddedEtcdOptions { DataDirectory = Data, ClientUrl = "http://127.0.0.1:0" });
        Assert.DoesNotMatch(":0$", etcd.ClientUrl!);
        await using var outside = new EtcdClient(etcd.ClientUrl!);
        await outside.Kv.PutAsync("k", "v");
        Assert.Equal([etcd.ClientUrl], (await outside.Cluster.ListAsync()).Members[0].ClientURLs);
    }

    [Fact]
    public async Task Several_members_form_a_cluster_by_their_peer_urls()
    {
        // Ports have to be known before the start, so they are taken from the system and given back just before.
        string[] urls = FreePorts.Take(3).Select(static port => $"http://127.0.0.1:{port}").ToArray();
        string cluster = string.Join(',', urls.Select(static (url, i) => $"m{i}={url}"));
        EmbeddedEtcd[] members = await Task.WhenAll(urls.Select((url, i) =>
            EmbeddedEtcd.StartAsync(new EmbeddedEtcdOptions { DataDirectory = $"{Data}{i}", Name = $"m{i}", PeerUrl = url, InitialCluster = cluster })));
        await using (EtcdClient first = members[0].CreateClient())
        await using (EtcdClient last = members[2].CreateClient())
        {
            await first.Kv.PutAsync("k", "v");
            Assert.Equal("v", (await last.Kv.GetAsync("k")).Kvs[0].Value.ToStringUtf8());
        }

        await Task.WhenAll(members.Select(static member => member.DisposeAsync().AsTask()));
    }

    [Theory]
    [InlineData("localhost:2379", "EmbeddedEtcdOptions.ClientUrl: ")]
    [InlineData("http://example.com:2379", "expected IP in URL for binding")]
    public async Task A_wrong_url_is_named(string url, string reason)
    {
        var refused = await Assert.ThrowsAsync<MemberStartException>(() => EmbeddedEtcd.StartAsync(new EmbeddedEtcdOptions { DataDirectory = Data, ClientUrl = url }));
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public async Task A_port_that_is_taken_is_named()
    {
        await using var etcd = await EmbeddedEtcd.StartAsync(new EmbeddedEtcdOptions { DataDirectory = Data, ClientUrl = "http://127.0.0.1:0" });
        var refused = await Assert.ThrowsAsync<MemberStartException>(() => EmbeddedEtcd.StartAsync(new EmbeddedEtcdOptions { DataDirectory = Data + "2", ClientUrl = etcd.ClientUrl }));
        Assert.Contains("address already in use", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_directory_in_use_is_refused_after_a_while()
    {
        var options = new EmbeddedEtcdOptions { DataDirectory = Data, Configure = static o => o with { Member = o.Member with { DirectoryPatience = TimeSpan.Zero } } };
        await using var etcd = await EmbeddedEtcd.StartAsync(options);
        var refused = await Assert.ThrowsAsync<MemberStartException>(() => EmbeddedEtcd.StartAsync(options));
        Assert.Contains("is in use by", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_starts_it_and_gives_out_clients()
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddEmbeddedEtcd(new EmbeddedEtcdOptions { DataDirectory = Data });
        using IHost host = builder.Build();
        var client = host.Services.GetRequiredService<EtcdClient>();
        Task early = client.Kv.PutAsync("k", "v");
        await host.StartAsync();
        await early;
        Assert.Single((await client.Kv.GetAsync("k")).Kvs);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_second_member_joins_without_a_request_that_needs_its_own_vote()
    {
        int[] ports = FreePorts.Take(2);
        var log = new System.Collections.Concurrent.ConcurrentQueue<string>();
        await using var first = await EmbeddedEtcd.StartAsync(
            new() { DataDirectory = Data, ClientUrl = "http://127.0.0.1:0", PeerUrl = $"http://127.0.0.1:{ports[0]}" });

        await using var second = await EmbeddedEtcd.StartAsync(new()
        {
            Name = "second",
            DataDirectory = _folder["second"],
            PeerUrl = $"http://127.0.0.1:{ports[1]}",
            Log = log.Enqueue,
            Configure = o => o with { Classic = o.Classic with { Peers = [$"127.0.0.1:{ports[0]}"] } },
        });

        Assert.Contains(log, line => line.Contains("joining a running cluster", StringComparison.Ordinal));
        Assert.DoesNotContain(log, line => line.Contains("failed to get downgrade", StringComparison.Ordinal));
    }
}
