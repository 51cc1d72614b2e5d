"""Uses a cluster through python-etcd3, gRPC's C core and Patroni, and prints the lines that ClientProgram reads.

Usage: grpc_clients.py NAME URL,...
"""

import logging
import os
import sys
import threading
import time

import etcd3
import grpc
from patroni.dcs.etcd3 import Etcd3

NAME = sys.argv[1]
ADDRESSES = [url.removeprefix("http://") for url in sys.argv[2].split(",")]
TIMEOUT = 5
PAUSE = 0.25


def report(operation, started, error=None):
    detail = " ".join(repr(error).split())
    os.write(1, f"{'FAILED' if error else 'ok'} {operation} {int(started * 1000)} {detail[:300]}\n".encode())


def repeat(operation, call, pause=PAUSE):
    def loop():
        while True:
            started = time.time()
            try:
                call()
                report(operation, started)
            except Exception as error:  # noqa: BLE001 (each client has its own errors)
                report(operation, started, error)
            time.sleep(pause)

    threading.Thread(target=loop).start()


def use_python_etcd3():
    """This client knows only one endpoint."""
    host, port = ADDRESSES[0].split(":")
    client = etcd3.client(host, int(port), timeout=TIMEOUT)
    repeat("python-etcd3/put", lambda: client.put("counter", "value"))
    repeat("python-etcd3/read", lambda: client.get("counter"))

    def on_response(response):
        error = response if isinstance(response, Exception) else None
        if error or response.events:
            report("python-etcd3/quiet-watch", time.time(), error)

    client.add_watch_callback("quiet", on_response)


def use_c_core(policy):
    options = [("grpc.lb_policy_name", policy), ("grpc.use_local_subchannel_pool", 1)]
    kv = etcd3.etcdrpc.KVStub(grpc.insecure_channel("ipv4:" + ",".join(ADDRESSES), options))
    repeat(f"{policy}/put", lambda: kv.Put(etcd3.etcdrpc.PutRequest(key=b"counter"), TIMEOUT))
    repeat(f"{policy}/read", lambda: kv.Range(etcd3.etcdrpc.RangeRequest(key=b"counter"), TIMEOUT))


def use_patroni():
    """Does what a primary does in each cycle. After a failed one, Patroni demotes PostgreSQL."""
    config = {"hosts": ADDRESSES, "use_proxies": len(ADDRESSES) == 1, "ttl": 30, "retry_timeout": 10, "loop_wait": 10}
    store = Etcd3({**config, "name": "primary", "scope": NAME, "namespace": "/service/"})
    store._client.set_base_uri(f"http://{ADDRESSES[0]}")
    store.get_cluster()
    store.attempt_to_acquire_leader()

    def cycle():
        store._last_lease_refresh = 0
        store.get_cluster()
        if not store.update_leader(None):
            raise RuntimeError("the leader key was not renewed")

    repeat("patroni/cycle", cycle, pause=1)


logging.disable()
if len(ADDRESSES) == 1:
    use_python_etcd3()
use_c_core("pick_first")
use_c_core("round_robin")
use_patroni()

# The thread pools of the clients stop working when the main thread ends.
threading.Event().wait()
