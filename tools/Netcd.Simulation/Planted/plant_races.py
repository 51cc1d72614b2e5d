#!/usr/bin/env python3
"""Builds the races of races.py into a copy of the sources, and checks that tools/Netcd.Stress catches each.

    tools/Netcd.Simulation/Planted/plant_races.py              every race
    tools/Netcd.Simulation/Planted/plant_races.py gate index   only those whose name contains one of the words

The copy stays in artifacts/planted-races. The exit status is 0 if each race was caught in time.
"""

import argparse
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time

from planting import ROOT, Bug, apply_edits, build, copy_sources
from races import RACES

COPY = ROOT / "artifacts/planted-races"
PROJECT = "tools/Netcd.Stress"
MINUTES_TO_CATCH = {"lockset": 1, "scenarios": 1, "sweep": 10}


def catch(program: pathlib.Path, race: Bug) -> bool:
    """Runs the race's command until it prints the symptom, and returns whether that happened in time."""
    name, symptom, arguments, _ = race
    minutes = MINUTES_TO_CATCH[arguments.split()[0]]
    command = ["dotnet", str(program), *arguments.split(), "--minutes", str(minutes)]
    began = time.monotonic()
    with tempfile.TemporaryDirectory() as scratch:
        environment = {**os.environ, "NETCD_PLANTED_BUG": name, "TMPDIR": scratch}
        with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as tool:
            failure = next((line.strip() for line in tool.stdout or [] if re.search(symptom, line)), None)
            took = time.monotonic() - began
            tool.terminate()
    # The other commands stop when their time is over, but this one first finishes its workload.
    is_caught = failure is not None and (arguments != "lockset" or took <= minutes * 60)
    verdict = "caught" if is_caught else "NOT CAUGHT"
    print(f"{name:26} {verdict} in {took:5.1f} s: {failure or 'its symptom did not appear'}", flush=True)
    return is_caught


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("words", nargs="*", help="parts of the names of planted races")
    words = parser.parse_args().words
    races = [race for race in RACES if not words or any(word in race[0] for word in words)]
    if not races:
        parser.error(f"no planted race has such a name; there are {', '.join(race[0] for race in RACES)}")

    shutil.rmtree(COPY, ignore_errors=True)
    copy_sources(COPY, [PROJECT, "tests/support"])
    apply_edits(COPY, RACES)
    program = build(COPY / PROJECT)
    caught = sum(catch(program, race) for race in races)
    print(f"threads: {caught} of {len(races)} planted races caught")
    return 0 if caught == len(races) else 1


if __name__ == "__main__":
    sys.exit(main())
