#!/usr/bin/env bash
# Starts a cluster of three members on this machine, as etcd's Procfile does; Ctrl-C stops it.
#   scripts/local-cluster.sh [DIR]    data and logs go to DIR, ./local-cluster by default
# Clients: 127.0.0.1:2379, 127.0.0.1:22379, 127.0.0.1:32379. A member that was killed comes back with: scripts/local-cluster.sh DIR NAME
set -euo pipefail
dir=$(realpath -m -- "${1:-local-cluster}")
cd "$(dirname "$0")/.."
only=${2:-}
declare -A client=([infra1]=2379 [infra2]=22379 [infra3]=32379)
declare -A peer=([infra1]=12380 [infra2]=22380 [infra3]=32380)
cluster=infra1=http://127.0.0.1:12380,infra2=http://127.0.0.1:22380,infra3=http://127.0.0.1:32380
if [[ -n $only && -z ${client[$only]:-} ]]; then
  echo "there is no member $only: infra1, infra2 or infra3" >&2
  exit 2
fi

etcd=${NETCD_SERVER:-src/etcd/bin/Release/net10.0/etcd}
if [[ -z ${NETCD_SERVER:-} ]]; then
  dotnet build -c Release src/etcd -v q --nologo -clp:NoSummary
fi

mkdir -p "$dir"
declare -A pid=() begin=()
trap 'kill "${pid[@]}" 2>/dev/null || true; wait' EXIT
for name in ${only:-infra1 infra2 infra3}; do
  log=$dir/$name.log
  touch "$log"
  begin[$name]=$(($(wc -c <"$log") + 1))
  "$etcd" --name "$name" --data-dir "$dir/$name" \
    --listen-client-urls "http://127.0.0.1:${client[$name]}" --advertise-client-urls "http://127.0.0.1:${client[$name]}" \
    --listen-peer-urls "http://127.0.0.1:${peer[$name]}" --initial-advertise-peer-urls "http://127.0.0.1:${peer[$name]}" \
    --initial-cluster-token local-cluster --initial-cluster "$cluster" --initial-cluster-state new \
    >>"$log" 2>&1 &
  pid[$name]=$!
  echo $! >"$dir/$name.pid"
  echo "$name: process $!, clients at 127.0.0.1:${client[$name]}, log in $log"
done

# A member is ready when its log says so, and has failed when its process is gone. With -q, grep would exit at the
# first match, and tail would then fail with a broken pipe.
for name in "${!pid[@]}"; do
  until tail -c "+${begin[$name]}" "$dir/$name.log" | grep "ready to serve client requests" >/dev/null; do
    if ! kill -0 "${pid[$name]}" 2>/dev/null; then
      cause=$(tail -c "+${begin[$name]}" "$dir/$name.log" | sed -n 's/.*"level":"fatal".*"error":"\([^"]*\)".*/\1/p' | tail -n 1)
      echo "$name did not start: ${cause:-see $dir/$name.log}" >&2
      if [[ $cause == *"address already in use"* ]]; then
        echo "Another program has this port, maybe another etcd: stop it, then try again." >&2
      fi
      exit 1
    fi
    sleep 0.1
  done
done
echo "ready: export ETCDCTL_ENDPOINTS=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379"

wait
