#!/usr/bin/env bash
# Runs the tool's unit tests and a few fixed seeds, for CI. It prints the counts in the format of `dotnet test`.
# It tests the server in artifacts/netcd, unless NETCD_SERVER names another.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit
source scripts/test-tools.sh

# These seeds are light enough for a busy machine. Together they have three members, TLS, users, every protocol
# and behavior, a restart, a quorum loss and a slow disk.
readonly seeds=(2890 3317 3793 4745 5609)

log=$(mktemp)
trap 'rm -f "$log"' EXIT
status=0
debian_go test -v ./tools/workloads/... >"$log" 2>&1 || { status=1 && cat "$log"; }
tools/workloads/run.sh --subject "${NETCD_SERVER:-artifacts/netcd}" --reduce 0 "${seeds[@]}" | tee -a "$log" |
  grep --line-buffered -v '^Workloads: ' || status=1

passed=$(grep -cE '^(--- PASS:|passed seed) ' "$log")
failed=$(grep -cE '^(--- FAIL:|FAILED seed|NOT RUN seed) ' "$log")
((status == 0)) && result=Passed || result=Failed
echo "$result! - Failed: $failed, Passed: $passed - tools/workloads"
exit "$status"
