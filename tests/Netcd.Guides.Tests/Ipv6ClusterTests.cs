using Netcd.Guides.Tests.Shell;

namespace Netcd.Guides.Tests;

/// <summary>Runs members in a network namespace that has no IPv4 address.</summary>
public sealed class Ipv6ClusterTests
{
    // As in the Helm chart, the members listen on 0.0.0.0. They share one network, so each has its own ports.
    private const string Setup = """
        sysctl -qw net.ipv6.conf.all.disable_ipv6=0 net.ipv6.conf.lo.disable_ipv6=0 &&
          ip -4 address flush dev lo &&
          for n in 1 2 3; do ip -6 address add fd00::$n/128 dev lo nodad; done &&
          openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=member -keyout key -out crt \
            -addext subjectAltName=IP:fd00::1,IP:fd00::2,IP:fd00::3
        """;

    private const string Functions = """
        export ETCDCTL_CACERT=crt ETCDCTL_CERT=crt ETCDCTL_KEY=key
        cluster='m1=https://[fd00::1]:2381,m2=https://[fd00::2]:2382,m3=https://[fd00::3]:2383'
        ctl() { etcdctl --endpoints "https://[fd00::$1]:237$1" "${@:2}"; }
        soon() { for _ in {1..200}; do "$@" && return; sleep 0.2; done; false; }
        start() {
          for n in 1 2 3; do
            etcd --name m$n --data-dir "$1$n" --initial-cluster "$cluster" --log-level warn \
              --listen-client-urls https://0.0.0.0:237$n --advertise-client-urls "https://[fd00::$n]:237$n" \
              --listen-peer-urls https://0.0.0.0:238$n --initial-advertise-peer-urls "https://[fd00::$n]:238$n" \
              --cert-file crt --key-file key --trusted-ca-file crt --client-cert-auth \
              --peer-cert-file crt --peer-key-file key --peer-trusted-ca-file crt --peer-client-cert-auth &
            pid[n]=$!
          done
        }
        """;

    [ExtendedFact]
    public void Cluster_with_TLS_forms_fails_over_and_is_restored()
    {
        using var shell = new GuideShell();
        void Run(string script) => Assert.True(shell.Run(script, TimeSpan.FromMinutes(3)) == 0, script + shell.Output);

        Run(Setup);
        Run(Functions);
        Run("start data && soon ctl 1 put before 1 && soon ctl 2 endpoint health --cluster");
        Run("""
            leader=$(for n in 1 2 3; do ctl $n endpoint status -w json |
              grep -qP '"member_id":(\d+),.*"leader":\1,' && echo $n; done)
            other=$((leader % 3 + 1))
            kill -9 ${pid[leader]} && soon ctl $other put after 2 && ctl $other snapshot save backup.db
            """);
        Run("""
            kill -9 ${pid[@]}; wait
            for n in 1 2 3; do
              etcdutl snapshot restore backup.db --name m$n --data-dir restored$n --initial-cluster "$cluster" \
                --initial-advertise-peer-urls "https://[fd00::$n]:238$n"
            done
            start restored && soon ctl $leader endpoint health --cluster
            """);
        Run("ctl $leader get '' --prefix --print-value-only | xargs | grep -x '2 1'");
    }
}
