#!/usr/bin/env python3
"""Causes generated mishaps under a real API server and all default controllers, and undoes them with etcdctl.

    tests/chart/undo.py --first 1 --count 100

Run this through `scripts/soak.sh undo`, as root. BIN names the directory with etcd and etcdctl, KUBE the one with
kube-apiserver and kube-controller-manager, and HELM the program. With odd seeds, Kubernetes encrypts Secrets and
ConfigMaps. The seeds of a batch share a control plane and its waits, and `--count 1` repeats one alone.

After a compaction, the operator runs one command and follows its advice. A seed is restored if the API server shows the
same objects a minute later as before the mishap. Seeds that need no restart of the controller manager are judged before
the others get theirs.
"""

import argparse
import concurrent.futures
import contextlib
import json
import os
import re
import secrets
import shlex
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterable
from datetime import datetime
from pathlib import Path
from typing import Any

from control_plane import BIN, KUBE, ApiServer, run, spawn, wait_for
from kubeadm import Members, sandbox
from undo_judge import objects, state
from undo_seeds import HOLD, NODE, Seed

LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager"
BACKUP = "--backup=backups", "--key-file=backup.key"
MAX_COMMANDS = 6


class Controllers:
    """A controller manager with the default controllers. Its lease is long, because the machine may be busy."""

    def __init__(self, api: ApiServer) -> None:
        self._api = api
        self._start()

    def restart(self) -> None:
        self.stop()
        self._api.request("DELETE", LEASE)
        self._start()

    def stop(self) -> None:
        assert self._process.poll() is None, "the controller manager has exited"
        self._process.kill()
        self._process.wait()

    def _start(self) -> None:
        self._process = spawn(
            "controllers",
            KUBE / "kube-controller-manager",
            *("--kubeconfig=kubeconfig", "--secure-port=0", "--service-account-private-key-file=sa.key"),
            *("--kube-api-qps=200", "--kube-api-burst=400", "--leader-elect-retry-period=10s"),
            *("--leader-elect-lease-duration=10m", "--leader-elect-renew-deadline=9m"),
        )
        wait_for("the lease has a holder", lambda: self._api.request("GET", LEASE))

        # The garbage collector is running once it removes an object whose owner never existed.
        ghost = {"apiVersion": "v1", "kind": "ConfigMap", "name": "ghost", "uid": "0"}
        path = "/api/v1/namespaces/default/podtemplates"
        template = {"spec": {"containers": [{"name": "app", "image": "app"}]}}
        probe = {"metadata": {"name": "probe", "ownerReferences": [ghost]}, "template": template}
        self._api.request("POST", path, probe)
        wait_for("the garbage collector runs", lambda: not self._api.request("GET", path)["items"])


class Operator:
    """Knows what was hit and when, and otherwise only does what etcdctl prints."""

    def __init__(self, seed: Seed, members: Members) -> None:
        self.seed, self._members = seed, members
        self.status: int | None = None
        self.needs_restart = False
        self.log: list[str] = []

    def cause_mishap(self) -> None:
        self._began = time.time()
        self._command = self._members.etcdctl_command("undelete", *self.seed.cause_mishap(), *BACKUP)

    def follow_advice(self) -> None:
        """Runs commands until one succeeds, gives no further advice, or asks for a restart."""
        self.needs_restart = False
        while not self.needs_restart and len(self.log) < MAX_COMMANDS:
            done = subprocess.run(self._command, capture_output=True, text=True, check=False)
            self.status = done.returncode
            self.log.append(f"$ {shlex.join(map(str, self._command))}\n{done.stdout}{done.stderr}")
            advice = re.search(r"^  etcdctl (.* undelete .*)$", done.stderr, re.MULTILINE)
            if done.returncode == 0 or not advice:
                return
            self._command = [BIN / "etcdctl", *shlex.split(self._with_chosen_moment(advice[1], done.stderr))]
            self.needs_restart = "restart kube-controller-manager, wait" in done.stderr

    def _with_chosen_moment(self, command: str, said: str) -> str:
        """Of several candidates, the operator takes the first that is not from before the mishap."""
        candidates = re.findall(r"^(--since=\d+)  (\S+Z) ", said, re.MULTILINE)
        fitting = [flag for flag, at in candidates if datetime.fromisoformat(at).timestamp() >= int(self._began)]
        return re.sub(r"--since=\d+", fitting[-1], command) if fitting else command


def each(action: Callable[[Any], None], items: Iterable[Any], threads: int) -> None:
    with concurrent.futures.ThreadPoolExecutor(threads) as pool:
        list(pool.map(action, items))


def release_holds(api: ApiServer, stop: threading.Event) -> None:
    """Plays the controller that owns the finalizer, which lets every Terminating object go."""
    while not stop.wait(3):
        with contextlib.suppress(OSError):
            for path, item in objects(api):
                metadata = item["metadata"]
                if "deletionTimestamp" in metadata and HOLD in metadata.get("finalizers", []):
                    group, resource = path.rsplit("/", 1)
                    others = [name for name in metadata["finalizers"] if name != HOLD]
                    patch = {"metadata": {"finalizers": others, "resourceVersion": metadata["resourceVersion"]}}
                    with contextlib.suppress(OSError):
                        url = f"{group}/namespaces/{metadata['namespace']}/{resource}/{metadata['name']}"
                        api.request("PATCH", url, patch)


def settle(api: ApiServer, is_done: Callable[[], bool]) -> Any:
    """Returns the state once it has not changed for longer than undelete takes changes to belong together."""
    wait_for("the controllers are done", is_done, seconds=900)
    before, after = None, state(api)
    while before != after:
        time.sleep(10)
        before, after = after, state(api)
    return after


def start_cluster(is_encrypted: bool) -> tuple[Members, ApiServer]:
    Path("backup.key").write_text(run("openssl", "rand", "-base64", "32"))
    members = Members("db", 1, "--backup-to=backups", "--backup-key-file=backup.key", "--unsafe-no-fsync")
    provider = {"aescbc": {"keys": [{"name": "a", "secret": run("openssl", "rand", "-base64", "32").strip()}]}}
    config = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration"}
    resources = [{"resources": ["secrets", "configmaps"], "providers": [provider]}]
    Path("encryption").write_text(json.dumps(config | {"resources": resources}))
    flags = ["--service-cluster-ip-range=10.96.0.0/12", "--enable-priority-and-fairness=false"]
    api = ApiServer(*members.api_flags, *flags, *["--encryption-provider-config=encryption"] * is_encrypted)
    api.request("POST", "/api/v1/nodes", {"metadata": {"name": NODE}})
    return members, api


def play(numbers: list[int], is_encrypted: bool) -> dict[int, str]:
    """Returns the verdict of each seed: restored, refused, or WRONG for a status 0 that is not true."""
    members, api = start_cluster(is_encrypted)
    controllers = Controllers(api)
    operators = [Operator(Seed(number, api), members) for number in numbers]
    stuck = {it.seed.tag for it in operators if it.seed.is_stuck}

    def phases(resource: str) -> set[str]:
        items = api.request("GET", f"/api/v1/{resource}")["items"]
        return {item["status"]["phase"] for item in items if item["metadata"]["name"] not in stuck}

    each(lambda it: it.seed.build(), operators, 4)
    # The garbage collector looks for new resources every 30 seconds.
    time.sleep(30)
    before = settle(api, lambda: phases("persistentvolumeclaims") == {"Bound"})
    stop = threading.Event()
    holds = threading.Thread(target=release_holds, args=(api, stop), daemon=True)
    holds.start()
    each(Operator.cause_mishap, operators, len(operators))
    after = settle(api, lambda: phases("namespaces") == {"Active"})
    stop.set()
    holds.join()
    assert all(after[it.seed.tag] != before[it.seed.tag] for it in operators), "a mishap had no effect"
    members.etcdctl("compaction", str(json.loads(members.etcdctl("get", "k", "-w", "json"))["header"]["revision"]))

    verdicts = {}
    while operators:
        each(Operator.follow_advice, operators, 6)
        if finished := [it for it in operators if not it.needs_restart]:
            time.sleep(60)
            now = state(api)
            verdicts |= {it.seed.number: judge(it, before[it.seed.tag], now[it.seed.tag]) for it in finished}
        if operators := [it for it in operators if it.needs_restart]:
            controllers.restart()
    controllers.stop()
    api.stop()
    members.kill(0)
    return verdicts


def judge(operator: Operator, before: Any, now: Any) -> str:
    verdict = "restored" if before == now and operator.status == 0 else "WRONG" if operator.status == 0 else "refused"
    print(f"{verdict} {operator.seed.number}: {operator.seed.description}, {len(operator.log)} commands", flush=True)
    Path(f"{operator.seed.tag}.log").write_text("\n".join(operator.log))
    if verdict != "restored":
        lines = [f"- {name} {content}" for name, content in before - now]
        lines += [f"+ {name} {content}" for name, content in now - before]
        print(*operator.log, *lines, sep="\n", flush=True)
    return verdict


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=secrets.randbelow(10**6))
    parser.add_argument("--count", type=int, default=100)
    options = parser.parse_args()
    verdicts: dict[int, str] = {}
    for is_encrypted in False, True:
        numbers = [n for n in range(options.first, options.first + options.count) if n % 2 == is_encrypted]
        for start in range(0, len(numbers), 50):
            os.mkdir(directory := f"from-{numbers[start]}")
            for name in "etcd.crt", "etcd.key", "etcd-ca.crt":
                os.link(name, f"{directory}/{name}")
            with contextlib.chdir(directory):
                verdicts |= play(numbers[start : start + 50], is_encrypted)
    restored, wrong = (list(verdicts.values()).count(verdict) for verdict in ("restored", "WRONG"))
    print(f"undo: {restored} of {options.count} seeds from {options.first} restored, {wrong} wrongly exited with 0")
    if wrong or restored < 0.95 * options.count:
        sys.exit(1)


if __name__ == "__main__":
    with sandbox("undo"):
        main()
