#!/usr/bin/python3
"""Compares reads from a database that is four times as large as its page cache, on a disk that takes 5 ms for a read.

    bench/cold_reads.py ~/.cache/netcd/etcd/3.5.30 artifacts/netcd

The leader of three members has that disk, except for its WAL. Eight clients read random keys from it, another reads one
cached key with pauses of 5 ms, and another writes with pauses of 20 ms. The values that were loaded first are evicted
first. Each argument is a directory with etcd. The servers alternate, and the report is a Markdown table of the medians.
It needs Linux 5.10, root, /dev/fuse, and Debian's python3-etcd3 and python3-fusepy.
"""

import argparse
import contextlib
import multiprocessing
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

import grpc  # type: ignore
import slow_volume
from etcd3 import etcdrpc  # type: ignore

HOSTS = [f"127.77.{os.getpid() % 256}.{n}" for n in (1, 2, 3)]
CLIENT_PORT, PEER_PORT = 23790, 23800
KEYS, KEYS_PER_TXN, READERS = 48_000, 125, 8
DELAY, SECONDS, WARM_UP_SECONDS = 0.005, 6, 6
VALUE = slow_volume.EVICTABLE * 150

# gRPC does not survive a fork.
PROCESSES = multiprocessing.get_context("spawn")


@contextlib.contextmanager
def cluster(programs: str, first_flags: list[str]) -> Iterator[list[int]]:
    """Runs three members, and yields their process IDs. The first one gets the extra flags."""
    peers = "--initial-cluster=" + ",".join(f"{host}=http://{host}:{PEER_PORT}" for host in HOSTS)
    environment = {"PATH": os.environ["PATH"], "DOTNET_ROOT": os.environ.get("DOTNET_ROOT", "")}
    with tempfile.TemporaryDirectory() as data, contextlib.ExitStack() as stack:
        pids = []
        for host in HOSTS:
            flags = [f"--name={host}", f"--data-dir={data}/{host}", peers]
            flags += [f"--{kind}-client-urls=http://{host}:{CLIENT_PORT}" for kind in ("listen", "advertise")]
            flags += [f"--{kind}-peer-urls=http://{host}:{PEER_PORT}" for kind in ("listen", "initial-advertise")]
            flags += first_flags if host == HOSTS[0] else []
            member = subprocess.Popen([f"{programs}/etcd", *flags], env=environment, stderr=subprocess.DEVNULL)
            stack.enter_context(member)
            stack.callback(member.kill)
            pids.append(member.pid)
        yield pids


def status_of(host: str) -> etcdrpc.StatusResponse:
    with grpc.insecure_channel(f"{host}:{CLIENT_PORT}") as channel:
        return etcdrpc.MaintenanceStub(channel).Status(etcdrpc.StatusRequest(), wait_for_ready=True, timeout=60)


def prepare() -> None:
    """Fills the database, and makes the first member the leader."""
    with grpc.insecure_channel(f"{HOSTS[0]}:{CLIENT_PORT}") as channel:
        kv = etcdrpc.KVStub(channel)
        for first in range(0, KEYS, KEYS_PER_TXN):
            puts = [{"request_put": {"key": b"%d" % key, "value": VALUE}} for key in range(first, first + KEYS_PER_TXN)]
            kv.Txn(etcdrpc.TxnRequest(success=puts), wait_for_ready=True, timeout=60)

        # The first two keep the cached key off the pages that are evicted.
        for key, size in ((b"gap1", 3000), (b"gap2", 3000), (b"cached", 900)):
            kv.Put(etcdrpc.PutRequest(key=key, value=bytes(size)), timeout=60)
        etcdrpc.MaintenanceStub(channel).Hash(etcdrpc.HashRequest(), timeout=60)
    own = status_of(HOSTS[0])
    leader = next(host for host in HOSTS if status_of(host).header.member_id == own.leader)
    with grpc.insecure_channel(f"{leader}:{CLIENT_PORT}") as channel:
        etcdrpc.MaintenanceStub(channel).MoveLeader(etcdrpc.MoveLeaderRequest(targetID=own.header.member_id))


def run_client(host: str, kind: str, start: float) -> list[float]:
    """Returns the milliseconds of each call after the start."""
    with grpc.insecure_channel(f"{host}:{CLIENT_PORT}") as channel:
        kv = etcdrpc.KVStub(channel)
        calls: dict[str, tuple[float, Callable[[], object]]] = {
            "random": (0, lambda: kv.Range(etcdrpc.RangeRequest(key=b"%d" % random.randrange(KEYS)), timeout=30)),
            "cached": (0.005, lambda: kv.Range(etcdrpc.RangeRequest(key=b"cached"), timeout=30)),
            "writer": (0.02, lambda: kv.Put(etcdrpc.PutRequest(key=b"written", value=bytes(900)), timeout=30)),
        }
        pause, call = calls[kind]
        times = []
        while (began := time.monotonic()) < start + SECONDS:
            call()
            if began > start:
                times.append((time.monotonic() - began) * 1e3)
            time.sleep(pause)
        return times


def run_clients() -> dict[str, float]:
    kinds = ["cached", "writer", *["random"] * READERS]
    term = status_of(HOSTS[0]).raftTerm
    with PROCESSES.Pool(len(kinds)) as pool:
        start = time.monotonic() + WARM_UP_SECONDS
        cached, _, *readers = pool.starmap(run_client, [(HOSTS[0], kind, start) for kind in kinds], chunksize=1)
    cold = [milliseconds for reader in readers for milliseconds in reader]
    return {
        "Random keys, reads per second": len(cold) / SECONDS,
        "Random keys, % slower than the disk": 100 * sum(took > DELAY * 1e3 for took in cold) / len(cold),
        "Random keys, p99 ms": statistics.quantiles(cold, n=100)[-1],
        "Cached key, p99 ms": statistics.quantiles(cached, n=100)[-1],
        "Elections": status_of(HOSTS[0]).raftTerm - term,
    }


def start_process(stack: contextlib.ExitStack, target: Callable[..., None], *arguments: object) -> Callable[[], bool]:
    """Runs a function until the stack ends, and returns a check of whether it still runs."""
    process = PROCESSES.Process(target=target, args=arguments)
    process.start()
    stack.callback(process.join)
    stack.callback(process.kill)
    return process.is_alive


def measure(programs: str) -> dict[str, float]:
    print(f"Measuring {programs}", file=sys.stderr)
    delay, loaded = PROCESSES.Value("d", 0), PROCESSES.SimpleQueue()
    with contextlib.ExitStack() as stack:
        files, volume, wal = (stack.enter_context(tempfile.TemporaryDirectory()) for _ in range(3))
        stack.callback(subprocess.run, ["umount", "--lazy", volume])
        is_mounting = start_process(stack, slow_volume.mount, files, volume, delay, loaded)
        while not os.path.ismount(volume):
            if not is_mounting():
                sys.exit("The slow volume cannot be mounted.")
            time.sleep(0.1)
        flags = [f"--data-dir={volume}", f"--wal-dir={wal}/wal"]
        pid = stack.enter_context(cluster(programs, flags))[0]
        prepare()
        pages = status_of(HOSTS[0]).dbSize // slow_volume.PAGE // 4
        is_evicting = start_process(stack, slow_volume.limit_cache, f"{volume}/member/snap/db", pid, pages, loaded)
        delay.value = DELAY
        results = run_clients()
        if not is_evicting():
            sys.exit("The cache could not be limited.")
        return results


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", nargs="+", type=os.path.abspath, help="directories with etcd")
    parser.add_argument("--rounds", type=int, default=3, help="rounds for each server (default: 3)")
    options = parser.parse_args()
    rounds = [[measure(programs) for programs in options.programs] for _ in range(options.rounds)]
    names = [os.path.basename(programs) for programs in options.programs]
    print(f"| Result | {' | '.join(names)} |\n|---|{'---:|' * len(names)}")
    for name in rounds[0][0]:
        combine = sum if name == "Elections" else statistics.median
        cells = (combine([results[name] for results in side]) for side in zip(*rounds, strict=True))
        print(f"| {name} | {' | '.join(f'{cell:,.1f}' for cell in cells)} |")


if __name__ == "__main__":
    main()
