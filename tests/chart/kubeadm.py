"""Runs members with kubeadm's flags, for tests that put a real API server on top of them.

with sandbox("example"):
    members = Members("db", 3)
    api = ApiServer(*members.api_flags)
"""

import contextlib
import shutil
import urllib.request

from control_plane import ADDRESS, BIN, isolate, run, spawn, wait_for
from workload import issue

# Member N runs in the group FIRST_GROUP + N, by which a firewall recognizes its packets.
FIRST_GROUP = 5000


@contextlib.contextmanager
def sandbox(name):
    """Provides a private network, and a working directory with the members' certificate."""
    work = isolate(name)
    run("ip", "link", "set", "lo", "up")
    run("ip", "address", "add", ADDRESS, "dev", "lo")
    issue("etcd", "etcd-ca", ["localhost"])
    yield
    shutil.rmtree(work, ignore_errors=True)


class Members:
    """A running cluster. Member N has the data directory NAME-N and the log NAME-N.log, and takes three ports."""

    def __init__(self, name, count, *flags, first_port=2379):
        self._name, self._count, self._flags, self._first_port = name, count, flags, first_port
        self._processes = {}
        self.api_flags = [
            "--etcd-servers=" + ",".join(self.client_url(n) for n in range(count)),
            "--etcd-cafile=etcd-ca.crt",
            "--etcd-certfile=etcd.crt",
            "--etcd-keyfile=etcd.key",
        ]
        for number in range(count):
            self.start(number)
        wait_for("the members are ready", lambda: all(self.page(n, "readyz") for n in range(count)))

    def client_url(self, number):
        return f"https://localhost:{self._first_port + 3 * number}"

    def start(self, number):
        name, port = f"{self._name}-{number}", self._first_port + 3 * number
        peers = (f"{self._name}-{n}=https://localhost:{self._first_port + 3 * n + 1}" for n in range(self._count))
        tls = ("cert-file=etcd.crt", "key-file=etcd.key", "trusted-ca-file=etcd-ca.crt", "client-cert-auth=true")
        self._processes[number] = spawn(
            name,
            BIN / "etcd",
            f"--name={name}",
            f"--data-dir={name}",
            f"--initial-cluster={','.join(peers)}",
            f"--listen-client-urls=https://127.0.0.1:{port}",
            f"--advertise-client-urls={self.client_url(number)}",
            f"--listen-peer-urls=https://127.0.0.1:{port + 1}",
            f"--initial-advertise-peer-urls=https://localhost:{port + 1}",
            f"--listen-metrics-urls=http://127.0.0.1:{port + 2}",
            "--feature-gates=InitialCorruptCheck=true",
            "--snapshot-count=10000",
            "--watch-progress-notify-interval=5s",
            *(f"--{side}{flag}" for side in ("", "peer-") for flag in tls),
            *self._flags,
            group=FIRST_GROUP + number,
        )

    def kill(self, number):
        process = self._processes.pop(number)
        process.kill()
        process.wait()

    def page(self, number, path):
        """Returns a page of a member's metrics port."""
        with urllib.request.urlopen(f"http://127.0.0.1:{self._first_port + 3 * number + 2}/{path}", timeout=30) as page:
            return page.read().decode()

    def etcdctl_command(self, *arguments):
        """Returns the command line that runs etcdctl against the running members."""
        endpoints = ",".join(map(self.client_url, self._processes))
        tls = ("--cacert=etcd-ca.crt", "--cert=etcd.crt", "--key=etcd.key")
        return [BIN / "etcdctl", f"--endpoints={endpoints}", *tls, "--command-timeout=1m", *arguments]

    def etcdctl(self, *arguments, **options):
        """Runs etcdctl, which must succeed, and returns its output."""
        return run(*self.etcdctl_command(*arguments), **options)
