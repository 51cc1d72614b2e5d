#!/usr/bin/env python3
"""Brings a deleted namespace back from an encrypted backup, while the API server and the controllers keep running.

Run this through `scripts/soak.sh undo`, as root. BIN names the directory with etcd and etcdctl, and KUBE the one with
kube-apiserver and kube-controller-manager.
"""

import json
import subprocess
import time
from pathlib import Path

from control_plane import KUBE, ApiServer, run, spawn, wait_for
from kubeadm import Members, sandbox

COUNT = 500
DEPLOYMENTS, REPLICAS = 20, 3
CORE, APPS = "/api/v1/namespaces/shop", "/apis/apps/v1/namespaces/shop"
CARTS = "/apis/example.com/v1/namespaces/shop/carts"
NAMESPACE_KEY = "/registry/namespaces/shop"
LABELS = {"pod-security.kubernetes.io/enforce": "baseline"}
RESOURCES = [
    *(f"{CORE}/{name}" for name in ("configmaps", "secrets", "serviceaccounts", "pods", "persistentvolumeclaims")),
    *(f"{CORE}/{name}" for name in ("services", "endpoints")),
    *(f"{APPS}/{name}" for name in ("deployments", "replicasets")),
    "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices",
    CARTS,
]
CONTROLLERS = (
    "namespace,garbagecollector,deployment,replicaset,serviceaccount,root-ca-cert-publisher,endpoint,endpointslice,"
    "pvc-protection"
)


def listed(api):
    """Returns the identity and the data of each object. A replacement by a controller has another UID."""
    return {
        f"{path}/{item['metadata']['name']}": (
            item["metadata"]["uid"],
            item["metadata"].get("deletionTimestamp"),
            item.get("data"),
        )
        for path in RESOURCES
        for item in api.request("GET", path)["items"]
    }


def start_api_server(members):
    """Kubernetes encrypts the Secrets, as many clusters do."""
    provider = {"aescbc": {"keys": [{"name": "a", "secret": run("openssl", "rand", "-base64", "32").strip()}]}}
    config = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration"}
    Path("encryption").write_text(
        json.dumps(config | {"resources": [{"resources": ["secrets"], "providers": [provider]}]})
    )
    api = ApiServer(*members.api_flags, "--encryption-provider-config=encryption")
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
    names = {"plural": "carts", "kind": "Cart"}
    spec = {"group": "example.com", "scope": "Namespaced", "names": names, "versions": [version]}
    definition = {"metadata": {"name": "carts.example.com"}, "spec": spec}
    api.request("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition)
    wait_for("the custom resource is served", lambda: api.request("GET", CARTS))
    return api


def fill(api):
    def create(path, name, metadata=None, **fields):
        return api.request("POST", path, {"metadata": {"name": name} | (metadata or {}), **fields})

    create("/api/v1/namespaces", "shop", {"labels": LABELS})
    for number in range(DEPLOYMENTS):
        name, labels = f"app-{number}", {"app": f"app-{number}"}
        cart = create(CARTS, name, apiVersion="example.com/v1", kind="Cart")
        owner = {"apiVersion": "example.com/v1", "kind": "Cart", "name": name, "uid": cart["metadata"]["uid"]}
        owned = {"ownerReferences": [owner]}
        template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "app", "image": "app"}]}}
        spec = {"replicas": REPLICAS, "selector": {"matchLabels": labels}, "template": template}
        create(f"{APPS}/deployments", name, owned, spec=spec)
        create(f"{CORE}/secrets", name, owned, stringData={"password": name})
        create(f"{CORE}/services", name, spec={"type": "NodePort", "selector": labels, "ports": [{"port": 80}]})
        claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
        create(f"{CORE}/persistentvolumeclaims", name, {"finalizers": ["kubernetes.io/pvc-protection"]}, spec=claim)

    # The controllers add a ReplicaSet, pods, Endpoints and a slice for each, and a ServiceAccount and a ConfigMap.
    count = DEPLOYMENTS * (8 + REPLICAS) + 2
    wait_for("the controllers have created their objects", lambda: len(listed(api)) == count)
    for number in range(count, COUNT + 1):
        create(f"{CORE}/configmaps", f"map-{number}", data={"number": str(number)})
    api.request("DELETE", f"{CORE}/configmaps/map-{COUNT}")


def main():
    Path("backup.key").write_text(run("openssl", "rand", "-base64", "32"))
    members = Members("db", 3, "--backup-to=backups", "--backup-key-file=backup.key")
    api = start_api_server(members)
    flags = "--kubeconfig=kubeconfig", "--secure-port=0", "--leader-elect=false", f"--controllers={CONTROLLERS}"
    spawn("controllers", KUBE / "kube-controller-manager", *flags)
    fill(api)
    expected = listed(api)
    assert len(expected) == COUNT, len(expected)
    undelete = "undelete", "--k8s-namespace=shop"

    def delete_namespace():
        api.request("DELETE", CORE)
        assert "still Terminating" in refusal()
        wait_for("the namespace is gone", lambda: not members.etcdctl("get", NAMESPACE_KEY, "--keys-only"))
        assert not listed(api)

    def refusal():
        done = subprocess.run(members.etcdctl_command(*undelete), capture_output=True, text=True, check=False)
        assert done.returncode == 1, done
        return done.stderr

    def check():
        found, namespace = listed(api), api.request("GET", CORE)
        assert found == expected, sorted({name for name in found | expected if found.get(name) != expected.get(name)})
        assert namespace["status"]["phase"] == "Active" and LABELS.items() <= namespace["metadata"]["labels"].items()

    # Before a compaction, the command needs only the cluster's history.
    delete_namespace()
    members.etcdctl(*undelete)
    check()

    delete_namespace()
    members.etcdctl("compaction", str(json.loads(members.etcdctl("get", "k", "-w", "json"))["header"]["revision"]))
    assert "--backup" in refusal()
    members.etcdctl(*undelete, "--backup=backups", "--key-file=backup.key")
    check()

    # This is the time in which a controller would delete or replace an object.
    time.sleep(60)
    check()
    assert api.request("PATCH", f"{CORE}/configmaps/map-{COUNT - 1}", {"data": {"edited": "yes"}})["data"]["edited"]
    print(f"undo: {COUNT} objects restored after a compaction, and all still there after a minute")


if __name__ == "__main__":
    with sandbox("undo"):
        main()
