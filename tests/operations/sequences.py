#!/usr/bin/env python3
"""Runs seeded sequences of correct operations on real processes. No guard may fire, and no member may repair itself.

    tests/operations/sequences.py artifacts/netcd ETCD/3.4.23 ETCD/3.5.30 --first 1 --count 100

Each seed starts on netcd or on one of the given releases of etcd, of which the last also provides the client. A seed
that fails is repeated with etcd in the place of netcd, to show whether the fault is ours.

    tests/operations/sequences.py artifacts/netcd --upgrade RELEASES/0.9.0 RELEASES/0.10.0

With --upgrade, the folders hold earlier releases of netcd. Each seed starts on one of them, also loses volumes, repairs
members and takes over, and upgrades at a random step. Half of the seeds then go back to the last of those releases.
"""

import argparse
import concurrent.futures
import pathlib
import secrets
import shutil
import subprocess
import sys
import tempfile

from deployment import Deployment, Failure
from steps import Operator
from upgrades import Samples, Upgrader


def play(seed: int, options: argparse.Namespace, is_control: bool) -> str | None:
    """Returns the failure of one sequence, whose files are then kept."""
    folder = pathlib.Path(tempfile.mkdtemp(prefix=f"sequence-{seed}-"))
    old, subject = options.etcd[seed % len(options.etcd)], options.netcd
    if is_control:
        # The operator tells the two sides of a migration apart by their paths.
        subject = folder / "control"
        subject.symlink_to(old)
    cluster = Deployment(folder, options.etcd[-1])
    if options.upgrade:
        previous = old if is_control else options.etcd[-1]
        operator = Upgrader(seed, cluster, old, subject, previous, None if is_control else options.samples)
    else:
        operator = Operator(seed, cluster, old, subject)
    try:
        operator.work(options.steps)
    except (Failure, subprocess.SubprocessError) as failure:
        return f"{old.name}: {', '.join(operator.done)}: {failure} (files in {folder})"
    finally:
        for member in cluster.everyone:
            member.stop()
    shutil.rmtree(folder)
    return None


def judge(seed: int, options: argparse.Namespace) -> bool:
    failure = play(seed, options, options.control)
    report = f"seed {seed} FAILED on {failure}" if failure else f"seed {seed} passed"
    if failure and not options.control:
        control = "the earlier release" if options.upgrade else "etcd"
        report += f"\n  with {control} only: {play(seed, options, is_control=True) or 'passed'}"
    print(report, flush=True)
    return failure is None


def folder_of(text: str) -> pathlib.Path:
    return pathlib.Path(text).absolute()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("netcd", type=folder_of, help="the folder with netcd's programs")
    parser.add_argument("etcd", type=folder_of, nargs="+", help="folders with etcd's programs, named by version")
    parser.add_argument("--first", type=int, default=secrets.randbelow(10**9), help="the first seed; fresh by default")
    parser.add_argument("--count", type=int, default=100)
    parser.add_argument("--steps", type=int, default=5)
    parser.add_argument("--jobs", type=int, default=4)
    parser.add_argument("--control", action="store_true", help="run only etcd")
    parser.add_argument("--upgrade", action="store_true", help="the other folders have earlier releases of netcd")
    parser.add_argument(
        "--samples", type=lambda text: Samples(folder_of(text)), help="keep a data directory for each marker here"
    )
    options = parser.parse_args()
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        results = list(pool.map(lambda seed: judge(seed, options), range(options.first, options.first + options.count)))
    print(f"operations: {sum(results)} of {len(results)} sequences passed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
