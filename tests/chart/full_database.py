#!/usr/bin/env python3
"""Updates ConfigMaps through a real API server until the writes total 20 times the quota of its three members.

The leader is down for a third of that. Writes must always resume unaided, the lists must end up correct, and both kinds
of continuous backup must restore. Run this through `scripts/soak.sh space`, as root. BIN names the directory with etcd,
etcdctl and etcdutl, and KUBE the one with kube-apiserver.
"""

import json
import re
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from control_plane import BIN, ApiServer, run, spawn, wait_for
from kubeadm import Members, sandbox

QUOTA = 30_000_000
MAPS = "/api/v1/namespaces/default/configmaps"
SIZES = {"small": 20_000, "medium": 200_000, "large": 600_000, "huge": 900_000}


class Updates:
    """Rewrites each ConfigMap from its own thread, and remembers its last content."""

    def __init__(self, api):
        self._api, self._content, self._round = api, {}, 0
        self.written, self.longest_wait = 0, 0
        for name in SIZES:
            wait_for(f"{name} exists", lambda name=name: api.request("POST", MAPS, {"metadata": {"name": name}}))

    def write_until(self, quotas):
        with ThreadPoolExecutor(len(SIZES)) as pool:
            while self.written < quotas * QUOTA:
                self._round += 1
                began = time.monotonic()
                self.written += sum(pool.map(self._update, SIZES))
                self.longest_wait = max(self.longest_wait, time.monotonic() - began)
        print(f"Wrote {quotas} times the quota.", flush=True)

    def are_listed(self):
        """Checks a consistent list, a list from the watch cache, and a paged list."""
        lists = (self._api.request("GET", MAPS + query)["items"] for query in ("", "?resourceVersion=0", "?limit=9"))
        return all({item["metadata"]["name"]: item.get("data") for item in items} == self._content for items in lists)

    def _update(self, name):
        self._content[name] = {"value": str(self._round).ljust(SIZES[name], "x")}
        body = {"metadata": {"name": name}, "data": self._content[name]}
        wait_for("writes resume", lambda: self._api.request("PUT", f"{MAPS}/{name}", body), seconds=90)
        return SIZES[name]


def metric(members, number, name):
    return float(re.search(f"^{name} (.*)", members.page(number, "metrics"), re.MULTILINE)[1])


def count_in_logs(text):
    return sum(log.read_text().count(text) for log in Path().glob("db-*.log"))


def restores(location, revision):
    try:
        run(
            *(BIN / "etcdutl", "restore", location, f"--revision={revision}", f"--data-dir={location}-0"),
            *(f"--name={location}-0", f"--initial-cluster={location}-0=https://localhost:2480"),
            *("--initial-advertise-peer-urls=https://localhost:2480", "--bump-revision=0"),
        )
    except RuntimeError as error:
        print(error, flush=True)
        return False
    return True


def main():
    members = Members("db", 3, f"--quota-backend-bytes={QUOTA}", "--backup-to=own")

    # An API server first compacts after ten minutes. The test shortens only that wait, and then uses the default.
    api = ApiServer(*members.api_flags, "--etcd-compaction-interval=1s")
    wait_for("it has compacted", lambda: metric(members, 0, "etcd_debugging_mvcc_compact_revision") > 0)
    api.stop()
    api.start(*members.api_flags)

    *survivors, leader = sorted(range(3), key=lambda number: metric(members, number, "etcd_server_is_leader"))
    program, _, *arguments = members.etcdctl_command("backup", "client")
    backup = spawn("backup", program, f"--endpoints={members.client_url(survivors[0])}", *arguments)
    wait_for("etcdctl has made a full copy", lambda: any(Path("client").glob("*/full-*")))

    updates = Updates(api)
    updates.write_until(7)
    members.kill(leader)
    updates.write_until(14)
    members.start(leader)
    updates.write_until(20)
    wait_for("the lists are correct", updates.are_listed, seconds=60)
    wait_for("all members are healthy", lambda: all(members.page(n, "health") for n in range(3)), seconds=90)
    api.stop()

    assert all(metric(members, number, "netcd_backup_gaps_total") == 0 for number in survivors)
    assert backup.poll() is None and len({copy.parent for copy in Path("client").glob("*/full-*")}) == 1
    expected = json.loads(members.etcdctl("get", "", "--prefix", "--write-out=json"))
    revision = expected["header"]["revision"]
    for location in "own", "client":
        wait_for(f"the {location} backup restores", lambda location=location: restores(location, revision), seconds=90)
        restored = Members(location, 1, first_port=2479)
        found = json.loads(restored.etcdctl("get", "", "--prefix", f"--rev={revision}", "--write-out=json"))
        assert found["kvs"] == expected["kvs"], f"the {location} backup has other keys"
        restored.kill(0)

    compactions, alarms = count_in_logs("compacted early"), count_in_logs("cleared the NOSPACE alarm")
    assert compactions > 0
    print(
        f"space: {updates.written // 10**6} MB written, {compactions} early compactions, {alarms} alarms cleared, "
        f"longest wait {updates.longest_wait:.0f} s"
    )


if __name__ == "__main__":
    with sandbox("space"):
        main()
