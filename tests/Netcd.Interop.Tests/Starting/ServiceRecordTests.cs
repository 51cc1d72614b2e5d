using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Starting;

/// <summary>Discovery through the system's resolver, in a network namespace with its own name server.</summary>
public sealed class ServiceRecordTests
{
    [ExtendedFact]
    public void Discovery_uses_the_search_list_and_survives_a_stale_record_and_a_refused_name()
    {
        // Without an upstream server, dnsmasq refuses the names that it does not know, such as those with -ssl.
        string output = PrivateMounts.Run("""
            [ -n "${INSIDE:-}" ] || INSIDE=1 exec unshare --net bash script
            ip link set lo up
            printf '%s\n' 'search test' 'options ndots:5' >resolv.conf
            mount --bind resolv.conf /etc/resolv.conf
            touch dns.log
            dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/host.test/ \
              --host-record=a.host.test,127.0.0.1 --srv-host=_etcd-client._tcp.shop.test,a.host.test,2379 \
              --srv-host=_etcd-server._tcp.shop.test,{a,gone}.host.test,2380 --local=/host.test.test/ 2>dns.log &
            until grep -q started dns.log; do kill -0 $!; sleep 0.05; done
            start --discovery-srv=shop --initial-advertise-peer-urls=http://a.host.test:2380
            grep -o 'ignored an SRV record.*' log
            unset ETCDCTL_ENDPOINTS
            ctl --discovery-srv=shop put key value
            : >resolv.conf
            ctl --discovery-srv=shop.test get key --print-value-only
            """, "http://127.0.0.1:2379");

        Assert.Contains("gone.host.test:2380", output);
        Assert.EndsWith("OK\nvalue\n", output);
    }

    [ExtendedFact]
    public void A_name_server_that_stalls_on_TCP_does_not_hang_discovery()
    {
        // The kernel accepts the connections to a listening socket, and the program never reads them.
        string output = PrivateMounts.Run("""
            [ -n "${INSIDE:-}" ] || INSIDE=1 exec unshare --net bash script
            ip link set lo up
            printf '%s\n' 'nameserver 127.0.0.1' 'options use-vc' >resolv.conf
            mount --bind resolv.conf /etc/resolv.conf
            python3 -c 'import socket, signal; s = socket.create_server(("127.0.0.1", 53)); signal.pause()' &
            until [ -n "$(ss -Htl)" ]; do kill -0 $!; sleep 0.05; done
            unset ETCDCTL_ENDPOINTS
            timeout 100 "$CTL" --discovery-srv=shop.test get key || true
            """, "http://127.0.0.1:2379");

        Assert.Contains("the name servers in /etc/resolv.conf", output);
    }
}
