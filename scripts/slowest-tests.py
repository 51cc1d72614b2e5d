#!/usr/bin/env python3
"""Prints the test classes that took longest, according to the TRX files in a directory.

    scripts/slowest-tests.py DIRECTORY

The time of a class is the sum of its tests' durations. It includes waiting, and tests run side by side, so the sums
exceed the time of the run.
"""

import collections
import pathlib
import sys
from xml.etree import ElementTree

SHOWN = 25


def seconds_of(duration: str) -> float:
    hours, minutes, seconds = duration.split(":")
    return 3600 * int(hours) + 60 * int(minutes) + float(seconds)


def main() -> None:
    durations: dict[str, list[float]] = collections.defaultdict(list)
    for path in pathlib.Path(sys.argv[1]).glob("*.trx"):
        for result in ElementTree.parse(path).iterfind(".//{*}UnitTestResult"):
            method = result.attrib["testName"].split("(")[0]
            durations[method.rpartition(".")[0]].append(seconds_of(result.get("duration", "0:0:0")))
    for name, times in sorted(durations.items(), key=lambda entry: -sum(entry[1]))[:SHOWN]:
        print(f"{sum(times):5.0f} s  {len(times):4} tests  {name}")


if __name__ == "__main__":
    main()
