"""Runs the cycle of a Patroni primary, and prints the lines that ClientProgram reads, with its configuration.

Usage: patroni_primary.py NAME URL,... PASSWORD [DIRECTORY]
DIRECTORY has another version of Patroni than the installed one.
"""

import importlib
import inspect
import json
import logging
import sys
import time
from typing import Any

NAME, URLS, PASSWORD = sys.argv[1:4]


def connect() -> Any:
    sys.path[:0] = sys.argv[4:]
    hosts = [url.removeprefix("http://") for url in URLS.split(",")]
    config = {"hosts": hosts, "ttl": 30, "retry_timeout": 10, "loop_wait": 10, "name": "primary", "scope": NAME}
    config["namespace"] = "/service/"
    if PASSWORD:
        # Patroni 3.0 would list the members without its login, which current versions of etcd refuse too.
        config |= {"username": "root", "password": PASSWORD, "use_proxies": True}
    store = importlib.import_module("patroni.dcs.etcd3").Etcd3

    # Patroni 3.3 added a parameter for Citus.
    if "mpp" in inspect.signature(store).parameters:
        return store(config, importlib.import_module("patroni.postgresql.mpp").Null())
    return store(config)


def cycle(store: Any) -> str:
    """Renews the leader key. After a failure, Patroni demotes PostgreSQL."""
    store._last_lease_refresh = 0
    cluster = store.get_cluster()
    if cluster.is_unlocked():
        is_leader = store.attempt_to_acquire_leader()
    elif "cluster" in inspect.signature(store.update_leader).parameters:
        is_leader = store.update_leader(cluster, None)
    else:
        is_leader = store.update_leader(None)
    if not is_leader:
        raise RuntimeError("the leader key was not renewed")
    return json.dumps(cluster.config.data)


def main() -> None:
    logging.disable()
    store = connect()
    while True:
        started = int(time.time() * 1000)
        try:
            print("ok", NAME, started, cycle(store), flush=True)
        except Exception as error:  # noqa: BLE001 (Patroni also survives every error of a cycle)
            print("FAILED", NAME, started, " ".join(repr(error).split()), flush=True)
        time.sleep(0.25)


main()
