"""Generates the objects of one seed, and its mishap. All its names begin with its own tag, so seeds share a cluster."""

import contextlib
import json
import os
import random
import urllib.error
from collections.abc import Callable
from pathlib import Path
from typing import Any

from control_plane import ApiServer, run, wait_for

Object = dict[str, Any]

HOLD = "example.com/hold"
NODE = "node"
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
VOLUMES = "/api/v1/persistentvolumes"
ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles"


def reference(owner: Object, version: str | None = None) -> Object:
    names = {"kind": owner["kind"], "name": owner["metadata"]["name"], "uid": owner["metadata"]["uid"]}
    return {"apiVersion": version or owner["apiVersion"], **names}


def pod_spec(image: str) -> Object:
    return {"containers": [{"name": "app", "image": image}], "terminationGracePeriodSeconds": 0}


def workload_spec(name: str, replicas: int) -> Object:
    template = {"metadata": {"labels": {"app": name}}, "spec": pod_spec("app:1")}
    return {"replicas": replicas, "selector": {"matchLabels": {"app": name}}, "template": template}


class Seed:
    """An application in the namespace TAG. It has custom objects in TAG-other too, and its own API group."""

    def __init__(self, number: int, api: ApiServer) -> None:
        self.number, self.tag, self._api = number, f"s{number}", api
        self.group = f"{self.tag}.example.com"
        self._core, self._apps = f"/api/v1/namespaces/{self.tag}", f"/apis/apps/v1/namespaces/{self.tag}"
        self._carts = f"/apis/{self.group}/v1/namespaces/{self.tag}/carts"
        self._random = random.Random(number)
        mishaps = [self._delete_object] * 3 + [self._delete_namespace, self._uninstall, self._create_again] * 2
        self._mishap = self._random.choice([*mishaps, self._delete_in_use, self._delete_definition, self._overwrite])
        has_release = self._mishap == self._uninstall or self._random.random() < 0.2
        self._release_namespace = self._random.choice([self.tag, f"{self.tag}-other"]) if has_release else None
        self._owns_namespace = self._mishap == self._uninstall and self._release_namespace != self.tag
        self.is_stuck = self._mishap == self._delete_namespace and self._random.random() < 0.3
        self._layout = self._random.getrandbits(32)
        self.description = ""

    def build(self) -> None:
        self._create("/api/v1/namespaces", f"{self.tag}-other")
        if not self._owns_namespace:
            self._create("/api/v1/namespaces", self.tag, {"labels": {"team": "retail"}})
        if self._release_namespace:
            self._install()
        self._define()
        other = f"/apis/{self.group}/v1/namespaces/{self.tag}-other/carts"
        cart = wait_for("the custom resource is served", lambda: self._create_cart(other, "far"))
        self._create(f"/api/v1/namespaces/{self.tag}-other/secrets", "far", {"ownerReferences": [reference(cart)]})
        self._deploy("original")
        if self.is_stuck:
            self._create(f"{self._core}/serviceaccounts", "stuck", {"finalizers": ["example.com/never"]})

    def cause_mishap(self) -> list[str]:
        """Returns the selection that the operator gives to undelete."""
        return self._mishap()

    def _create(self, path: str, name: str, metadata: Object | None = None, **fields: Any) -> Object:
        return self._api.request("POST", path, {"metadata": {"name": name, **(metadata or {})}, **fields})

    def _create_cart(self, path: str, name: str, metadata: Object | None = None) -> Object:
        return self._create(path, name, metadata, apiVersion=f"{self.group}/v1", kind="Cart", spec={"size": 1})

    def _define(self) -> None:
        schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        stored = self._random.choice(["v1", "v1beta1"])
        versions = [{"name": v, "served": True, "storage": v == stored, "schema": schema} for v in ("v1", "v1beta1")]
        names = {"plural": "carts", "kind": "Cart", "shortNames": ["ct"]}
        spec = {"group": self.group, "scope": "Namespaced", "names": names, "versions": versions}
        self._create(DEFINITIONS, f"carts.{self.group}", spec=spec)

    def _deploy(self, password: str) -> None:
        """Creates the same objects each time, apart from the password."""
        choices = random.Random(self._layout)
        has_odd_references = choices.random() < 0.5
        owners = [self._create_cart(self._carts, "first", {"finalizers": [HOLD] * choices.randrange(2)})]

        def metadata() -> Object:
            count = choices.choice([0, 1, 1, 2 if has_odd_references else 0])
            chosen = choices.sample(owners, min(count, len(owners)))
            is_older = has_odd_references and choices.random() < 0.4
            older = f"{self.group}/v1beta1" if is_older else None
            references = [reference(it, older if it["kind"] == "Cart" else None) for it in chosen]
            return {"ownerReferences": references, "finalizers": [HOLD] * (choices.random() < 0.25)}

        owners.append(self._create_cart(self._carts, "second", metadata()))
        owners.append(self._create(f"{self._core}/configmaps", "settings", metadata(), data={"color": "blue"}))
        self._create(f"{self._core}/secrets", "login", metadata(), stringData={"password": password})
        for number in range(choices.randrange(4)):
            self._create(f"{self._core}/{choices.choice(['secrets', 'configmaps'])}", f"extra-{number}", metadata())
        self._create(f"{self._core}/serviceaccounts", "deployer", metadata())
        account = {"annotations": {"kubernetes.io/service-account.name": "deployer"}}
        self._create(f"{self._core}/secrets", "token", account, type="kubernetes.io/service-account-token")
        self._create(f"{self._apps}/deployments", "web", metadata(), spec=workload_spec("web", choices.randint(1, 2)))
        if choices.random() < 0.3:
            self._create(f"{self._apps}/statefulsets", "db", metadata(), spec=workload_spec("db", 1))
        port = {"port": 80, "nodePort": 30000 + self.number % 2700}
        service = {"type": "NodePort", "selector": {"app": "web"}, "ports": [port]}
        self._create(f"{self._core}/services", "web", metadata(), spec=service)
        self._add_storage()

    def _add_storage(self) -> None:
        access = {"accessModes": ["ReadWriteOnce"], "storageClassName": self.tag}
        disk = {"capacity": {"storage": "1Gi"}, "hostPath": {"path": "/nonexistent"}}
        with contextlib.suppress(urllib.error.HTTPError):
            # The volume outlives the namespace, so it exists when the application is deployed again.
            self._create(VOLUMES, self.tag, {"finalizers": ["kubernetes.io/pv-protection"]}, spec=access | disk)
        claims = f"{self._core}/persistentvolumeclaims"
        protected = {"finalizers": ["kubernetes.io/pvc-protection"]}
        self._create(claims, "disk", protected, spec=access | {"resources": {"requests": {"storage": "1Gi"}}})
        if self._mishap == self._delete_in_use:
            use = {"nodeName": NODE, "tolerations": [{"operator": "Exists"}]}
            volumes = {"volumes": [{"name": "disk", "persistentVolumeClaim": {"claimName": "disk"}}]}
            spec = pod_spec("app:1") | use | volumes
            wait_for("the pod is accepted", lambda: self._create(f"{self._core}/pods", "user", spec=spec))

    def _helm(self, *arguments: str) -> None:
        helm = os.environ.get("HELM", "helm")
        run(helm, "--kubeconfig=kubeconfig", f"--namespace={self._release_namespace}", *arguments)

    def _install(self) -> None:
        def inside(version: str, kind: str, **fields: Any) -> Object:
            return {"apiVersion": version, "kind": kind, "metadata": {"name": "chart", "namespace": self.tag}, **fields}

        objects = [
            inside("v1", "Secret", stringData={"password": "{{ randAlphaNum 8 }}"}),
            inside("v1", "ConfigMap", data={"revision": "{{ .Release.Revision }}"}),
            inside("v1", "ServiceAccount"),
            inside("v1", "Service", spec={"selector": {"app": "chart"}, "ports": [{"port": 80}]}),
            inside("apps/v1", "Deployment", spec=workload_spec("chart", 1)),
            {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": self.tag}},
            *[{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.tag}}] * self._owns_namespace,
        ]
        chart = Path(f"chart-{self.tag}")
        (chart / "templates").mkdir(parents=True)
        (chart / "Chart.yaml").write_text("{apiVersion: v2, name: app, version: 1.0.0}")
        (chart / "templates/all.yaml").write_text("\n---\n".join(map(json.dumps, objects)))
        for verb in ["install", "upgrade"][: self._random.randint(1, 2)]:
            self._helm(verb, "app", f"./{chart}", "--disable-openapi-validation")

    def _select(self, name: str) -> list[str]:
        return [f"--k8s-namespace={self.tag}", f"--k8s-object={name}"]

    def _targets(self) -> dict[str, str]:
        """Maps names in several spellings of kubectl to their paths."""
        return {
            f"cart.{self.group}/first": f"{self._carts}/first",
            f"ct.{self.group}/second": f"{self._carts}/second",
            "cm/settings": f"{self._core}/configmaps/settings",
            "Secret/login": f"{self._core}/secrets/login",
            "deployments.apps/web": f"{self._apps}/deployments/web",
            "svc/web": f"{self._core}/services/web",
            "sa/deployer": f"{self._core}/serviceaccounts/deployer",
            "pvc/disk": f"{self._core}/persistentvolumeclaims/disk",
        }

    def _delete_object(self) -> list[str]:
        name, path = self._random.choice(list(self._targets().items()))
        policy = self._random.choice(["Background", "Background", "Foreground", "Orphan"])
        self.description = f"delete {name} ({policy})"
        self._api.request("DELETE", path, {"propagationPolicy": policy})
        return self._select(name)

    def _delete_in_use(self) -> list[str]:
        in_use = [("pvc/disk", self._targets()["pvc/disk"]), (f"pv/{self.tag}", f"{VOLUMES}/{self.tag}")]
        name, path = self._random.choice(in_use)
        self.description = f"delete {name} in use"
        self._api.request("DELETE", path)
        return self._select(name)

    def _delete_definition(self) -> list[str]:
        self.description = "delete the CRD"
        self._api.request("DELETE", f"{DEFINITIONS}/carts.{self.group}")
        return [f"--k8s-object=crd/carts.{self.group}"]

    def _delete_namespace(self) -> list[str]:
        self.description += "delete the namespace" + ", which gets stuck" * self.is_stuck
        self._api.request("DELETE", self._core)
        return [f"--k8s-namespace={self.tag}"]

    def _uninstall(self) -> list[str]:
        self.description = f"uninstall from {self._release_namespace}"
        self._helm("uninstall", "app")
        if not self._owns_namespace and self._random.random() < 0.5:
            self.description += " and "
            self._delete_namespace()
        return [f"--k8s-namespace={self.tag}"]

    def _overwrite(self) -> list[str]:
        edits = {
            f"cart.{self.group}/first": {"spec": {"size": 0}},
            "cm/settings": {"data": {"color": None}},
            "Secret/login": {"stringData": {"password": "oops"}},
            "deployments.apps/web": {"spec": {"replicas": 0}},
            "svc/web": {"spec": {"selector": {"app": "oops"}}},
        }
        name, edit = self._random.choice(list(edits.items()))
        self.description = f"overwrite {name}"
        self._api.request("PATCH", self._targets()[name], edit)
        return self._select(name)

    def _create_again(self) -> list[str]:
        def create_when_gone(create: Callable[[], Object]) -> None:
            # Until the old object is gone, the API server responds with a conflict.
            wait_for("the object is created again", create, seconds=600)

        if self._random.random() < 0.3:
            self.description = "create the Secret again"
            self._api.request("DELETE", f"{self._core}/secrets/login")
            create_when_gone(lambda: self._create(f"{self._core}/secrets", "login", stringData={"password": "new"}))
            return self._select("secret/login")
        selection = self._delete_namespace()
        self.description += " and create it again"
        create_when_gone(lambda: self._create("/api/v1/namespaces", self.tag))
        self._deploy("generated")
        return selection
