using System.Net;
using System.Net.Sockets;
using Netcd.Server.Discovery;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Tests.Discovery;

public sealed class ServiceRecordSourceTests
{
    [Fact]
    public void The_record_of_the_own_address_gets_the_own_name_and_the_others_are_numbered()
    {
        var asked = new List<string>();
        var source = new ServiceRecordSource(
            (service, domain) =>
            {
                asked.Add($"{service} {domain}");
                return service == "etcd-server" ? ["127.0.0.1:2381", "127.0.0.1:2380", "127.0.0.3:2380"] : [];
            },
            Resolve,
            NullLog.Instance);
        Assert.True(source.TryFind(Options("127.0.0.1:2380"), out string cluster, out _));
        Assert.Equal("0=http://127.0.0.1:2381,me=http://127.0.0.1:2380,1=http://127.0.0.3:2380", cluster);
        Assert.Equal(["etcd-server-ssl example.com", "etcd-server example.com"], asked);
    }

    [Fact]
    public void Records_that_do_not_name_this_member_are_no_cluster_of_it()
    {
        var source = new ServiceRecordSource((_, _) => ["127.0.0.9:2380"], Resolve, NullLog.Instance);
        Assert.False(source.TryFind(Options("127.0.0.1:2380"), out _, out string error));
        Assert.Equal("error setting up initial cluster: cannot find local etcd member \"me\" in SRV records", error);
    }

    [Fact]
    public void A_suffix_becomes_part_of_the_service_and_a_silent_resolver_is_told()
    {
        var source = new ServiceRecordSource((service, _) => throw new IOException(service), Resolve, NullLog.Instance);
        EtcdOptions options = Options("127.0.0.1:2380");
        Assert.False(source.TryFind(options with { Cluster = options.Cluster with { DiscoverySrvName = "x" } }, out _, out string error));
        Assert.Contains("error querying DNS SRV records for _etcd-server-ssl-x etcd-server-ssl-x", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.1:1 gone:1 127.0.0.2:1", "me=http://127.0.0.1:1,0=http://127.0.0.2:1", "")]
    [InlineData("gone:1 127.0.0.1:1", "me=http://127.0.0.1:1", "")]
    [InlineData("127.0.0.1:1 gone:1 gone:2", "", "most SRV targets have no address (gone:1, gone:2)")]
    [InlineData("127.0.0.1:1 127.0.0.2:1 silent:1", "", "cannot resolve the SRV target silent:1")]
    public void Only_a_few_targets_that_are_known_to_be_gone_are_skipped(string targets, string members, string cause)
    {
        var source = new ServiceRecordSource(
            (service, _) => service == "etcd-server" ? targets.Split(' ') : [], Resolve, NullLog.Instance);

        Assert.Equal(cause == "", source.TryFind(Options("127.0.0.1:1"), out string cluster, out string error));

        Assert.Equal(members, cluster);
        Assert.Contains(cause, error);
    }

    private static IPAddress[] Resolve(string host) =>
        throw new SocketException((int)(host == "gone" ? SocketError.HostNotFound : SocketError.TryAgain));

    private static EtcdOptions Options(string peer) => new()
    {
        Name = "me",
        Urls = new UrlOptions { AdvertisePeer = [new EtcdUrl("http", peer, "", "http://" + peer)] },
        Cluster = new ClusterOptions { DiscoverySrv = "example.com" },
    };
}
