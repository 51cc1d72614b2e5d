#!/usr/bin/env python3
"""Checks that a real API server's requests succeed while one member of three is alive but cannot serve.

Run this through `scripts/soak.sh failover`, as root. BIN names the directory with etcd and etcdctl, KUBE the one with
kube-apiserver, and UPSTREAM the one with etcd's own etcdutl.
"""

import os
import re
import shutil
import time
import urllib.error
from datetime import UTC, datetime
from pathlib import Path

from control_plane import ApiServer, run, wait_for
from kubeadm import FIRST_GROUP, Members, sandbox

COUNT = 150
GRACE_SECONDS = 10
MAPS = "/api/v1/namespaces/default/configmaps"
MEMBER = Path("db-0/member")
DATABASE = MEMBER / "snap/db"


def cut_off():
    rules = f"tcp dport 2380 drop; tcp sport 2380 drop; meta skgid {FIRST_GROUP} tcp dport {{ 2383, 2386 }} drop;"
    run("nft", f"table inet cut {{ chain out {{ type filter hook output priority 0; {rules} }}; }}")


def reconnect():
    run("nft", "delete table inet cut")


def readiness(members):
    try:
        return members.page(0, "readyz")
    except urllib.error.HTTPError as refusal:
        return refusal.read().decode()


def expect_success(api, members, name, reason):
    wait_for(f"the member says '{reason}'", lambda: reason in readiness(members))
    time.sleep(GRACE_SECONDS)
    for number in range(COUNT):
        api.request("POST", MAPS, {"metadata": {"name": f"{name}-{number}"}})
        api.request("GET", f"{MAPS}/{name}-{number}")
    wait_for("the watch cache is current", lambda: f"{name}-{COUNT - 1}" in str(cached(api)), seconds=GRACE_SECONDS)
    assert reason in readiness(members)
    print(f"{name}: {COUNT} of {COUNT} ConfigMaps were created and read", flush=True)


def cached(api):
    return api.request("GET", MAPS + "?resourceVersion=0")


def wait_until_used(members):
    """The API server's client reconnects with a growing delay, and a member that it does not use proves nothing."""
    wait_for("the member is ready", lambda: readiness(members).strip() == "ok")
    wait_for("the API server writes to the member", lambda: gets_writes(members))


def gets_writes(members):
    return re.search(r'grpc_server_started_total{grpc_method="Txn".* [1-9]', members.page(0, "metrics"))


def main():
    members = Members("db", 3)
    api = ApiServer(*members.api_flags)
    members.etcdctl("put", "marked", "the right value")
    wait_until_used(members)

    cut_off()
    expect_success(api, members, "cut-off", "no leader")

    # Without its peers, the repair of an unusable database lasts.
    members.kill(0)
    DATABASE.write_bytes(b"x" * 65536)
    members.start(0)
    expect_success(api, members, "repairing", "is repairing")
    reconnect()
    wait_until_used(members)

    # etcd's defragmentation drops the checksums, and a recent repair keeps the member out.
    members.kill(0)
    DATABASE.write_bytes(DATABASE.read_bytes().replace(b"the right value", b"the wrong value"))
    run(Path(os.environ["UPSTREAM"]) / "etcdutl", "defrag", "--data-dir=db-0")
    (MEMBER / "key-index").unlink(missing_ok=True)
    (MEMBER / "divergence-repair").write_text(datetime.now(UTC).isoformat())
    members.start(0)
    expect_success(api, members, "divergent", "different keys")

    members.kill(0)
    (MEMBER / "divergence-repair").unlink()
    members.start(0)
    wait_until_used(members)
    shutil.rmtree("db-0")
    expect_success(api, members, "directory-lost", "directory was deleted")


if __name__ == "__main__":
    with sandbox("sick"):
        main()
