#!/usr/bin/python3
"""Compares what a quiet cluster costs: three members with mutual TLS, and one client that calls a follower.

    bench/quiet.py --etcd ~/.cache/netcd/etcd/3.5.30 --netcd artifacts/netcd
    bench/quiet.py --etcd OLD --netcd NEW --rows 'idle|metrics' --rounds 1

Each argument is a directory with etcd and etcdctl. The servers alternate, and the report is a Markdown table of the
medians. It needs Linux, openssl, Debian's python3-etcd3, and a TMPDIR on a disk.
"""

import argparse
import base64
import contextlib
import http.client
import json
import os
import pathlib
import queue
import re
import ssl
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence

import grpc  # type: ignore
from etcd3 import etcdrpc  # type: ignore

HOSTS = [f"127.77.{os.getpid() % 256}.{n}" for n in (1, 2, 3)]
CLIENT_PORT, PEER_PORT = 23790, 23800
ENVIRONMENT = {"PATH": os.environ["PATH"], "DOTNET_ROOT": os.environ.get("DOTNET_ROOT", "")}
PACED_PUT, COMMAND = "Put of 1 KB, 10 per second", "`etcdctl get`"

Row = tuple[str, int, Callable[[], object]]


def issue(name: str, *options: str) -> None:
    files = ["-subj", f"/CN={name}", "-keyout", f"{name}.key", "-out", f"{name}.crt"]
    command = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", *files, *options]
    subprocess.run(command, check=True, capture_output=True)


@contextlib.contextmanager
def cluster(programs: str, scheme: str = "https", first_flags: Sequence[str] = ()) -> Iterator[list[int]]:
    """Runs three members, and yields their process IDs. The first one gets the extra flags."""
    tls = ["cert-file=member.crt", "key-file=member.key", "trusted-ca-file=ca.crt", "client-cert-auth"]
    shared = [prefix + flag for prefix in ("--", "--peer-") for flag in tls if scheme == "https"]
    shared.append("--initial-cluster=" + ",".join(f"{host}={scheme}://{host}:{PEER_PORT}" for host in HOSTS))

    # Connections between loopback addresses all come from 127.0.0.1, which the certificate includes.
    with tempfile.TemporaryDirectory() as data, contextlib.ExitStack() as stack:
        pids = []
        for host in HOSTS:
            flags = [f"--name={host}", f"--data-dir={data}/{host}", *shared]
            flags += [f"--{kind}-client-urls={scheme}://{host}:{CLIENT_PORT}" for kind in ("listen", "advertise")]
            flags += [f"--{kind}-peer-urls={scheme}://{host}:{PEER_PORT}" for kind in ("listen", "initial-advertise")]
            flags += first_flags if host == HOSTS[0] else ()
            member = subprocess.Popen([f"{programs}/etcd", *flags], env=ENVIRONMENT, stderr=subprocess.DEVNULL)
            stack.enter_context(member)
            stack.callback(member.kill)
            pids.append(member.pid)
        yield pids


class Web:
    """An HTTPS client of one member."""

    def __init__(self, host: str, curve: str = "prime256v1") -> None:
        tls = ssl.create_default_context(cafile="ca.crt")
        tls.load_cert_chain("member.crt", "member.key")
        # The curve changes the cost of a handshake, and would otherwise depend on the machine's openssl.cnf.
        tls.set_ecdh_curve(curve)
        self.connection = http.client.HTTPSConnection(host, CLIENT_PORT, context=tls, timeout=30)

    def call(self, path: str, reconnect: bool = False, **fields: bytes | int) -> bytes:
        if reconnect:
            self.connection.close()
        body = json.dumps(fields, default=lambda data: base64.b64encode(data).decode())
        is_rpc = path.startswith("/v3/")
        self.connection.request("POST" if is_rpc else "GET", path, body.encode() if is_rpc else None)
        response = self.connection.getresponse()
        if response.status != 200:
            raise OSError(f"{path} returned status {response.status}")
        return response.read()


def find_follower() -> str:
    for host in HOSTS * 100:
        with contextlib.suppress(OSError):
            status = json.loads(Web(host).call("/v3/maintenance/status"))
            if status.get("leader") not in (None, status["header"]["member_id"]):
                return host
        time.sleep(0.2)
    sys.exit("The cluster did not start.")


def rows(programs: str, host: str) -> Iterator[Row]:
    """Yields each row's name, its number of calls, and the call."""
    files = [pathlib.Path(name).read_bytes() for name in ("ca.crt", "member.key", "member.crt")]
    with grpc.secure_channel(f"{host}:{CLIENT_PORT}", grpc.ssl_channel_credentials(*files)) as channel:
        kv, leases, web, value = etcdrpc.KVStub(channel), etcdrpc.LeaseStub(channel), Web(host), os.urandom(1000)
        lease = leases.LeaseGrant(etcdrpc.LeaseGrantRequest(TTL=600), wait_for_ready=True, timeout=30).ID
        requests: queue.Queue[object] = queue.Queue()
        renewals = leases.LeaseKeepAlive(iter(requests.get, None))

        def put(key: bytes = b"k", pause: float = 0) -> None:
            kv.Put(etcdrpc.PutRequest(key=key, value=value), timeout=30)
            time.sleep(pause)

        def renew() -> None:
            requests.put(etcdrpc.LeaseKeepAliveRequest(ID=lease))
            next(renewals)

        for number in range(1000):
            put(b"a%04d" % number)
        put(pause=5)
        yield "Idle second", 8, lambda: time.sleep(1)
        yield PACED_PUT, 80, lambda: put(pause=0.1)
        yield "Put", 500, put
        yield "Get", 1000, lambda: kv.Range(etcdrpc.RangeRequest(key=b"k"))
        yield "List of 1 MB", 100, lambda: kv.Range(etcdrpc.RangeRequest(key=b"a", range_end=b"b"))
        yield "Lease renewal", 500, renew
        requests.put(None)
    yield "JSON put", 500, lambda: web.call("/v3/kv/put", key=b"k", value=value)
    yield "JSON get", 1000, lambda: web.call("/v3/kv/range", key=b"k")
    yield "JSON list of 1 MB", 50, lambda: web.call("/v3/kv/range", key=b"a", range_end=b"b")
    yield "JSON lease renewal", 500, lambda: web.call("/v3/lease/keepalive", ID=lease)
    yield "JSON get on a new connection", 100, lambda: web.call("/v3/kv/range", reconnect=True, key=b"k")
    yield "Health check on a new connection", 100, lambda: web.call("/health", reconnect=True)
    p384 = Web(host, "secp384r1")
    yield "Health check on a new connection with P-384", 100, lambda: p384.call("/health", reconnect=True)
    yield "Scrape of `/metrics`", 100, lambda: web.call("/metrics")
    get = [f"{programs}/etcdctl", "get", "k", f"--endpoints=https://{host}:{CLIENT_PORT}"]
    get += ["--cacert=ca.crt", "--cert=member.crt", "--key=member.key"]
    yield COMMAND, 20, lambda: subprocess.run(get, env=ENVIRONMENT, check=True, stdout=subprocess.DEVNULL)


def counters(pids: list[int]) -> tuple[float, float, float]:
    """Returns the members' CPU seconds, the bytes that they have written, and the time."""
    # See clock_getcpuclockid(3), which Python does not offer.
    cpu = sum(time.clock_gettime((~pid << 3) | 2) for pid in pids)
    lines = [line for pid in pids for line in pathlib.Path(f"/proc/{pid}/io").read_text().splitlines()]
    return cpu, sum(int(line.split()[1]) for line in lines if line.startswith("write_bytes")), time.monotonic()


def measure(programs: str, pattern: str) -> dict[str, float]:
    print(f"Measuring {programs}", file=sys.stderr)
    costs = {}
    with cluster(programs) as pids:
        for name, count, call in rows(programs, find_follower()):
            if not re.search(pattern, name, re.IGNORECASE):
                continue
            call()
            before = counters(pids)
            for _ in range(count):
                call()
            cpu, written, elapsed = ((end - start) / count for start, end in zip(before, counters(pids), strict=True))
            if name == COMMAND:
                costs[f"{name} | Elapsed ms"] = elapsed * 1e3
            else:
                costs[f"{name} | CPU µs"] = cpu * 1e6
            if name == PACED_PUT:
                costs[f"{name} | KB written"] = written / 1e3
    return costs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--etcd", required=True, type=os.path.abspath, help="the programs to compare with")
    parser.add_argument("--netcd", required=True, type=os.path.abspath, help="the programs to measure")
    parser.add_argument("--rounds", type=int, default=3, help="rounds for each server (default: 3)")
    parser.add_argument("--rows", default="", help="regular expression that selects rows")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as work, contextlib.chdir(work):
        issue("ca")
        addresses = "subjectAltName=" + ",".join(f"IP:{host}" for host in ["127.0.0.1", *HOSTS])
        leaf = ["-addext", addresses, "-addext", "basicConstraints=CA:FALSE"]
        issue("member", "-CA", "ca.crt", "-CAkey", "ca.key", *leaf)
        servers = (options.etcd, options.netcd)
        rounds = [[measure(programs, options.rows) for programs in servers] for _ in range(options.rounds)]
    print("| Work | Cost | etcd | netcd | Ratio |\n|---|---|---:|---:|---:|")
    for name in rounds[0][0]:
        etcd, netcd = (statistics.median(costs[name] for costs in side) for side in zip(*rounds, strict=True))
        print(f"| {name} | {etcd:,.0f} | {netcd:,.0f} | **{netcd / etcd:.2f}** |")


if __name__ == "__main__":
    main()
