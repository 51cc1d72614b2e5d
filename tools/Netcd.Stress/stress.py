#!/usr/bin/env python3
"""Stresses the types that threads share, in a copy of the sources that has pause points and planted races.

    tools/Netcd.Stress/stress.py                 fresh seeds for a minute, then every planted race
    tools/Netcd.Stress/stress.py --minutes 10    fresh seeds for ten minutes, then every planted race
    tools/Netcd.Stress/stress.py gate index      only the planted races whose name contains one of the words

The copy stays in artifacts/stress. The exit status is 0 if the seeds passed and each race was caught within a minute.
"""

import argparse
import itertools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "Netcd.Simulation/Planted"))
from planting import ROOT, Bug, apply_edits, build, copy_sources
from races import RACES

COPY = ROOT / "artifacts/stress"
PROJECT = "tools/Netcd.Stress"
SECONDS_TO_CATCH = 60
PAUSED_SOURCES = ["Netcd.Core/**/*.cs", "Netcd.Server/World/*.cs", "Netcd.CommandLine/Offline/ToolWorld.cs"]

# Each rule keeps the line numbers, so stack traces match the working tree. POINT stands for a new PausePoint.
RULES = [
    (r"\bVolatile(\.(?:Read|Write)\()", r"POINT\1"),
    (r"\bInterlocked(\.(?:Add|CompareExchange|Decrement|Exchange|Increment|MemoryBarrier)\()", r"POINT\1"),
    (r"^( +)lock \((.+)\)$", r"\1lock (POINT.Before(\2))"),
    (r"(?<=[ (!])([\w.]+)(\.TryDequeue\()", r"POINT.Before(\1)\2"),
    (r"^( +[\w.]+\.[A-Z]\w+ \+= (?:[\w.]+\.)?[A-Z]\w+;)$", r"\1 POINT.Subscribed();"),
]


def add_pause_points() -> int:
    """Rewrites the copy, and returns the number of pause points."""
    numbers = itertools.count(1)
    for path in sorted(path for pattern in PAUSED_SOURCES for path in (COPY / "src").glob(pattern)):
        text = path.read_text()
        for pattern, replacement in RULES:
            text = re.sub(pattern, replacement.replace("POINT", "\0"), text, flags=re.MULTILINE)
        path.write_text(re.sub("\0", lambda _: f"new global::Netcd.Stress.Pauses.PausePoint({next(numbers)})", text))
    (COPY / PROJECT / "Pauses").rename(COPY / "src/Netcd.Core/Pauses")
    return next(numbers) - 1


def run(program: pathlib.Path, scenario: str, seconds: float, race: str = "") -> subprocess.CompletedProcess[str]:
    command = ["dotnet", str(program), scenario, str(seconds)]
    environment = {**os.environ, "NETCD_PLANTED_BUG": race}
    return subprocess.run(command, env=environment, stdout=subprocess.PIPE, text=True, check=False)


def catch(program: pathlib.Path, race: Bug) -> float | None:
    """Returns the seconds that it took to catch a race, or None if it was not caught in time or not by its symptom."""
    name, symptom, scenario, _ = race
    began = time.monotonic()
    failure = re.match(r"FAILED [^:]*: (.*)", run(program, scenario, SECONDS_TO_CATCH, name).stdout)
    took = time.monotonic() - began
    is_caught = failure is not None and bool(re.search(symptom, failure[1])) and took <= SECONDS_TO_CATCH
    verdict = "caught" if is_caught else "NOT CAUGHT"
    print(f"{name:26} {verdict} in {took:4.1f} s: {failure[1] if failure else 'no check failed'}", flush=True)
    return took if is_caught else None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("words", nargs="*", help="parts of the names of planted races")
    parser.add_argument("--minutes", type=float, default=1, help="time for fresh seeds (default: 1)")
    options = parser.parse_args()
    races = [race for race in RACES if not options.words or any(word in race[0] for word in options.words)]
    if not races:
        parser.error(f"no planted race has such a name; there are {', '.join(race[0] for race in RACES)}")

    if COPY.exists():
        shutil.rmtree(COPY)
    copy_sources(COPY, [PROJECT])
    apply_edits(COPY, RACES, ["Netcd.Core"])
    points = add_pause_points()
    program = build(COPY / PROJECT)

    figures = [f"{points} pause points"]
    if not options.words:
        print(f"Running fresh seeds for {options.minutes * 60:.0f} s", flush=True)
        seeds = run(program, "all", options.minutes * 60)
        if seeds.returncode != 0:
            sys.exit(seeds.stdout or f"The stress tests exited with status {seeds.returncode}.")
        figures.append(seeds.stdout.strip())

    times = [took for race in races if (took := catch(program, race)) is not None]
    figures.append(f"{len(times)} of {len(races)} races caught, the slowest in {max(times, default=0):.0f} s")
    print(f"threads: {'; '.join(figures)}")
    return 0 if len(times) == len(races) else 1


if __name__ == "__main__":
    sys.exit(main())
