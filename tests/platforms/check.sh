#!/usr/bin/env bash
# Checks the programs of one platform. scripts/test-platforms.sh builds them, and runs this in new namespaces.
#   tests/platforms/check.sh PLATFORM DIRECTORY
set -Eeuo pipefail
readonly platform=$1 work=$2
tests=$(realpath "$(dirname "$0")/..")
ip link set lo up
rm -rf "$work/run"
mkdir "$work/run"
cd "$work/run"
trap 'echo "FAILED at line $LINENO. The logs are in $PWD." >&2' ERR

export LC_ALL=C.UTF-8 DOTNET_EnableWriteXorExecute=0
suffix='' projects=() exclusions=()
case $platform in
  windows)
    for directory in /dev /proc /sys "${tests%/*}"; do
      mount --mkdir --rbind "$directory" "$WINE_ROOT$directory"
    done
    cp /etc/{hosts,passwd} "$WINE_ROOT/etc"
    export WINEPREFIX=/prefix
    export WINEDEBUG=-all WINEDLLOVERRIDES=winemenubuilder.exe,mshtml=
    unset DOTNET_ROOT DISPLAY TMPDIR
    in_root=(chroot "$WINE_ROOT" env -C "$PWD")
    emulator=("${in_root[@]}" /usr/lib/wine/wine64) suffix=.exe
    projects=(Backup CommandLine Core Embedded Extensions Raft Storage)
    exclusions=("$tests/platforms/windows.exclusions")
    mkdir -p "$WINE_ROOT$WINEPREFIX"
    "${in_root[@]}" /usr/lib/wine/wineserver64 -p
    WINEDLLOVERRIDES=mscoree,$WINEDLLOVERRIDES "${emulator[@]}" wineboot -i &>wineboot.log
    ;;
  musl)
    emulator=(env LD_LIBRARY_PATH="$work/lib" LD_PRELOAD="$work/lib/ld-linux-x86-64.so.2")
    projects=(Embedded Client)
    ;;
  arm64)
    emulator=(env DOTNET_GCHeapHardLimit=0x40000000 qemu-aarch64 -cpu neoverse-n1 -L "$work/root")
    ;;
esac

# run PROGRAM ARGUMENT ...
run() {
  if [[ $platform == arm64 ]]; then
    # Only the server is compiled for arm64, so this also shows that x64 can use its files.
    timeout 900 "$tests/../src/${1#bin/}/bin/Release/net10.0/${1#bin/}" "${@:2}" </dev/null
  else
    timeout 900 "${emulator[@]}" "$work/$1$suffix" "${@:2}" </dev/null
  fi
}

# ctl PORT ARGUMENT ...
ctl() {
  run bin/etcdctl --endpoints "127.0.0.1:$1" --dial-timeout 60s --command-timeout 60s "${@:2}"
}

# soon COMMAND ...: repeats the command until it succeeds.
soon() {
  local end=$((SECONDS + 120))
  until "$@" &>soon.log; do
    ((SECONDS < end)) || return
    sleep 1
  done
}

# start NAME PORT FLAG ...: the peer port is the next one, and $! is the process.
start() {
  "${emulator[@]}" "$work/bin/etcd$suffix" --name "$1" --data-dir "dätä $1" --election-timeout 5000 \
    --{listen,advertise}-client-urls="http://127.0.0.1:$2" \
    --{listen,initial-advertise}-peer-urls="http://127.0.0.1:$(($2 + 1))" "${@:3}" </dev/null &>>"$1.log" &
  soon grep -aq 'ready to serve client requests' "$1.log"
}

# has_value PORT VALUE
has_value() {
  [[ $(ctl "$1" get key --print-value-only --consistency s) == "$2" ]]
}

echo "A member serves, defragments and survives a kill"
start a 22800
ctl 22800 put key first
ctl 22800 defrag
ctl 22800 put key 'zwölf €'
kill -9 $!
wait $! 2>/dev/null || true
mv a.log a-killed.log
start a 22800 --snapshot-count 10 --snapshot-catchup-entries 2 --backup-to backups
has_value 22800 'zwölf €'

echo "A new member joins through a snapshot"
for _ in {1..30}; do
  curl -fsS --noproxy '*' -o /dev/null http://127.0.0.1:22800/v3/kv/put -d '{"key":"eA=="}'
done
ctl 22800 member add b --learner --peer-urls http://127.0.0.1:22811 >/dev/null
start b 22810 --initial-cluster a=http://127.0.0.1:22801,b=http://127.0.0.1:22811 --initial-cluster-state existing
grep -aq 'applied snapshot' b.log
has_value 22810 'zwölf €'
kill -9 $!
wait $! 2>/dev/null || true

echo "The tools work on its files, and leave no old database behind"
run bin/etcdutl defrag --data-dir 'dätä b'
[[ -z $(find . -name '*.replaced' -o -name '*.deleted') ]]
run bin/etcdutl verify --data-dir 'dätä b'
soon run bin/etcdutl restore backups --data-dir 'dätä default'
start default 22820
has_value 22820 'zwölf €'

if [[ $platform == windows ]]; then
  echo "A missing drive is reported"
  run bin/etcdutl restore backups --data-dir 'Q:\data' &>drive.log || true
  grep -a 'no such drive' drive.log
fi

jobs -p | xargs kill -9
wait 2>/dev/null

# run_tests ASSEMBLY LOG: Wine sometimes completes an accept without the client's address, which crashes .NET's own
# socket code. Only a run that ends in this way, without a failed test, is repeated.
run_tests() {
  local attempt
  for attempt in 1 2 3; do
    run runner/TestRunner "$1" "${exclusions[@]}" &>"$2" && return
    [[ $platform == windows ]] && ! grep -aq '^FAILED' "$2" &&
      grep -aq '^Unhandled exception.*SocketAddress is an invalid size' "$2" || return 1
    echo "${1##*/}: attempt $attempt crashed while Wine accepted a connection" >&2
  done
  return 1
}

status=0
for project in "${projects[@]}"; do
  assembly=$(realpath --relative-to . "$tests/Netcd.$project.Tests/bin/Release/net10.0/Netcd.$project.Tests.dll")
  run_tests "$assembly" "$project.log" || status=1
  grep -aE '^FAILED|\.dll: [0-9]+ tests' "$project.log" || echo "$project: no result; see $PWD/$project.log"
done
exit "$status"
