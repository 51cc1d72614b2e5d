#!/usr/bin/env bash
# Checks that the generated tests still find published bugs in unmodified etcd, each within ten minutes and from fresh
# seeds. Run it through `scripts/soak.sh calibrate`, which installs etcd and builds the checker.
#
#   scripts/calibrate.sh [ISSUE...]    all bugs, or those with the given issue numbers
set -uo pipefail
cd "$(dirname "$0")/.." || exit

# Each row has the issue, the etcd version, the profile, and a pattern that recognizes the bug in a failure's report.
# The generators never see the pattern.
readonly bugs=(
  '22376 3.5.30 overlaps ^\[member faulted\].*find revision pair,revision-main:(\d+),.*Compact \{ revision: \1\b'
  '18667 3.5.30 revisions ^\[equal state\].*: Txn [^\n]* -> error (Compacted|FutureRevision)'
  '19597 3.5.30 queues ^\[one leader\].* and deleted at revision'
  '20221 3.5.16 watches ^\[watch bookmark\][^\n]*: bookmark \d+ is before its start'
  '19179 3.5.16 restarts ^\[watch \w+\][^\n]* from (\d+) [^\n]*revision \1\b[^\n]*: delete .*Compact \{ revision: \1\b'
  '18089 3.4.23 watches ^\[watch reliable\][^\n]* from (\d+) [^\n]*revision \1: delete .*Compact \{ revision: \1\b'
  '15220 3.4.23 watches ^\[watch bookmark\][^\n]*: revision \d+ after bookmark'
  '15247 3.4.23 renewals ^\[lease lives\].*Pause of \w+ \(the leader\)'
)

for issue in "$@"; do
  if ! printf '%s\n' "${bugs[@]%% *}" | grep -qxF -- "$issue"; then
    echo "$issue is not among the listed bugs: ${bugs[*]%% *}" >&2
    exit 2
  fi
done

report=$(mktemp) || exit
trap 'rm -f "$report"' EXIT
status=0
for bug in "${bugs[@]}"; do
  read -r issue version profile pattern <<<"$bug"
  [[ $# == 0 || " $* " == *" $issue "* ]] || continue
  dotnet run --no-build --project tools/Netcd.Simulation -- --target processes --server "$version" \
    --profile "$profile" --fresh 10000 --minutes 10 --until-match "$pattern" | tee "$report"
  if seconds=$(sed -nE 's/^matched after ([0-9]+) s$/\1/p' "$report" | grep .); then
    echo "found $issue in etcd $version after $seconds s"
  else
    echo "MISSED $issue in etcd $version"
    status=1
  fi
done
exit "$status"
