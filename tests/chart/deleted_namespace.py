#!/usr/bin/env python3
"""Gets the ConfigMaps of a deleted namespace back from an encrypted backup, under an API server that keeps running.

Run this through `scripts/soak.sh undo`, as root. BIN names the directory with etcd and etcdctl, and KUBE the one with
kube-apiserver and kube-controller-manager.
"""

import base64
import json
import random
import shlex
import subprocess
from datetime import UTC, datetime
from pathlib import Path

from control_plane import KUBE, ApiServer, run, spawn, wait_for
from kubeadm import Members, sandbox

COUNT = 200
NAMESPACES = "/api/v1/namespaces"
MAPS = f"{NAMESPACES}/shop/configmaps"
NAMESPACE_KEY = "/registry/namespaces/shop"
PREFIX = "/registry/configmaps/shop/"


def listed(api, query=""):
    items = api.request("GET", MAPS + query)["items"]
    return {item["metadata"]["name"]: (item["metadata"]["uid"], item["binaryData"]) for item in items}


def create(api, number, content):
    data = {"content": base64.b64encode(content).decode()}
    api.request("POST", MAPS, {"metadata": {"name": f"map-{number}"}, "binaryData": data})


def main():
    Path("backup.key").write_text(run("openssl", "rand", "-base64", "32"))
    members = Members("db", 3, "--backup-to=backups", "--backup-key-file=backup.key")
    api = ApiServer(*members.api_flags)
    controllers = "--kubeconfig=kubeconfig", "--secure-port=0", "--leader-elect=false", "--controllers=namespace"
    spawn("controllers", KUBE / "kube-controller-manager", *controllers)

    def attempt(*arguments, **options):
        command = members.etcdctl_command(*arguments)
        return subprocess.run(command, capture_output=True, text=True, check=False, **options)

    api.request("POST", NAMESPACES, {"metadata": {"name": "shop"}})
    for number in range(COUNT):
        create(api, number, random.Random(number).randbytes(2000))
    expected = listed(api)
    moment = datetime.now(UTC).isoformat()

    def delete_namespace():
        api.request("DELETE", f"{NAMESPACES}/shop")
        wait_for("the namespace is gone", lambda: not members.etcdctl("get", NAMESPACE_KEY, "--keys-only"))

    # Before a compaction, the steps of the guide need only the history.
    delete_namespace()
    warning = attempt("undelete", "--dry-run", NAMESPACE_KEY).stderr
    assert "is Terminating" in warning, warning
    command = warning.splitlines()[-1]
    run("sh", "-c", command.replace("etcdctl ", shlex.quote(str(members.etcdctl_command()[0])) + " "))
    members.etcdctl("undelete", "--prefix", PREFIX, "--since", command.split("--rev ")[1].split()[0])
    assert api.request("GET", f"{NAMESPACES}/shop")["status"]["phase"] == "Active"
    assert listed(api) == expected

    delete_namespace()
    members.etcdctl("compaction", str(json.loads(members.etcdctl("get", "k", "-w", "json"))["header"]["revision"]))
    assert not listed(api) and f"etcdctl export {PREFIX} --from" in attempt("undelete", "--prefix", PREFIX).stderr

    # This newer object must survive the import.
    api.request("POST", NAMESPACES, {"metadata": {"name": "shop"}})
    wait_for("the namespace accepts objects", lambda: create(api, 0, b"newer") is None)
    expected |= listed(api)

    export = "export", PREFIX, "--from=backups", "--key-file=backup.key", f"--at={moment}"
    keys = wait_for("the backup covers the moment", lambda: attempt(*export).stdout, seconds=90)
    imported = attempt("import", "-", input=keys)
    assert (imported.returncode, imported.stdout) == (1, f"different {PREFIX}map-0\n"), imported

    assert listed(api) == expected
    wait_for("the watch cache has the objects", lambda: listed(api, "?resourceVersion=0") == expected, seconds=60)
    assert api.request("PATCH", f"{MAPS}/map-1", {"data": {"edited": "yes"}})["data"] == {"edited": "yes"}
    print(f"undo: {COUNT - 1} ConfigMaps restored, 1 newer one kept")


if __name__ == "__main__":
    with sandbox("undo"):
        main()
