using Netcd.Release.Tests.Machines;

namespace Netcd.Release.Tests;

/// <summary>The packages of Linux distributions, from installation to removal.</summary>
[Collection(nameof(ReleaseFiles))]
public sealed class PackageTests(ReleaseFiles release)
{
    [ExtendedFact]
    public Task A_deb_is_installed_upgraded_and_removed_and_the_data_stays() =>
        Lives(
            install: "dpkg -i /mnt/netcd_*.deb",
            upgrade: """
                dpkg-deb -R /mnt/netcd_*.deb /tmp/next
                sed -i 's/^Version: .*/Version: 99/' /tmp/next/DEBIAN/control
                dpkg-deb -Znone -b /tmp/next /tmp/next.deb
                dpkg -i /tmp/next.deb
                """,
            remove: "dpkg -r netcd");

    [ExtendedFact]
    public Task An_rpm_is_installed_upgraded_and_removed_and_the_data_stays() =>
        // The machine is a Debian, whose packages rpm does not know.
        Lives(install: "rpm -i --nodeps /mnt/netcd-*.rpm", upgrade: "rpm -U --nodeps --replacepkgs /mnt/netcd-*.rpm", remove: "rpm -e netcd");

    /// <summary>Debian's package cannot be had without a network, so what it leaves is made here.</summary>
    [ExtendedFact]
    public async Task The_member_of_the_package_etcd_server_goes_on()
    {
        await using Machine machine = await Machine.StartAsync(release.Folder);
        machine.Run("""
            useradd --system --user-group etcd
            install -d -m 700 -o etcd -g etcd /var/lib/etcd
            echo 'ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:4001' > /etc/default/etcd
            echo 'ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:4001' >> /etc/default/etcd
            dpkg -x /mnt/netcd_*.deb /tmp/before
            systemd-run --unit=before --uid=etcd --service-type=notify /tmp/before/usr/bin/etcd --name "$(hostname)" --data-dir /var/lib/etcd/default
            /tmp/before/usr/bin/etcdctl put greeting hello
            systemctl stop before
            """);
        machine.Run("dpkg -i /mnt/netcd_*.deb && systemctl enable --now etcd");
        Assert.Equal("greeting\nhello\n", machine.Run("etcdctl --endpoints=127.0.0.1:4001 get greeting"));
    }

    private async Task Lives(string install, string upgrade, string remove)
    {
        await using Machine machine = await Machine.StartAsync(release.Folder);
        machine.Run(install);
        Assert.Equal("etcd etcd 700\n", machine.Run("stat -c '%U %G %a' /var/lib/etcd"));
        machine.Run("systemctl enable --now etcd && etcdctl put greeting hello");
        string before = machine.Run("systemctl show -P MainPID etcd").Trim();
        Assert.Equal("etcd\n", machine.Run($"ps -o user= -p {before}"));
        Assert.Contains($"version=\"{ReleaseFiles.Version}\"}} 1", machine.Run("curl -s localhost:2379/metrics | grep netcd_build_info{"), StringComparison.Ordinal);

        // rpm reports a failed script, but its exit status depends on its version.
        machine.Run("echo 'client-transport-security: {client-cert-auth: true}' >> /etc/etcd/etcd.conf.yml");
        string refusal = machine.Run($"({upgrade}\n) 2>&1 || true");
        Assert.Matches("(?s)client-cert-auth has no effect.*keeps running.*(status 1|code 1)", refusal);
        Assert.Equal(before, machine.Run("etcdctl put still running >/dev/null; systemctl show -P MainPID etcd").Trim());

        machine.Run("sed -i '$d' /etc/etcd/etcd.conf.yml; rm -rf /tmp/next");
        machine.Run("echo 'log-level: warn' >> /etc/etcd/etcd.conf.yml");
        machine.Run(upgrade);
        machine.Run($"until [ $(systemctl show -P MainPID etcd) != {before} ] && etcdctl endpoint health 2>/dev/null; do :; done; grep log-level: /etc/etcd/etcd.conf.yml");
        Assert.Equal("greeting\nhello\n", machine.Run("etcdctl get greeting"));

        machine.Run(remove);
        Assert.Equal("", machine.Run("command -v etcd || true; pgrep -x etcd || true"));
        machine.Run($"{install} && systemctl enable --now etcd");
        Assert.Equal("greeting\nhello\n", machine.Run("etcdctl get greeting"));
    }
}
