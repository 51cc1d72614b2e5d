"""Checks the Debian package under systemd."""

from pathlib import Path

from control_plane import wait_for

ETCDCTL = "etcdctl --dial-timeout=30s --command-timeout=60s"
INSTALL_ETCD = "dpkg -i /srv/etcd-client_*.deb /srv/etcd-server_*.deb"
INSTALL_NETCD = "apt-get -y install /payload/netcd.deb"
SETTINGS = "/etc/etcd/etcd.conf.yml"


class DebSteps:
    def __init__(self, guest):
        self.guest = guest
        guest.boot()

    def take_over_from_etcd_server(self):
        self.guest.run(f"{INSTALL_ETCD}; {ETCDCTL} put key value; {INSTALL_NETCD}")
        self._check_key()
        assert "netcd_" in self.guest.run("curl -sS 127.0.0.1:2379/metrics")

    def restart_at_an_upgrade(self):
        self._restart_with("dpkg -i /payload/next.deb")

    def go_back_to_etcd_server(self):
        self.guest.run("dpkg -r netcd")
        assert not self.guest.succeeds("pidof etcd"), "the member still runs"
        self.guest.run(f"{INSTALL_ETCD}; systemctl is-enabled etcd")
        self._check_key()

    def purge_etcd_server_and_reboot(self):
        self.guest.run(f"{INSTALL_NETCD}; dpkg -P etcd-server etcd-client")
        self.guest.reboot()
        self._check_key()

    def install_on_a_clean_machine(self):
        self.guest.run("dpkg -P netcd; rm -rf /etc/{etcd,default/etcd,systemd/system/etcd.service.d} /var/lib/etcd")
        self.guest.run(f"dpkg -i /payload/netcd.deb; systemctl enable --now etcd; {ETCDCTL} put key value")
        self.guest.run(f"{ETCDCTL} defrag; {ETCDCTL} snapshot save /tmp/snapshot.db")

    def restart_after_a_crash(self):
        self._restart_with("systemctl kill -s KILL etcd")

    def follow_memory_max(self):
        self._restart_with("systemctl set-property etcd MemoryMax=256M; systemctl restart etcd")
        assert self.guest.heap_limit_mib() == 192
        self._await_log("protection from overload needs 1 GiB")
        self.guest.run("systemctl set-property etcd MemoryMax=1G")
        wait_for("the heap follows the new limit", lambda: self.guest.heap_limit_mib() == 768, 60)

    def write_the_audit_log_to_the_journal(self):
        self._restart_with(f"echo 'audit-log-path: /dev/stdout' >>{SETTINGS}; systemctl restart etcd")
        self.guest.run(f"{ETCDCTL} put audited-key value")
        self._await_log("audited-key")

    def follow_the_advice_about_a_read_only_backup_directory(self):
        self._use_outside_of_the_sandbox("/srv/backup", f"echo 'backup-to: /srv/backup' >>{SETTINGS}")
        self.guest.wait_until("etcdutl backup verify /srv/backup")

    def follow_the_advice_about_a_read_only_data_directory(self):
        move = f"mv /var/lib/etcd/* /srv/data; sed -i s,/var/lib/etcd,/srv/data, {SETTINGS}"
        self._use_outside_of_the_sandbox("/srv/data", move)

    def stop_without_a_failure(self):
        assert self.guest.run("systemctl stop etcd; systemctl show -P Result etcd") == "success"

    def run_the_unit_of_etcd_init(self):
        # The files are made by a program that is not where the package installs it, as on an operator's own machine.
        self.guest.run("""
            /payload/etcd init --dir /srv/cluster guest=192.0.2.2 --config-dir /etc/etcd --data-dir /var/lib/etcd
            cp /srv/cluster/guest/* /etc/etcd; chown -R etcd /etc/etcd
            mv /etc/etcd/etcd.service /etc/systemd/system; systemctl daemon-reload; systemctl start etcd
        """)
        assert self.guest.run("readlink /proc/$(pidof etcd)/exe") == "/usr/bin/etcd"
        self.guest.run(f". $(find /srv/cluster -name etcdctl.env | head -n 1); {ETCDCTL} put key value")

    def _use_outside_of_the_sandbox(self, directory, change):
        self.guest.run(f"systemctl stop etcd; install -d -m 700 -o etcd {directory}; {change}")
        self.guest.run("systemctl start --no-block etcd")
        self._await_log(f"{directory}.*ReadWritePaths=")
        drop_in = f"/etc/systemd/system/etcd.service.d/{Path(directory).name}.conf"
        self.guest.write(drop_in, f"[Service]\nReadWritePaths={directory}\n")
        self.guest.run("systemctl daemon-reload; systemctl restart etcd")
        self._check_key()

    def _restart_with(self, script):
        before = self.guest.run("pidof etcd")
        self.guest.run(script)
        self.guest.wait_until(f"pidof etcd | grep -vx {before}")
        self._check_key()

    def _check_key(self):
        self.guest.wait_until("systemctl is-active etcd")
        assert self.guest.run(f"{ETCDCTL} get key --print-value-only") == "value"

    def _await_log(self, pattern):
        self.guest.wait_until(f"journalctl -b -u etcd -o cat | grep '{pattern}'")
