#!/usr/bin/env bash
# Measures what a greedy client does to a well-behaved one, and prints one row for each scenario.
#
#   bench/overload/run.sh artifacts/netcd 24000              all scenarios, on loopback ports 24000 to 24005
#   bench/overload/run.sh /usr/bin/etcd 24000 put-small      one scenario against etcd
#   bench/overload/run.sh --list                             the scenarios
#
# Variables:
#   LIMIT_MB=1024   a member whose anonymous memory exceeds this is killed, as in a container
#   TELL_LIMIT=1    0 hides that limit from the .NET runtime
#   FLAGS, LOGS     more server flags, and a directory in which to keep the logs
#   LONGER=0        seconds to add to each scenario
#   SETTLE=8        seconds that the disk may rest before each scenario
#   FILL=75         seconds allowed for writing a scenario's data
#   BUDGET=1200     seconds allowed in total
#
# Needs Linux, 8 GB in TMPDIR, and the Debian packages golang-go and golang-etcd-server-dev.
set -euo pipefail
if [[ $# == 0 || $1 == --help ]]; then
  sed -n '2,17s/^# \?//p' "$0" >&2
  exit 2
fi

exec "$(dirname "$0")/../../tools/workloads/run.sh" --scenarios "$@"
