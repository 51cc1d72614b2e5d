#!/usr/bin/env python3
"""Measures etcdctl export and import with keys of 1 KB, and compares an import with etcd's make-mirror.

    bench/transfer.py --netcd artifacts/netcd --etcd ~/.cache/netcd/etcd/3.5.30
    bench/transfer.py --netcd artifacts/netcd --etcd ~/.cache/netcd/etcd/3.5.30 --server etcd --keys 100000

Each size gets a new single member. The commands run with a heap limit of 300 MB, and every export must equal the input.
make-mirror writes to the same member, and is sampled for some seconds. The report is a Markdown table.
"""

import argparse
import contextlib
import filecmp
import json
import os
import random
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

HEAP_LIMIT = 300_000_000
PREFIX = "/bench/"


@contextlib.contextmanager
def running(*command: str | Path) -> Iterator[None]:
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.kill()


def free_urls() -> list[str]:
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
        return [f"http://127.0.0.1:{listener.getsockname()[1]}" for listener in (one, other)]


def write_input(path: Path, keys: int) -> None:
    values = random.Random(1)
    with path.open("w") as file:
        file.write(f'{{"export":"begin","prefix":"{PREFIX}"}}\n')
        for i in range(keys):
            key = f"{PREFIX}tenant-{i // 700:05}/item-{i:09}"
            file.write(f'{{"key":"{key}","value":"{values.randbytes(512).hex()}"}}\n')
        file.write(f'{{"export":"end","prefix":"{PREFIX}"}}\n')


@dataclass
class Trial:
    """The commands for one number of keys."""

    etcdctl: Path
    url: str
    work: Path
    keys: int

    def command(self, *arguments: str | Path) -> list[str | Path]:
        return [self.etcdctl, f"--endpoints={self.url}", "--command-timeout=5m", *arguments]

    def revision(self) -> int:
        return int(json.loads(subprocess.check_output(self.command("get", "k", "-w", "json")))["header"]["revision"])

    def measure(self, name: str, *arguments: str | Path) -> float:
        """Prints a row, and returns the keys per second."""
        environment = {**os.environ, "DOTNET_GCHeapHardLimit": f"{HEAP_LIMIT:x}"}
        with (self.work / "output").open("w") as output, (self.work / "errors").open("w") as errors:
            began = time.monotonic()
            process = subprocess.Popen(self.command(*arguments), env=environment, stdout=output, stderr=errors)
            _, status, usage = os.wait4(process.pid, 0)
            seconds = time.monotonic() - began
        if status != 0:
            raise RuntimeError((self.work / "errors").read_text())
        if arguments[0] == "export" and not filecmp.cmp(self.work / "input", self.work / "output", shallow=False):
            raise RuntimeError(f"{name} differs from the input")
        cpu, resident = usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 // 10**6
        print(f"| {self.keys:,} | {name} | {seconds:.1f} | {cpu:.1f} | {resident} | {self.keys / seconds:,.0f} |")
        return self.keys / seconds

    def mirror_rate(self, etcdctl: Path, seconds: int) -> float:
        """Counts revisions, because make-mirror writes each key on its own."""
        flags = f"--endpoints={self.url}", f"--prefix={PREFIX}", "--dest-prefix=/copy/"
        first, began, copied = self.revision(), time.monotonic(), 0
        with running(etcdctl, "make-mirror", *flags, self.url):
            while copied < self.keys and time.monotonic() - began < seconds:
                time.sleep(2)
                copied = self.revision() - first
            return copied / (time.monotonic() - began)

    def record_backup(self) -> None:
        with running(*self.command("backup", self.work / "backup")):
            for _ in range(600):
                if any(copy.name[-1].isdigit() for copy in self.work.glob("backup/*/full-*")):
                    return
                time.sleep(1)
        raise RuntimeError("the backup has no full copy after ten minutes")


def run(options: argparse.Namespace, keys: int, work: Path) -> None:
    write_input(work / "input", keys)
    client, peer = free_urls()
    trial = Trial(options.netcd / "etcdctl", client, work, keys)
    with running(
        *(getattr(options, options.server) / "etcd", f"--data-dir={work}/data", "--quota-backend-bytes=8000000000"),
        *(f"--listen-client-urls={client}", f"--advertise-client-urls={client}", f"--listen-peer-urls={peer}"),
    ):
        trial.revision()
        imported = trial.measure("import", "import", work / "input")
        trial.measure("import again, with --prune", "import", work / "input", "--prune", f"--prefix={PREFIX}")
        trial.measure("export", "export", PREFIX)
        subprocess.run(trial.command("snapshot", "save", work / "snapshot"), check=True, capture_output=True)
        trial.record_backup()
        mirrored = trial.mirror_rate(options.etcd / "etcdctl", options.mirror_seconds)
    for source in "snapshot", "backup":
        trial.measure(f"export from a {source}", "export", PREFIX, "--from", work / source)
    print(f"| {keys:,} | make-mirror | | | | {mirrored:,.0f} (import: {imported / mirrored:.1f} times as fast) |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--netcd", type=Path, required=True, help="directory with netcd's programs")
    parser.add_argument("--etcd", type=Path, required=True, help="directory with etcd's programs")
    parser.add_argument("--server", choices=["netcd", "etcd"], default="netcd", help="whose server to use")
    parser.add_argument("--keys", type=int, nargs="+", default=[100_000, 1_000_000], help="numbers of keys")
    parser.add_argument("--mirror-seconds", type=int, default=20, help="how long to sample make-mirror")
    options = parser.parse_args()
    print("| Keys | Command | Seconds | CPU seconds | Resident MB | Keys/s |\n|---:|---|---:|---:|---:|---:|")
    for keys in options.keys:
        with tempfile.TemporaryDirectory() as work:
            run(options, keys, Path(work))


if __name__ == "__main__":
    main()
