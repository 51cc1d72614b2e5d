#!/usr/bin/env python3
"""Replays the writes of a real API server on upstream etcd, with netcd's apply code and with bugs planted in it.

Run this through `scripts/soak.sh replay`, as root. BIN names the directory with netcd's etcdctl and etcdutl, UPSTREAM
the one with etcd, and KUBE the one with kube-apiserver and kube-controller-manager.
"""

import json
import os
import subprocess
import sys
import time
from pathlib import Path

from control_plane import BIN, KUBE, ApiServer, run, spawn, wait_for
from kubeadm import sandbox

ROUNDS = 6
NAMESPACES = "/api/v1/namespaces"
PLANTED = Path(os.environ["PLANTED"])


def work(api: ApiServer, name: str) -> None:
    """Rolls out a deployment and edits ConfigMaps, while the controllers create pods and events."""
    api.request("POST", NAMESPACES, {"metadata": {"name": name}})
    labels = {"app": "web"}
    pod = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": "web:1"}]}}
    spec = {"replicas": 20, "selector": {"matchLabels": labels}, "template": pod}
    api.request("POST", f"/apis/apps/v1/namespaces/{name}/deployments", {"metadata": {"name": "web"}, "spec": spec})
    for number in range(100):
        api.request("POST", f"{NAMESPACES}/{name}/configmaps", {"metadata": {"name": f"map-{number}"}})
        api.request("PATCH", f"{NAMESPACES}/{name}/configmaps/map-{number}", {"data": {"text": "x" * 100 * number}})
    wait_for("the pods exist", lambda: len(api.request("GET", f"{NAMESPACES}/{name}/pods")["items"]) == 20)


def replay(program: list[str | Path], first: int, last: int, bug: str = "") -> dict:
    """Returns the report of a replay that must reach a verdict."""
    command = [*program, "replay", f"{first}.db", f"{last}.db", "--data-dir=data", "-w", "json"]
    environment = os.environ | {"NETCD_PLANTED_BUG": bug}
    done = subprocess.run(command, capture_output=True, text=True, check=False, env=environment)
    assert done.returncode == (1 if bug else 0), done
    return json.loads(done.stdout)


def main() -> None:
    spawn("etcd", Path(os.environ["UPSTREAM"]) / "etcd", "--data-dir=data", "--snapshot-count=500")
    run(BIN / "etcdctl", "--command-timeout=1m", "snapshot", "save", "0.db")
    short = "--etcd-compaction-interval=10s", "--event-ttl=5s", "--lease-reuse-duration-seconds=1"
    api = ApiServer("--etcd-servers=http://localhost:2379", *short)
    controllers = "--controllers=namespace,deployment,replicaset,serviceaccount,garbagecollector"
    spawn("controllers", KUBE / "kube-controller-manager", "--kubeconfig=kubeconfig", "--secure-port=0", controllers)
    for number in range(1, ROUNDS + 1):
        work(api, f"team-{number}")
        if number % 2:
            api.request("DELETE", f"{NAMESPACES}/team-{number}")
        time.sleep(3)  # The API server compacts, and its events expire, by the clock.
        run(BIN / "etcdctl", "snapshot", "save", f"{number}.db")
        replay([BIN / "etcdutl"], number - 1, number)

    kinds = {entry["kind"]: entry["count"] for entry in replay([BIN / "etcdutl"], 0, ROUNDS)["entries"]}
    assert {"transaction", "compaction", "lease-grant", "lease-revoke"} <= kinds.keys(), kinds
    replay(["dotnet", PLANTED], 0, ROUNDS)
    for bug in sys.argv[1:]:
        difference = replay(["dotnet", PLANTED], 0, ROUNDS, bug)["difference"]
        print(f"{bug}: revision {difference['revision']}: {difference['netcd']}")
    print(f"replay: {sum(kinds.values())} entries matched; {len(sys.argv) - 1} planted bugs found")


if __name__ == "__main__":
    with sandbox("replay"):
        main()
