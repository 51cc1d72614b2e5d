"""Describes what the API server shows, in a form in which two states are equal if a user would call them the same."""

import collections
import json
from collections.abc import Iterator
from typing import Any

from control_plane import ApiServer
from undo_seeds import DEFINITIONS, ROLES, Object

CORE = ["namespaces", "configmaps", "secrets", "serviceaccounts", "services", "endpoints", "pods"]
RESOURCES = [
    *(f"/api/v1/{name}" for name in (*CORE, "persistentvolumeclaims", "persistentvolumes")),
    *(f"/apis/apps/v1/{name}" for name in ("deployments", "replicasets", "statefulsets", "controllerrevisions")),
    "/apis/discovery.k8s.io/v1/endpointslices",
    "/apis/networking.k8s.io/v1/ipaddresses",
    ROLES,
]
# The controllers make these, and may replace one with an equivalent one of another name or UID.
GENERATED = {"pods", "replicasets", "controllerrevisions", "endpoints", "endpointslices", "ipaddresses"}


def objects(api: ApiServer) -> Iterator[tuple[str, Object]]:
    """Yields each object with the path of its resource."""
    definitions = api.request("GET", DEFINITIONS)["items"]
    yield from ((DEFINITIONS, item) for item in definitions)
    for path in RESOURCES + [f"/apis/{item['spec']['group']}/v1/carts" for item in definitions]:
        try:
            yield from ((path, item) for item in api.request("GET", path)["items"])
        except OSError:
            # A definition may have gone since it was listed. Its objects then count as missing.
            if path in RESOURCES:
                raise


def describe(resource: str, item: Object) -> tuple[str, Any]:
    """Returns a name and everything that must be the same. That includes the UID, unless a controller made it."""
    metadata = item["metadata"]
    owners, place = metadata.get("ownerReferences", []), f"{resource} {metadata.get('namespace', '')}"
    is_leaving = "deletionTimestamp" in metadata
    if resource in GENERATED and (owners or resource != "pods"):
        spec = item.get("spec", {})
        containers = spec.get("template", {}).get("spec", spec).get("containers", [])
        label = metadata.get("labels", {}).get("app") or (owners[0]["name"] if owners else metadata["name"])
        content = [[it["image"] for it in containers], spec.get("replicas"), spec.get("parentRef")]
        return f"{place}/{label}", [content, [it["kind"] for it in owners], is_leaving]
    kept = {field: metadata.get(field) for field in ("labels", "finalizers", "ownerReferences")}
    annotations = metadata.get("annotations", {})
    kept["annotations"] = {key: value for key, value in annotations.items() if not key.startswith("deployment.")}
    kept["uid"] = None if metadata["name"] == "kube-root-ca.crt" else metadata["uid"]
    content = {field: value for field, value in item.items() if field not in ("metadata", "status")}
    return f"{place}/{metadata['name']}", [kept, content, item.get("status", {}).get("phase"), is_leaving]


def state(api: ApiServer) -> dict[str, collections.Counter[tuple[str, str]]]:
    """Returns the objects of each tag."""
    found: dict[str, collections.Counter[tuple[str, str]]] = collections.defaultdict(collections.Counter)
    listed = list(objects(api))
    addresses = {item["spec"].get("clusterIP") for path, item in listed if path.endswith("/services")}
    for path, item in listed:
        metadata, spec = item["metadata"], item.get("spec", {})
        # The API server frees the address of a replaced Service in its periodic repair, which takes minutes.
        if path.endswith("/ipaddresses") and metadata["name"] not in addresses:
            continue
        home = metadata.get("namespace") or spec.get("parentRef", {}).get("namespace") or metadata["name"]
        tag = home.removeprefix("carts.").split(".")[0].removesuffix("-other")
        name, content = describe(path.rsplit("/", 1)[1], item)
        found[tag][name, json.dumps(content, sort_keys=True)] += 1
    return found
