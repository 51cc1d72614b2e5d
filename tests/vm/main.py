#!/usr/bin/env python3
"""Checks the release files in a virtual machine. Run this through `scripts/soak.sh vm`, as root.

The arguments select among the parts deb, image, power and chart. Each part gets a new guest. BIN names the directory
with netcd's programs, GUEST the output of build-guest.sh, KUBE the directory with Kubernetes' servers, and KUBECTL,
HELM and COREDNS those programs.
"""

import contextlib
import os
import shutil
import sys
import time
import traceback
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "chart"))

from chart import ChartSteps
from control_plane import isolate
from deb import DebSteps
from guest import Guest, create_network
from image import ImageSteps
from payload import build_payload
from power import PowerSteps

# The public methods of each class are its steps. They build on each other, and run in the order of their definition.
# The chart is last, because its control plane runs until the test ends.
PARTS = {"deb": DebSteps, "image": ImageSteps, "power": PowerSteps, "chart": ChartSteps}


def steps_of(part):
    return [name for name in vars(PARTS[part]) if not name.startswith("_")]


def run_part(part, guest):
    """Returns how many steps passed before the first failure."""
    passed = 0
    try:
        print(f"{part}: preparing the guest", flush=True)
        steps = PARTS[part](guest)
        for name in steps_of(part):
            began = time.monotonic()
            getattr(steps, name)()
            passed += 1
            print(f"{part}: {name}: {time.monotonic() - began:.0f} s", flush=True)
    except Exception:  # noqa: BLE001 (The other parts are still worth running.)
        traceback.print_exc()
        with contextlib.suppress(Exception):
            guest.save_logs()
    guest.cut_power()
    return passed


def main():
    if not set(sys.argv[1:]) <= set(PARTS):
        sys.exit(__doc__)
    parts = [part for part in PARTS if part in (sys.argv[1:] or PARTS)]
    work = Path(isolate("vm"))
    create_network()
    payload, passed = build_payload(), 0
    for part in parts:
        (work / part).mkdir()
        os.chdir(work / part)
        passed += run_part(part, Guest(payload))
    total = sum(len(steps_of(part)) for part in parts)
    print(f"vm: {passed} of {total} steps passed ({', '.join(parts)})")
    if passed < total:
        sys.exit(1)
    shutil.rmtree(work, ignore_errors=True)


if __name__ == "__main__":
    main()
