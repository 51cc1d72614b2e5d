#!/usr/bin/env python3
"""Plants known bugs in a copy of the sources and counts the seeds until the simulator finds each.

    tools/Netcd.Simulation/Planted/plant.py              all bugs, then writes the table into Planted/results.md
    tools/Netcd.Simulation/Planted/plant.py lease ...    those whose name contains one of the words, and their rows of the table
    --seeds N   seeds, spread over the bug's profiles, before it counts as not found (default 2000)
    --jobs N    runs at the same time
    --processes  with real processes instead of the simulation; the table stays (default then: 30 runs)
    --check     only whether every edit, also of races.py, fits the sources

All bugs are built into one copy, each behind a switch that an environment variable turns on; the working tree and what it builds
know nothing of them. Exit code 0 when every bug was found.
"""
import argparse
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).parent))
from bugs import BUGS  # noqa: E402
from planting import apply_edits, build, copy_sources, find_misfits  # noqa: E402
from races import RACES  # noqa: E402

RESULTS = pathlib.Path(__file__).resolve().with_name("results.md")
INTRODUCTION = """# Planted bugs

`plant.py` generates this page. For each bug in `bugs.py`, it shows how many seeds the simulator ran until a check
failed. If a bug names several profiles, its seeds are counted across all of them. Numbers such as #14370 refer to the
issue or pull request in etcd's repository about the same kind of bug.

"""


def plant(copy: pathlib.Path) -> None:
    copy_sources(copy, ["tools/Netcd.Simulation", "tests/support"])
    apply_edits(copy, BUGS)
    # The assertions of consensus would stop many bugs early, which would leave the simulator's own checks untested.
    for path in (copy / "src/Netcd.Core/Replication/Consensus").glob("*.cs"):
        path.write_text(path.read_text().replace("Invariant.That(", "global::Netcd.PlantedBug.Ignore("))


def check() -> int:
    wrong = find_misfits(BUGS + RACES)
    print("\n".join(wrong) or f"{len(BUGS)} bugs and {len(RACES)} races fit")
    return 1 if wrong else 0


def require_control_passes(program: pathlib.Path, name: str, report: str) -> None:
    """Exits if the seed that failed also fails without the planted bug, because it has then found another one."""
    failed = re.search(r"^FAILED .*(--profile \S+ --seed \d+)", report, re.M)
    if not failed:
        sys.exit(report)
    control = subprocess.run(
        ["dotnet", str(program), *failed[1].split(), "--no-shrink"],
        env={**os.environ, "NETCD_PLANTED_BUG": ""},
        capture_output=True,
        text=True,
    )
    if control.returncode != 0:
        sys.exit(f"{failed[1]} also fails without the planted bug {name}:\n{control.stdout}{control.stderr}")


def hunt(program: pathlib.Path, name: str, profiles: str, seeds: int, jobs: int, target: str):
    """The profile that found the bug, the seeds it took, the broken promise and the time; None when none did."""
    began = time.monotonic()
    run = subprocess.run(
        ["dotnet", str(program), "--target", target, "--profile", profiles, "--seeds", f"1..{seeds // len(profiles.split(','))}", "--until-failure", "--no-shrink", "--jobs", str(jobs)],
        env={**os.environ, "NETCD_PLANTED_BUG": name}, capture_output=True, text=True)
    if run.returncode == 0:
        return None
    failed = re.search(r"^FAILED (?:.*--profile )?(\S+) .*\n  (?:\[([^\]]+)\]|(hangs))", run.stdout, re.M)
    if not failed:
        sys.exit(run.stdout + run.stderr)
    if target == "simulation":
        require_control_passes(program, name, run.stdout)
    count = re.search(r"^(\d+) (?:seeds|runs),", run.stdout, re.M)
    return failed[1], count[1] if count else "?", failed[2] or failed[3], time.monotonic() - began


def rows_of(text: str) -> dict:
    """The rows of the table of results, by bug."""
    return {row.split("|")[1].strip(): row for row in text.splitlines() if row.startswith("| ")}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("words", nargs="*")
    parser.add_argument("--seeds", type=int)
    parser.add_argument("--processes", action="store_true")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--check", action="store_true")
    options = parser.parse_args()
    if options.check:
        return check()
    chosen = [bug for bug in BUGS if not options.words or any(word in bug[0] for word in options.words)]
    seeds = options.seeds or (30 if options.processes else 2000)
    target = "processes" if options.processes else "simulation"
    rows = rows_of(RESULTS.read_text())
    missed = 0
    with tempfile.TemporaryDirectory() as folder:
        plant(pathlib.Path(folder))
        program = build(pathlib.Path(folder, "tools/Netcd.Simulation"))
        for name, what, profiles, _ in chosen:
            found = hunt(program, name, "kill,pause,network" if options.processes else profiles, seeds, options.jobs, target)
            if found is None:
                missed += 1
                print(f"{name:32} NOT FOUND in {seeds} seeds of {profiles}", flush=True)
                rows[name] = f"| {name} | {what} | {profiles} | not in {seeds} | |"
            else:
                profile, count, promise, took = found
                print(f"{name:32} {profile:16} {count:>5} seeds, {took:6.1f} s: {promise}", flush=True)
                rows[name] = f"| {name} | {what} | {profile} | {count} | {promise} |"
    if options.processes:
        print(f"{len(chosen) - missed} of {len(chosen)} found")
        return 1 if missed else 0
    head = ["| Bug | Effect | Profile | Seeds until found | Failed check |", "|---|---|---|---|---|"]
    table = "\n".join([*head, *(rows[name] for name, *_ in BUGS if name in rows)])
    RESULTS.write_text(INTRODUCTION + table + "\n")
    print(f"{len(chosen) - missed} of {len(chosen)} found")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
