#!/usr/bin/env python3
"""Measures what clients notice when one member of three crashes, stops, or has a hung or slow disk.

    sudo bench/faults.py --netcd artifacts/netcd/etcd --etcd ~/.cache/netcd/etcd/3.5.30/etcd
    sudo bench/faults.py --netcd artifacts/netcd/etcd --runs 3 --fault kill --flag=--emulated-version=3.5
    bench/faults.py --netcd artifacts/netcd/etcd --etcd ~/.cache/netcd/etcd/3.5.30/etcd --runs 3 --way all

Each run starts a new cluster with default flags on a loopback address of its own. A client starts a put every 10 ms at
a healthy member and every 100 ms at the faulty one, and renews a lease of 5 s at the healthy one. The report is a
Markdown table. The disk faults need root, loop devices, mkfs.ext4, fsfreeze and strace.

With --way, the puts go through each server's own etcdctl, client library, gateway or gRPC proxy, which has the faulty
member first among its endpoints. The libraries start a put every 20 ms, also through the gRPC proxy. A new etcdctl
starts every 200 ms, also through the gateway. "Failing writes" lasts from the fault until the start of the last put
that failed, and 8 s means that it did not end. The libraries need the .NET SDK and Debian's golang-etcd-server-dev.
"""

import argparse
import asyncio
import contextlib
import functools
import itertools
import json
import math
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

FAULTS = {
    "kill": "leader killed",
    "stop": "leader stopped (SIGSTOP)",
    "follower-stop": "follower stopped (SIGSTOP)",
    "leader-hang": "leader's disk hangs",
    "follower-hang": "follower's disk hangs",
    "leader-slow": "leader's sync takes 300 ms",
}
SIGNALS = {"kill": signal.SIGKILL, "stop": signal.SIGSTOP, "follower-stop": signal.SIGSTOP}
WAYS = ["etcdctl", "client", "gateway", "grpc-proxy"]
ROOT = pathlib.Path(__file__).resolve().parent.parent
FAULT_SECONDS = 8
CALL_LIMIT_SECONDS = 8
CLIENT_PORT, PEER_PORT, PROXY_PORT = 23790, 23800, 23810
KEY, LOCK = "aw==", "bG9jaw=="


@dataclass
class Call:
    start: float
    end: float
    succeeded: bool


class Member:
    """A client of one member's JSON gateway that reuses its connections."""

    def __init__(self, host: str, number: int) -> None:
        self.host, self.port = host, CLIENT_PORT + number
        self.idle: list[tuple[asyncio.StreamReader, asyncio.StreamWriter]] = []

    async def call(self, path: str, request: dict[str, Any]) -> dict[str, Any] | None:
        """Returns the response, or None if the call fails."""
        body = json.dumps(request)
        with contextlib.ExitStack() as cleanup, contextlib.suppress(OSError, EOFError, TimeoutError):
            async with asyncio.timeout(CALL_LIMIT_SECONDS):
                reader, writer = self.idle.pop() if self.idle else await asyncio.open_connection(self.host, self.port)
                cleanup.callback(writer.close)
                head = f"POST /v3/{path} HTTP/1.1\r\nHost: {self.host}\r\nContent-Length: {len(body)}\r\n\r\n"
                writer.write((head + body).encode())
                status, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().lower().strip().split("\r\n")
                text = await read_body(reader, dict(line.split(": ", 1) for line in lines))
                cleanup.pop_all()
                self.idle.append((reader, writer))
                return dict(json.loads(text)) if " 200 " in status else None
        return None

    async def repeat(self, path: str, request: dict[str, Any], interval: float, until: float) -> list[Call]:
        """Starts a call at each interval, without waiting for earlier ones."""

        async def timed() -> Call:
            start = time.monotonic()
            response = await self.call(path, request)
            return Call(start, time.monotonic(), response is not None)

        calls = []
        while time.monotonic() < until:
            calls.append(asyncio.create_task(timed()))
            await asyncio.sleep(interval)
        return await asyncio.gather(*calls)


async def read_body(reader: asyncio.StreamReader, headers: dict[str, str]) -> bytes:
    if "content-length" in headers:
        return await reader.readexactly(int(headers["content-length"]))
    body = b""
    while size := int(await reader.readuntil(b"\r\n"), 16):
        body += (await reader.readexactly(size + 2))[:-2]
    while await reader.readuntil(b"\r\n") != b"\r\n":
        pass
    return body


@contextlib.contextmanager
def process(*command: str) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as started:
        try:
            yield started
        finally:
            started.kill()


@contextlib.contextmanager
def commands(enter: list[str], leave: list[str]) -> Iterator[None]:
    subprocess.run(enter, check=True)
    try:
        yield
    finally:
        subprocess.run(leave, check=True)


def mount_new_filesystem(stack: contextlib.ExitStack, disk: pathlib.Path) -> None:
    subprocess.run(["mkfs.ext4", "-q", f"{disk}.img", "512M"], check=True, stdout=subprocess.DEVNULL)
    stack.enter_context(commands(["mount", "-oloop", f"{disk}.img", str(disk)], ["umount", str(disk)]))


def start_member(stack: contextlib.ExitStack, command: list[str], host: str, number: int, disk: pathlib.Path) -> int:
    client, peer = f"http://{host}:{CLIENT_PORT + number}", f"http://{host}:{PEER_PORT + number}"
    flags = {
        "name": number,
        "data-dir": disk / "data",
        "listen-client-urls": client,
        "advertise-client-urls": client,
        "listen-peer-urls": peer,
        "initial-advertise-peer-urls": peer,
        "initial-cluster": ",".join(f"{n}=http://{host}:{PEER_PORT + n}" for n in range(3)),
    }
    return stack.enter_context(process(*command, *(f"--{name}={value}" for name, value in flags.items()))).pid


async def find_leader(members: list[Member]) -> int:
    async with asyncio.timeout(60):
        for member in members:
            while await member.call("kv/put", {"key": KEY}) is None:
                await asyncio.sleep(0.1)
    await asyncio.sleep(2)
    for number, member in enumerate(members):
        status = await member.call("maintenance/status", {})
        if status and status.get("leader") == status["header"]["member_id"]:
            return number
    raise RuntimeError("the cluster has no leader")


async def measure(command: list[str], fault: str, host: str) -> dict[str, float]:
    """Runs one fault and returns the results by the name of the measurement."""
    with contextlib.ExitStack() as stack:
        work = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        disks = [work / str(number) for number in range(3)]
        for disk in disks:
            disk.mkdir()
            if fault.endswith("hang"):
                mount_new_filesystem(stack, disk)
        pids = [start_member(stack, command, host, number, disk) for number, disk in enumerate(disks)]
        members = [Member(host, number) for number in range(3)]
        leader = await find_leader(members)
        victim, healthy = (leader + fault.startswith("follower")) % 3, members[(leader + 2) % 3]
        await healthy.call("lease/grant", {"ID": 1, "TTL": 5})
        await healthy.call("kv/put", {"key": LOCK, "lease": 1})

        start = time.monotonic() + 0.5
        end = start + FAULT_SECONDS
        is_alive = fault not in SIGNALS
        load = asyncio.gather(
            healthy.repeat("kv/put", {"key": KEY}, 0.01, end),
            members[victim].repeat("kv/put", {"key": KEY}, 0.1, end if is_alive else 0),
            renew(healthy, end),
        )
        await asyncio.sleep(0.5)
        if not is_alive:
            os.kill(pids[victim], SIGNALS[fault])
        elif fault.endswith("hang"):
            freeze = commands(["fsfreeze", "-f", str(disks[victim])], ["fsfreeze", "-u", str(disks[victim])])
            await asyncio.to_thread(stack.enter_context, freeze)
        else:
            syncs = "fsync,fdatasync"
            delay = [f"--trace={syncs}", f"--inject={syncs}:delay_enter=300ms"]
            stack.enter_context(process("strace", "-f", *delay, f"--attach={pids[victim]}"))
        good, bad, is_kept = await load
        for _, writer in itertools.chain(*(member.idle for member in members)):
            writer.close()
    return summarize(good, bad, start, end) | {"lease lost (runs)": 0 if is_kept else 1}


@functools.cache
def build_writer(server: str) -> list[str]:
    """Builds the program that writes with a server's own client library, and returns its command."""
    if server == "etcd":
        build = "source scripts/test-tools.sh && debian_go build -o artifacts/writer ./bench/writer"
        subprocess.run(["bash", "-c", build], cwd=ROOT, check=True)
        return [str(ROOT / "artifacts/writer")]
    project = ROOT / "bench/Netcd.Client.Bench"
    subprocess.run(["dotnet", "build", "-c", "Release", "-v", "quiet", project], check=True, stdout=sys.stderr)
    return ["dotnet", str(project / "bin/Release/net10.0/Netcd.Client.Bench.dll"), "write"]


async def write_with_library(command: list[str], calls: list[Call]) -> None:
    writer = await asyncio.create_subprocess_exec(*command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    try:
        while writer.stdout and (line := await writer.stdout.readline()):
            milliseconds, succeeded = line.split()
            calls.append(Call(time.monotonic() - int(milliseconds) / 1000, time.monotonic(), succeeded == b"true"))
        raise RuntimeError(f"{command[0]} has exited")
    finally:
        with contextlib.suppress(ProcessLookupError):
            writer.kill()
        await writer.wait()


async def write_with_etcdctl(command: list[str], calls: list[Call]) -> None:
    async def put() -> None:
        start = time.monotonic()
        with process(*command, "put", "k", "v") as tool:
            while tool.poll() is None and time.monotonic() < start + CALL_LIMIT_SECONDS:
                await asyncio.sleep(0.005)
            calls.append(Call(start, time.monotonic(), tool.returncode == 0))

    async with asyncio.TaskGroup() as puts:
        while True:
            puts.create_task(put())
            await asyncio.sleep(0.2)


async def measure_way(server: str, command: list[str], fault: str, way: str, host: str) -> dict[str, float]:
    """Runs one fault under writes that take one way into the cluster."""
    writer = build_writer(server) if way in ("client", "grpc-proxy") else None
    with contextlib.ExitStack() as stack:
        work = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        pids = [start_member(stack, command, host, number, work / str(number)) for number in range(3)]
        members = [Member(host, number) for number in range(3)]
        victim = (await find_leader(members) + fault.startswith("follower")) % 3
        for _, connection in itertools.chain(*(member.idle for member in members)):
            connection.close()
        endpoints = ",".join(f"{host}:{CLIENT_PORT + (victim + n) % 3}" for n in range(3))
        if way in ("gateway", "grpc-proxy"):
            front = f"{host}:{PROXY_PORT}"
            flags = [f"--data-dir={work}/proxy", f"--advertise-client-url={front}"] if way == "grpc-proxy" else []
            flags += [f"--endpoints={endpoints}", f"--listen-addr={front}"]
            stack.enter_context(process(command[0], way, "start", *flags))
            endpoints = front
        etcdctl = [str(pathlib.Path(command[0]).with_name("etcdctl")), f"--endpoints={endpoints}"]
        calls: list[Call] = []
        async with asyncio.timeout(120), asyncio.TaskGroup() as group:
            load = group.create_task(
                write_with_library([*writer, endpoints], calls) if writer else write_with_etcdctl(etcdctl, calls)
            )
            while not any(call.succeeded for call in calls):
                await asyncio.sleep(0.1)
            await asyncio.sleep(1)
            start = time.monotonic()
            os.kill(pids[victim], SIGNALS[fault])
            await asyncio.sleep(FAULT_SECONDS + CALL_LIMIT_SECONDS)
            load.cancel()
    end = start + FAULT_SECONDS
    failed = [call.start - start for call in calls if not call.succeeded and start < call.start < end]
    return {
        f"{way}: time without writes": summarize(calls, [], start, end)["time without writes"],
        f"{way}: failing writes": 1000 * max(failed, default=0),
    }


async def renew(member: Member, until: float) -> bool:
    """Renews one at a time, at a third of the TTL, as etcd's client does. Returns whether the lease is kept."""
    while time.monotonic() < until:
        await member.call("lease/keepalive", {"ID": 1})
        await asyncio.sleep(5 / 3)
    # Waiting for the other calls to time out first would let the lease expire.
    lock = await member.call("kv/range", {"key": LOCK, "serializable": True})
    return bool(lock and lock.get("kvs"))


def summarize(good: list[Call], bad: list[Call], start: float, end: float) -> dict[str, float]:
    def late_median(calls: list[Call]) -> float:
        return statistics.median(call.end - call.start for call in calls if call.start > (start + end) / 2)

    successes = sorted([start, end, *(call.end for call in good if call.succeeded and start < call.end < end)])
    seconds = {
        "time without writes": max(later - earlier for earlier, later in itertools.pairwise(successes)),
        "slowest call": max(call.end - call.start for call in good),
    }
    if bad:
        seconds |= {"a put at a healthy member": late_median(good), "a put at that member": late_median(bad)}
    return {name: 1000 * value for name, value in seconds.items()}


def cell(name: str, values: list[float]) -> str:
    if name.endswith("(runs)"):
        return f"{sum(values):.0f} of {len(values)}"
    p99 = sorted(values)[math.ceil(0.99 * len(values)) - 1]
    return f"{statistics.median(values):,.0f} ({p99:,.0f})"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--netcd", required=True, help="path of netcd's etcd program")
    parser.add_argument("--etcd", help="path of upstream etcd, which is then measured in turn with netcd")
    parser.add_argument("--runs", type=int, default=20, help="runs for each fault and server (default: 20)")
    parser.add_argument("--fault", action="append", choices=FAULTS, help="fault to measure (default: all)")
    parser.add_argument("--flag", action="append", default=[], help="extra flag for netcd")
    parser.add_argument("--way", action="append", default=[], choices=[*WAYS, "all"], help="way into the cluster")
    options = parser.parse_args()
    ways = WAYS if "all" in options.way else options.way
    faults = options.fault or list(SIGNALS if ways else FAULTS)
    if ways and not SIGNALS.keys() >= set(faults):
        parser.error(f"--way works with these faults: {', '.join(SIGNALS)}")
    if options.runs < 1:
        parser.error("--runs must be at least 1")
    servers = ({"etcd": [options.etcd]} if options.etcd else {}) | {"netcd": [options.netcd, *options.flag]}
    host = f"127.77.{os.getpid() // 250 % 250}.{os.getpid() % 250 + 1}"
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))

    print("| fault | measurement | " + " | ".join(f"{name}: median (p99), ms" for name in servers) + " |")
    print("|---" * (2 + len(servers)) + "|")
    for fault, way in itertools.product(faults, ways or [""]):
        results: dict[str, list[dict[str, float]]] = {name: [] for name in servers}
        for run, name in itertools.product(range(options.runs), servers):
            command = servers[name]
            trial = measure_way(name, command, fault, way, host) if way else measure(command, fault, host)
            results[name].append(asyncio.run(trial))
            rounded = {key: round(value) for key, value in results[name][-1].items()}
            print(f"{fault}, run {run + 1} of {options.runs}, {name}: {rounded}", file=sys.stderr)
        for measurement in results["netcd"][0]:
            cells = [cell(measurement, [result[measurement] for result in runs]) for runs in results.values()]
            print(f"| {FAULTS[fault]} | {measurement} | " + " | ".join(cells) + " |", flush=True)


if __name__ == "__main__":
    main()
