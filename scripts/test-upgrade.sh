#!/usr/bin/env bash
# Upgrades three members from the previous release one at a time, and takes them back the same way. In every mixed
# state it kills the leader. A client writes and renews a lease throughout, and nothing acknowledged may be lost.
# The cluster is restored with a bumped revision and has alarms in every state, and its members must never differ.
#
#   scripts/test-upgrade.sh                    builds the previous release from the git history
#   PREVIOUS=DIR CURRENT=DIR scripts/test-upgrade.sh
#                                              uses the etcd in each directory, and the tools in CURRENT
set -euo pipefail
cd "$(dirname "$0")/.."
readonly previous_release=a6157373

# The members get their own network, so their ports are free, and their own process tree, so they end with the test.
if [[ -z ${UPGRADE_WORK:-} ]]; then
  UPGRADE_WORK=$(mktemp -d)
  trap 'rm -rf "$UPGRADE_WORK"' EXIT
  if [[ -z ${PREVIOUS:-} ]]; then
    echo "Building release $previous_release"
    git archive --prefix=source/ "$previous_release" | tar -x -C "$UPGRADE_WORK"
    dotnet build "$UPGRADE_WORK/source/src/etcd" -v quiet -p:RunAnalyzers=false
    PREVIOUS=$UPGRADE_WORK/source/src/etcd/bin/Release/net10.0
  fi
  if [[ -z ${CURRENT:-} ]]; then
    scripts/publish.sh artifacts/netcd
    CURRENT=artifacts/netcd
  fi
  UPGRADE_WORK=$UPGRADE_WORK PREVIOUS=$(realpath "$PREVIOUS") CURRENT=$(realpath "$CURRENT") \
    unshare --map-root-user --net --pid --fork --kill-child scripts/test-upgrade.sh
  exit
fi

cd "$UPGRADE_WORK"
ip link set lo up
readonly cluster=m1=http://127.0.0.1:2380,m2=http://127.0.0.2:2380,m3=http://127.0.0.3:2380
readonly endpoints=127.0.0.1:2379,127.0.0.2:2379,127.0.0.3:2379
declare -a pid release

ctl() {
  "$CURRENT/etcdctl" --endpoints "$endpoints" "$@"
}

fail() {
  tail -n 5 m?.log >&2
  echo "The upgrade test failed: $1" >&2
  exit 1
}

# eventually DESCRIPTION COMMAND ...
eventually() {
  local deadline=$((SECONDS + 60))
  until "${@:2}" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || fail "$1"
    sleep 0.2
  done
}

# start MEMBER DIRECTORY
start() {
  "$2/etcd" --name "m$1" --data-dir "m$1" --initial-cluster "$cluster" --snapshot-count 50 \
    --feature-gates InitialCorruptCheck=true --corrupt-check-time 2s \
    --listen-client-urls "http://127.0.0.$1:2379" --advertise-client-urls "http://127.0.0.$1:2379" \
    --listen-peer-urls "http://127.0.0.$1:2380" --initial-advertise-peer-urls "http://127.0.0.$1:2380" 2>>"m$1.log" &
  pid[$1]=$!
  release[$1]=$2
}

# stop MEMBER SIGNAL
stop() {
  kill "-$2" "${pid[$1]}"
  wait "${pid[$1]}" 2>/dev/null || true
}

write_until_stopped() {
  local n=0
  until [[ -e stop ]]; do
    n=$((n + 1))
    if ctl put "key$n" "$n" >/dev/null 2>&1; then echo "key$n" >>acknowledged; fi
  done
}

kill_leader() {
  local leader
  leader=$(ctl endpoint status -w json | jq -r '.[] | select(.Status.leader == .Status.header.member_id).Endpoint[8:9]')
  [[ $leader == [123] ]] || fail "there is no single leader"
  stop "$leader" KILL
  eventually "no write succeeded after the leader m$leader was killed" ctl put probe 1
  start "$leader" "${release[leader]}"
  eventually "m$leader did not return after it was killed" ctl endpoint health
}

have_equal_hashes() {
  local revision
  revision=$(ctl get probe -w json | jq .header.revision)
  ctl endpoint hashkv --rev "$revision" -w json | jq -e 'length == 3 and (map(.HashKV.hash) | unique | length) == 1'
}

# alarm ACTION TYPE
alarm() {
  eventually "cannot change the alarm $2" curl --fail --noproxy '*' http://127.0.0.1:2379/v3/maintenance/alarm \
    --data "{\"action\": \"$1\", \"alarm\": \"$2\", \"memberID\": 7}"
}

# Whether NOSPACE holds after another alarm has ended depends on the apply rules, on which all members must agree.
write_during_alarm() {
  alarm ACTIVATE NOSPACE
  alarm ACTIVATE CORRUPT
  alarm DEACTIVATE CORRUPT
  ctl put during-alarm 1 >/dev/null 2>&1 || true
  alarm DEACTIVATE NOSPACE
  eventually "no write succeeded after the alarms" ctl put probe 1
  eventually "the members have different data" have_equal_hashes
  [[ -z $(ctl alarm list) ]] || fail "a member has raised an alarm"
}

start_previous() {
  for member in 1 2 3; do start "$member" "$PREVIOUS"; done
  eventually "the previous release did not form a cluster" ctl endpoint health
}

start_previous
ctl put restored 1 >/dev/null
eventually "the cluster has no version" grep -q 'updated storage version' m1.log
"$CURRENT/etcdctl" --endpoints 127.0.0.1:2379 snapshot save backup.db &>/dev/null || fail "cannot save a snapshot"
for member in 1 2 3; do
  stop "$member" KILL
  rm -r "m$member"
  "$CURRENT/etcdutl" snapshot restore backup.db --name "m$member" --data-dir "m$member" --initial-cluster "$cluster" \
    --initial-advertise-peer-urls "http://127.0.0.$member:2380" --bump-revision 1000 --mark-compacted \
    &>"m$member.log" || fail "cannot restore m$member"
done
start_previous
write_during_alarm
lease=$(ctl lease grant 20 | cut -d' ' -f2)
ctl put leased 1 --lease "$lease" >/dev/null
ctl lease keep-alive "$lease" >/dev/null 2>&1 &
write_until_stopped &
writer=$!

for directory in "$CURRENT" "$PREVIOUS"; do
  for member in 1 2 3; do
    echo "Restarting m$member with $("$directory/etcd" --version | tail -n 1)"
    stop "$member" TERM
    start "$member" "$directory"
    eventually "m$member did not become healthy" ctl endpoint health
    kill_leader
    write_during_alarm
  done
done

touch stop
wait "$writer"
eventually "the members have different data" have_equal_hashes
[[ $(ctl get leased --print-value-only) == 1 ]] || fail "a lease that was being renewed has expired"
! grep -E 'different keys|different hash|hashes must match' m?.log || fail "a member reported a divergence"
[[ -s acknowledged ]] || fail "no write was acknowledged"
ctl get key --prefix --keys-only | sort >stored
[[ -z $(sort acknowledged | comm -23 - stored) ]] || fail "acknowledged writes are missing"
echo "All $(wc -l <acknowledged) acknowledged writes and the lease survived the upgrade and the way back."
