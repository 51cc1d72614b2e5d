#!/usr/bin/python3
"""Compares the costs of moderate write loads, and of reads that skip many keys, on three members without TLS.

    bench/moderate.py ~/.cache/netcd/etcd/3.5.30 artifacts/netcd
    bench/moderate.py OLD NEW --parts reads --rounds 1

Each argument is a directory with etcd. The servers alternate, and the report is a Markdown table of the medians. It
needs Linux, strace, Debian's python3-etcd3, and a TMPDIR on a disk.
"""

import argparse
import contextlib
import functools
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

import grpc  # type: ignore
from etcd3 import etcdrpc  # type: ignore
from quiet import CLIENT_PORT, HOSTS, cluster, counters

SECONDS = 5
OPERATIONS_PER_TXN = 125

Costs = Iterator[tuple[str, float]]


class Leader:
    """A client of the leader, which measures the whole cluster."""

    def __init__(self, pids: list[int]) -> None:
        for pid, host in list(zip(pids, HOSTS, strict=True)) * 100:
            self.channel = grpc.insecure_channel(f"{host}:{CLIENT_PORT}")
            ask = etcdrpc.MaintenanceStub(self.channel).Status
            status = ask(etcdrpc.StatusRequest(), wait_for_ready=True, timeout=60)
            if status.leader == status.header.member_id:
                self.pids = [pid, *(other for other in pids if other != pid)]
                self.kv = etcdrpc.KVStub(self.channel)
                return
            time.sleep(0.1)
        sys.exit("The cluster did not start.")

    def cpu(self, work: Callable[[], object], count: int = 1) -> float:
        """Returns the members' CPU microseconds for each repetition."""
        before = counters(self.pids)[0]
        for _ in range(count):
            work()
        return (counters(self.pids)[0] - before) * 1e6 / count

    def put_steadily(self, rate: int) -> None:
        start, calls = time.monotonic(), []
        for number in range(rate * SECONDS):
            time.sleep(max(0, start + number / rate - time.monotonic()))
            request = etcdrpc.PutRequest(key=b"k%d" % (number % 1000), value=bytes(256))
            calls.append(self.kv.Put.future(request, timeout=30))
        for call in calls:
            call.result()

    def fill(self, prefix: bytes, count: int) -> None:
        for first in range(0, count, OPERATIONS_PER_TXN):
            keys = (b"%s%016x" % (prefix, n) for n in range(first, first + OPERATIONS_PER_TXN))
            self.kv.Txn(etcdrpc.TxnRequest(success=[{"request_put": {"key": key}} for key in keys]), timeout=60)

    def lock(self, name: bytes, lease: int) -> None:
        # python3-etcd3 lacks the Lock service, so these are the encoded requests for a short name and lease ID.
        service = "/v3lockpb.Lock/"
        key = b"%s/%x" % (name, lease)
        self.channel.unary_unary(service + "Lock")(bytes([10, len(name), *name, 16, lease]), timeout=60)
        self.channel.unary_unary(service + "Unlock")(bytes([10, len(key), *key]), timeout=60)


def writes(leader: Leader) -> Costs:
    leader.put_steadily(200)
    for rate in (1000, 100):
        cost = leader.cpu(functools.partial(leader.put_steadily, rate)) / (rate * SECONDS)
        yield f"Put, {rate:,} per second | CPU µs", cost
    for role, pid in zip(("leader", "follower"), leader.pids, strict=False):
        command = ["strace", "-f", "-c", "-U", "calls,name", "-o", "calls", "-p", str(pid)]
        with subprocess.Popen(command, stderr=subprocess.PIPE) as strace:
            if strace.stderr is None or b"attached" not in strace.stderr.readline():
                sys.exit("strace cannot attach to the member. Run this as root.")
            leader.put_steadily(100)
            strace.send_signal(signal.SIGINT)
            strace.communicate()
        lines = pathlib.Path("calls").read_text().splitlines()
        print(f"  {role}:", *" ".join(lines[2:10]).split(), file=sys.stderr)
        yield f"Put, 100 per second | System calls at the {role}", int(lines[-1].split()[0]) / (100 * SECONDS)


def reads(leader: Leader) -> Costs:
    lease = etcdrpc.LeaseStub(leader.channel).LeaseGrant(etcdrpc.LeaseGrantRequest(ID=1, TTL=3600)).ID

    def cost(call: Callable[[], object]) -> float:
        # The members first finish the commits and collections that the preparation has caused.
        time.sleep(5)
        return statistics.median(leader.cpu(call, 20) for _ in range(5))

    for count in (100_000, 1_000_000):
        name = b"%d" % count
        keys = {"key": name + b"/", "range_end": name + b"0"}
        size = f"{count:,} keys | CPU µs"
        leader.fill(keys["key"], count)
        last = etcdrpc.RangeRequest(**keys, limit=1, sort_order="DESCEND")
        yield f"Last key, {size}", cost(functools.partial(leader.kv.Range, last))
        yield f"Count, {size}", cost(functools.partial(leader.kv.Range, etcdrpc.RangeRequest(**keys, count_only=True)))
        leader.kv.DeleteRange(etcdrpc.DeleteRangeRequest(**keys), timeout=120)
        yield f"Lock after earlier holders, {size}", cost(functools.partial(leader.lock, name, lease))
        leader.kv.Put(etcdrpc.PutRequest(key=name + b"/z"))
        first = etcdrpc.RangeRequest(**keys, limit=1)
        yield f"First key after deleted ones, {size}", cost(functools.partial(leader.kv.Range, first))


PARTS = {"writes": writes, "reads": reads}


def measure(programs: str, parts: list[str]) -> dict[str, float]:
    print(f"Measuring {programs}", file=sys.stderr)
    with cluster(programs, scheme="http") as pids:
        leader = Leader(pids)
        return {name: cost for part in parts for name, cost in PARTS[part](leader)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", nargs="+", type=os.path.abspath, help="directories with etcd")
    parser.add_argument("--rounds", type=int, default=3, help="rounds for each server (default: 3)")
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=list(PARTS), help="what to measure")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as work, contextlib.chdir(work):
        rounds = [[measure(programs, options.parts) for programs in options.programs] for _ in range(options.rounds)]
    names = [os.path.basename(programs) for programs in options.programs]
    print(f"| Work | Cost | {' | '.join(names)} | Last to first |\n|---|---|{'---:|' * (len(names) + 1)}")
    for name in rounds[0][0]:
        medians = [statistics.median(costs[name] for costs in side) for side in zip(*rounds, strict=True)]
        print(f"| {name} | {' | '.join(f'{cost:,.0f}' for cost in medians)} | **{medians[-1] / medians[0]:.2f}** |")


if __name__ == "__main__":
    main()
