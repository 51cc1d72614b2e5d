"""Runs members from the examples of the Kubernetes guide. lifecycle.py calls these steps."""

import json
import os
import subprocess
import textwrap
from pathlib import Path

from charts import CHART, example, parent_chart, released_chart
from control_plane import run, spawn, wait_for
from workload import create_secrets

PASSWORD = "a secret: $1"


class Examples:
    """Each step installs a release of its own, and stops it at the end."""

    def __init__(self, api, node):
        self.api, self.node, self.delivered = api, node, set()
        api.request("POST", "secrets", {"metadata": {"name": "etcd-root"}})
        self._set_password(PASSWORD)

    def run_under_a_parent_chart_with_an_assigned_user(self):
        create_secrets(self.api, "shop-etcd")
        parent = parent_chart(CHART, example("Chart.yaml"), example("values.yaml"))
        self._set_password("")
        values = "etcd.tls.peerSecret=shop-etcd-peer,etcd.podSecurityContext.enabled=false"
        self.api.helm("install", "shop", parent, "--set", values)
        self._until("the empty password keeps the pods from starting", lambda: self._phases() == ["Pending"] * 3)
        self._set_password(PASSWORD)
        self.api.kubectl("delete", "pods", "--all", "--force")
        self._await_members("shop-etcd", 3)
        self._etcdctl("shop-etcd", "put", "key", "value")
        self._require_password("shop-etcd")

        self.api.helm("upgrade", "shop", parent, "--reuse-values", "--set", "etcd.replicas=1")
        self._await_members("shop-etcd", 1)
        assert self._etcdctl("shop-etcd", "get", "key") == "key\nvalue\n"
        self._stop("shop-etcd")

    def upgrade_a_dependency_from_0_2_0(self):
        create_secrets(self.api, "app")
        metadata = "apiVersion: v2\nname: app\nversion: 1.0.0\n"
        tls = {"serverSecret": "app-server", "peerSecret": "app-peer"}
        values = json.dumps({"global": {"storageClass": "fast"}, "netcd": {"replicas": 1, "tls": tls}})
        self.api.helm("install", "app", parent_chart(released_chart(), metadata, values))
        self._await_members("app", 1)
        self._etcdctl("app", "put", "key", "value")
        parent = parent_chart(CHART, metadata, values)
        for _ in range(2):
            self.api.helm("upgrade", "app", parent)
        self._await_members("app", 1)
        assert self._etcdctl("app", "get", "key") == "key\nvalue\n"
        self.api.helm_refuses("empty volumes", "upgrade", "app", parent, "--set", "netcd.nameOverride=other")
        self._stop("app")

    def move_from_bitnami_under_argo_cd(self):
        create_secrets(self.api, "etcd")
        Path("argo.yaml").write_text(textwrap.dedent(example("application.yaml").split("valuesObject:\n")[1]))
        Path("move.yaml").write_text(example("move.yaml"))
        volume = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "8Gi"}}}
        claim = {"metadata": {"name": "data-old-etcd-0"}, "spec": volume}
        uid = self.api.request("POST", "persistentvolumeclaims", claim)["metadata"]["uid"]

        # The first attempt fails, because there is no snapshot yet.
        self._deliver("--values=move.yaml")
        self._until("the restore has failed", lambda: self._phases() == ["Failed"])
        self._deliver()
        logs = [Path(f"etcd-{ordinal}.log") for ordinal in range(3)]
        self._until("all members wait", lambda: all(log.read_text().count("waiting to join") > 1 for log in logs))
        assert not self.node.ready("etcd"), "an empty cluster has started"
        self._deliver("--set=replicas=0")
        self._until("all pods are gone", lambda: not self.node.listed)
        self.api.kubectl("delete", "pvc", "--selector=app=etcd")

        expected = self._save_snapshot_of_etcd(f"volumes/{uid}/move.db")
        self._deliver("--values=move.yaml")
        self._until("the restore has succeeded", lambda: self._phases() == ["Succeeded"])
        self._deliver()
        self._await_members("etcd", 3)
        assert json.loads(self._etcdctl("etcd", "get", "key", "-w", "json"))["kvs"] == expected
        self._require_password("etcd")
        self._stop("etcd")

    def _save_snapshot_of_etcd(self, path):
        programs = Path(os.environ["UPSTREAM"])
        server = spawn("upstream", programs / "etcd", "--data-dir=upstream")
        client = [programs / "etcdctl", "--command-timeout=1m", "--dial-timeout=1m"]
        run(*client, "put", "key", "value")
        pairs = json.loads(run(*client, "get", "key", "-w", "json"))["kvs"]
        run(*client, "user", "add", "root", f"--new-user-password={PASSWORD}")
        run(*client, "auth", "enable")
        run(*client, f"--user=root:{PASSWORD}", "snapshot", "save", path)
        server.terminate()
        server.wait()
        return pairs

    def _deliver(self, *arguments):
        """Renders without access to the cluster, prunes and applies, as Argo CD does."""
        tls = "--set=tls.serverSecret=etcd-server,tls.peerSecret=etcd-peer"
        manifest = self.api.helm("template", "etcd", CHART, "--values=argo.yaml", tls, *arguments)
        names = set(self.api.kubectl("create", "--dry-run=client", "-f-", "-oname", input=manifest).split())
        for name in self.delivered - names:
            annotations = json.loads(self.api.kubectl("get", name, "-ojson"))["metadata"]["annotations"]
            if "Prune=false" not in annotations.get("argocd.argoproj.io/sync-options", ""):
                self.api.kubectl("delete", name)
        self.api.kubectl("apply", "-f-", input=manifest)
        self.delivered = names

    def _set_password(self, password):
        self.api.request("PATCH", "secrets/etcd-root", {"stringData": {"etcd-root-password": password}})

    def _require_password(self, name):
        for pod in self.node.ready(name):
            variables = {key: pod.environment.get(key, "") for key in ("ETCDCTL_ENDPOINTS", "ETCDCTL_CACERT")}
            command = pod.inside("etcdctl", "--command-timeout=1m", "get", "key")
            done = subprocess.run(command, env=os.environ | variables, capture_output=True, text=True, check=False)
            assert "user name is empty" in done.stderr, done

    def _etcdctl(self, name, *arguments):
        pod = self.node.ready(name)[0]
        return run(*pod.inside("etcdctl", "--command-timeout=1m", "--dial-timeout=1m", *arguments), env=pod.environment)

    def _await_members(self, name, size):
        self._until(f"{size} members are ready and up to date", lambda: self.node.is_settled(name, size))
        assert len(self._etcdctl(name, "member", "list").splitlines()) == size

    def _phases(self):
        return [pod.status and pod.status["phase"] for pod in self.node.pods.values()]

    def _stop(self, name):
        self.api.kubectl("delete", "statefulset", name)
        self._until("all pods are gone", lambda: not self.node.listed)

    def _until(self, what, condition):
        wait_for(what, lambda: self.node.sync() or condition())
