#!/usr/bin/env bash
# Checks that the generated tests still find published bugs in unmodified etcd, each within ten minutes and from fresh
# seeds. As a control, the same search must find nothing in a version that has the fix, for CONTROL_MINUTES (default 3).
# Run it through `scripts/soak.sh calibrate`, which installs etcd and builds the checker.
#
#   scripts/calibrate.sh [ISSUE...]    all bugs, or those with the given issue numbers
set -uo pipefail
cd "$(dirname "$0")/.." || exit

# Each row has the issue, the etcd version with the bug, Debian's version with the fix (or -), the profile, and a
# pattern that recognizes the bug in a failure's report. The generators never see the pattern.
readonly compacted='.*Compact \{ revision: \1\b'
readonly bugs=(
  '22376 3.5.30 - overlaps ^\[member faulted\].*find revision pair,revision-main:(\d+),'"$compacted"
  '18667 3.5.30 - revisions ^\[equal state\].*: Txn [^\n]* -> error (Compacted|FutureRevision)'
  '20221 3.5.16 3.5.30 watches ^\[watch bookmark\][^\n]*: bookmark \d+ is before its start'
  '19179 3.5.16 3.5.30 restarts ^\[watch \w+\][^\n]* from (\d+) [^\n]*revision \1\b[^\n]*: delete '"$compacted"
  '18089 3.4.23 3.5.30 watches ^\[watch reliable\][^\n]* from (\d+) [^\n]*revision \1: delete '"$compacted"
  '15220 3.4.23 3.5.30 watches ^\[watch bookmark\][^\n]*: revision \d+ after bookmark'
)

# These resemble an issue but are not evidence of finding it, so they run only if they are named.
readonly findings=(
  '19597 3.5.30 - queues ^\[one leader\].* and deleted at revision'
  '15247 3.4.23 - renewals ^\[lease lives\].*Pause of \w+ \(the leader\)'
)

rows=("${bugs[@]}")
(($# == 0)) || rows+=("${findings[@]}")
for issue in "$@"; do
  if ! printf '%s\n' "${rows[@]%% *}" | grep -qxF -- "$issue"; then
    echo "$issue is not among the listed issues: ${rows[*]%% *}" >&2
    exit 2
  fi
done

report=$(mktemp) || exit
trap 'rm -f "$report"' EXIT

# search VERSION MINUTES: succeeds if the current row's pattern matches, and then sets $seconds.
search() {
  dotnet run --no-build --project tools/Netcd.Simulation -- --target processes --server "$1" \
    --profile "$profile" --fresh 10000 --minutes "$2" --until-match "$pattern" | tee "$report"
  seconds=$(sed -nE 's/^matched after ([0-9]+) s$/\1/p' "$report" | grep .)
}

status=0
for row in "${rows[@]}"; do
  read -r issue version fixed profile pattern <<<"$row"
  [[ $# == 0 || " $* " == *" $issue "* ]] || continue
  if search "$version" 10; then
    echo "found $issue in etcd $version after $seconds s"
  else
    echo "MISSED $issue in etcd $version"
    status=1
  fi

  [[ $fixed != - ]] || continue
  if search "$fixed" "${CONTROL_MINUTES:-3}"; then
    echo "UNSOUND: the pattern of $issue also matches etcd $fixed, which has the fix"
    status=1
  elif runs=$(grep -oE '^[0-9]+ runs' "$report"); then
    echo "control: no sign of $issue in etcd $fixed after $runs"
  else
    echo "FAILED to run the control for $issue"
    status=1
  fi
done
exit "$status"
