using Netcd.Release.Tests.Machines;

namespace Netcd.Release.Tests;

/// <summary>A package continues the member of a distribution's etcd, or does not start and says why.</summary>
[Collection(nameof(ReleaseFiles))]
public sealed class TakeoverTests(ReleaseFiles release)
{
    /// <summary>Leaves what a former package leaves: a user, a member with one key, and an enabled service.</summary>
    private const string FormerMember = """
        useradd --system --user-group etcd
        install -d -m 700 -o etcd -g etcd /var/lib/etcd $data
        dpkg -x /mnt/netcd_*.deb /tmp/before
        systemd-run --unit=before --uid=etcd --service-type=notify /tmp/before/usr/bin/etcd --name db1 --data-dir $data
        /tmp/before/usr/bin/etcdctl put greeting hello
        systemctl stop before
        mkdir -p /etc/etcd /etc/systemd/system/multi-user.target.wants
        ln -s /usr/lib/systemd/system/etcd.service /etc/systemd/system/multi-user.target.wants
        printf '%s\n' 'ETCD_NAME="db1"' "ETCD_DATA_DIR=\"$data\"" ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:4001 \
          ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:4001 >$settings
        """;

    private const string Read = "systemctl start etcd && etcdctl --endpoints=127.0.0.1:4001 get greeting";

    [ExtendedFact]
    public async Task The_deb_continues_a_member_anywhere_but_not_while_its_data_is_missing()
    {
        await using Machine machine = await Machine.StartAsync(release.Folder);
        machine.Run($"data=/srv/etcd settings=/etc/default/etcd\n{FormerMember}\nmv /srv/etcd /srv/unmounted");
        string said = machine.Run("dpkg -i /mnt/netcd_*.deb 2>&1");
        Assert.Contains("no member was found in /srv/etcd", said, StringComparison.Ordinal);
        machine.Run("! systemctl is-enabled etcd && ! systemctl is-active etcd");

        machine.Run("mv /srv/unmounted /srv/etcd");
        Assert.Equal("greeting\nhello\n", machine.Run(Read));
    }

    [ExtendedFact]
    public async Task The_member_survives_a_purge_of_the_former_package()
    {
        await using Machine machine = await Machine.StartAsync(release.Folder);
        machine.Run("""
            mkdir -p /tmp/former/DEBIAN /tmp/former/etc/default && cd /tmp/former
            printf '%s\n' 'Package: etcd-server' 'Version: 3' 'Architecture: all' >DEBIAN/control
            touch etc/default/etcd && echo /etc/default/etcd >DEBIAN/conffiles
            printf '%s\n' '#!/bin/sh' '[ $1 != purge ] || rm -rf /var/lib/etcd' >DEBIAN/postrm
            chmod 755 DEBIAN DEBIAN/postrm && dpkg-deb -b . ../former.deb && dpkg -i ../former.deb
            """);
        machine.Run($"data=/var/lib/etcd/db1 settings=/etc/default/etcd\n{FormerMember}");

        machine.Run("dpkg -r etcd-server && dpkg -i /mnt/netcd_*.deb && systemctl start etcd");
        machine.Run("dpkg --purge etcd-server && systemctl restart etcd");

        Assert.Equal("greeting\nhello\n", machine.Run(Read));
        machine.Run("dpkg -r netcd && test -L /etc/systemd/system/multi-user.target.wants/etcd.service");

        machine.Run("dpkg --purge netcd && test ! -e /etc/systemd/system/etcd.service.d");
        machine.Run("test -s /var/lib/etcd/db1/member/snap/db");
    }

    [ExtendedFact]
    public async Task The_deb_neither_starts_nor_stops_the_service_if_the_policy_forbids_it()
    {
        await using Machine machine = await Machine.StartAsync(release.Folder);
        machine.Run($"data=/var/lib/etcd/db1 settings=/etc/default/etcd\n{FormerMember}");
        machine.Run("printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d");

        Assert.Contains("does not allow the package to start", machine.Run("dpkg -i /mnt/netcd_*.deb 2>&1"));
        Assert.Equal("inactive\n", machine.Run("systemctl show -P ActiveState etcd"));

        string process = machine.Run("systemctl start etcd && systemctl show -P MainPID etcd");
        machine.Run("dpkg -i /mnt/netcd_*.deb && dpkg -r netcd");
        Assert.Equal(process, machine.Run("systemctl show -P MainPID etcd"));
    }

    [ExtendedFact]
    public async Task The_rpm_continues_a_member_with_the_settings_that_its_package_left()
    {
        await using Machine machine = await Machine.StartAsync(release.Folder);
        machine.Run($"data=/var/lib/etcd/db1.etcd settings=/etc/etcd/etcd.conf.rpmsave\n{FormerMember}");
        machine.Run("rpm -i --nodeps /mnt/netcd-*.rpm && systemctl is-enabled etcd");
        Assert.Equal("greeting\nhello\n", machine.Run(Read));
    }
}
