#!/usr/bin/env bash
# Builds and runs the load tool. Pass --help for its options. README.md beside this script describes it.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
source "$root/scripts/test-tools.sh"

(cd "$root/tools/workloads" && debian_go build -o "$root/artifacts/workloads" .)
export REFERENCE=${REFERENCE:-${NETCD_REAL_ETCD:-$test_tools/etcd}/3.5.30}
exec "$root/artifacts/workloads" "$@"
