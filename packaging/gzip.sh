#!/usr/bin/env bash
# Compresses standard input reproducibly, at the level in LEVEL (9 by default).
set -euo pipefail
level=${LEVEL:-9}
# gzip has no level 0, so the fastest level stands in for it.
exec gzip -n "-$((level > 0 ? level : 1))"
