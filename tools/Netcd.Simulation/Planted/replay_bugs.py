#!/usr/bin/env python3
"""Builds etcdutl with bugs in the apply code into an empty directory, and writes their names to its file `bugs`."""

import pathlib
import sys

from planting import Bug, apply_edits, build, copy_sources

DELETE_KEYS = "_kv.DeleteKeys(sortedKeys);"
BUGS: list[Bug] = [
    (
        "lease-leaves-keys",
        "the keys of an expired lease are not deleted",
        "replay",
        [("Netcd.Core/Replication/Apply/V3Applier.Leases.cs", DELETE_KEYS, "_kv.DeleteKeys($BUG ? [] : sortedKeys);")],
    ),
    (
        "entry-skipped",
        "every 100th entry has no effect",
        "replay",
        [
            (
                "Netcd.Core/Replication/Apply/EntryApplier.cs",
                "isEffective: true",
                "isEffective: !$BUG || entry.Index % 100 != 0",
            )
        ],
    ),
]

if __name__ == "__main__":
    copy = pathlib.Path(sys.argv[1])
    copy_sources(copy, [])
    apply_edits(copy, BUGS)
    build(copy / "src/etcdutl")
    (copy / "bugs").write_text("".join(f"{name}\n" for name, *_ in BUGS))
