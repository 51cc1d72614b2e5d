#!/usr/bin/env bash
# Runs the checks that are random or too long for CI. Run it before you finish a change to consensus or storage.
#
#   scripts/soak.sh                all stages except vm
#   scripts/soak.sh seeds          only the named stages
#   MINUTES=60 scripts/soak.sh     try each kind of fresh seeds for an hour instead of five minutes
#
# Stages:
#   seeds      simulates seeds that have never been tried; add one that fails to KnownSeedsTests
#   planted    plants known bugs in a copy of the sources and checks that the simulator finds each (needs Python 3)
#   threads    pauses real threads in the files that changed since the last release, runs the thread scenarios, and
#              checks that planted races are caught (needs Python 3 and the git history)
#   processes  kills, pauses and partitions real servers under load, and fills their disks (needs root)
#   calibrate  checks that the same tests find published bugs in etcd, and nothing in netcd; BUGS="22376 18667"
#              only looks for those bugs
#   workloads  runs fresh generated workloads beside etcd (needs what scripts/test-extended.sh needs)
#   clusters   runs the long forms of the cluster and kill tests (needs what scripts/test-extended.sh needs)
#   locks      lets the services, the .NET client and etcd's Go client contend for a lock, with 30 fresh seeds
#   failover   compares what real clients and API servers see in each outage on netcd and on etcd, and combines each
#              fault of one member with our clients and both proxies (needs root)
#   restores   restores a cluster twice in each way, under real clients, two Patronis and an API server (needs root)
#   drills     causes mishaps in real clusters, and recovers by following the advice that netcd prints
#   operations  runs 100 fresh sequences of correct operations, such as migrations and restores, on real processes
#   upgrade    upgrades a cluster from the previous release under load, and takes it back; then upgrades 100 fresh
#              sequences of operations from the last two releases (needs the git history)
#   chart      takes the Helm chart through its life under load, with a real API server and simulated pods (needs root)
#   space      writes 20 times the quota through a real API server, with a member down for a while (needs root)
#   undo       undoes 100 fresh mishaps under a real API server and all its default controllers (needs root)
#   replay     replays a real API server's writes to etcd with `etcdutl replay`, also with planted bugs (needs root)
#   tenants    checks for ten minutes that quotas protect one tenant from another
#   certificates  compares 100,000 chains with Go, and removes each check of the verifier (needs micromamba)
#   vm         checks the deb, the image, power cuts and the chart in a virtual machine, for a release (needs root and
#              x64); PARTS="deb image power chart" selects among them
#
# Each stage's output is kept in artifacts/soak/STAGE.log.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
source scripts/test-tools.sh
export DOTNET_CLI_UI_LANGUAGE=en
export NETCD_CHECK_DISK_WAITS=1
readonly logs=artifacts/soak

# locked COMMAND ...: installs and builds take turns, so that several invocations can share a clone.
locked() {
  # Build servers outlive the command, so they must not inherit the lock.
  { flock 9 && "$@" 9>&-; } 9>"$logs/build.lock"
}

# The builds between the stages touch the libraries, which would start the native compiler again for the same sources.
publish_if_outdated() {
  # scripts/publish.sh writes these files first and last.
  local first=artifacts/netcd/etcd last=artifacts/netcd/LICENSE
  local inputs=(src protos Directory.* global.json scripts/publish.sh scripts/test-tools.sh)
  [[ $last -nt $first && $("$first" --version) == *"$(git rev-parse HEAD)"* &&
    -z $(git status --porcelain "${inputs[@]}") &&
    -z $(find "${inputs[@]}" \( -name bin -o -name obj \) -prune -o -newer "$first" -print -quit) ]] ||
    publish_programs
}

prepare_programs() {
  locked install_test_tools && locked publish_if_outdated
}

prepare_interop_tests() {
  locked dotnet build tests/Netcd.Interop.Tests -v quiet && prepare_programs && use_built_servers
}

prepare_kubernetes() {
  export BIN=$PWD/artifacts/netcd KUBE=$test_tools/kubernetes-server-1.34.3/bin
  export KUBECTL=$test_tools/kubernetes-client-1.34.3/bin/kubectl
  prepare_programs && install_conda_package kubernetes-server 1.34.3 kube-apiserver &&
    install_conda_package kubernetes-client 1.34.3 kubectl
}

simulate() {
  locked dotnet build tools/Netcd.Simulation -v quiet && dotnet run --no-build --project tools/Netcd.Simulation -- "$@"
}

soak_seeds() {
  simulate --fresh 100000 --minutes "${MINUTES:-5}"
}

soak_planted() {
  tools/Netcd.Simulation/Planted/plant.py
}

soak_threads() {
  local release status=0 stress=(dotnet run --no-build --project tools/Netcd.Stress --)
  release=$(sed -nE 's/^(readonly )?previous_release=([0-9a-f]+).*/\2/p' scripts/test-upgrade.sh)
  locked dotnet build tools/Netcd.Stress -v quiet || return
  "${stress[@]}" sweep --changed "$release" --minutes "${MINUTES:-5}" || status=1
  "${stress[@]}" scenarios --minutes "${MINUTES:-5}" || status=1
  tools/Netcd.Simulation/Planted/plant_races.py || status=1
  return "$status"
}

soak_processes() {
  simulate --target processes --fresh 2
}

soak_calibrate() {
  local bugs
  read -ra bugs <<<"${BUGS:-}"
  export NETCD_REAL_ETCD=${NETCD_REAL_ETCD:-$test_tools/etcd}
  locked scripts/real-etcd.sh "$NETCD_REAL_ETCD" && locked dotnet build tools/Netcd.Simulation -v quiet &&
    scripts/calibrate.sh "${bugs[@]}" || return
  ((${#bugs[@]} > 0)) || simulate --target processes --fresh 10000 --minutes "${MINUTES:-5}" \
    --profile overlaps,revisions,watches,restarts,renewals,queues,wide
}

soak_workloads() {
  prepare_programs && tools/workloads/run.sh --minutes "${MINUTES:-5}" --keep artifacts/workload-logs
}

soak_clusters() {
  local -x NETCD_CLUSTER_ROUNDS=3 NETCD_KILL_ROUNDS=100
  local arguments=(tests/Netcd.Interop.Tests --filter 'FullyQualifiedName~.Cluster.|FullyQualifiedName~.Durability.')
  prepare_interop_tests && dotnet test "${arguments[@]}" --no-build && run_extended_tests "${arguments[@]}"
}

soak_locks() {
  local -x NETCD_LOCK_SEEDS
  NETCD_LOCK_SEEDS=$(shuf -i 2-1000000000 -n 30)
  prepare_interop_tests && run_extended_tests tests/Netcd.Interop.Tests --filter LockContestTests
}

# An MSBuild process that stayed behind in the namespace would have no network.
soak_failover() {
  prepare_interop_tests && locked install_debian_packages nftables && prepare_kubernetes &&
    NETCD_MEMBER_FAULTS=all MSBUILDDISABLENODEREUSE=1 unshare --net sh -c 'ip link set lo up && exec "$@"' sh \
      tests/run-extended.sh tests/Netcd.Interop.Tests --filter Tests.Failover. &&
    UPSTREAM=$NETCD_REAL_ETCD/3.5.30 tests/chart/sick_member.py
}

soak_restores() {
  prepare_interop_tests && prepare_kubernetes && locked install_newest_patroni &&
    NETCD_RESTORES=all run_extended_tests tests/Netcd.Interop.Tests --filter RestoreTableTests
}

soak_drills() {
  local -x NETCD_DRILLS=all
  install_debian_packages libfaketime && prepare_interop_tests &&
    run_extended_tests tests/Netcd.Interop.Tests --filter DrillTests
}

soak_operations() {
  prepare_programs && use_built_servers &&
    tests/operations/sequences.py artifacts/netcd "$NETCD_REAL_ETCD"/{3.4.23,3.5.30}
}

# publish_release VERSION COMMIT: builds the native programs of an earlier release once.
publish_release() {
  local source status=0
  [[ -f $test_tools/releases/$1/LICENSE ]] && return
  source=$(mktemp -d) || return
  git archive "$2" | tar -x -C "$source" &&
    "$source/scripts/publish.sh" "$test_tools/releases/$1" "" -p:NativeDebugSymbols=false || status=1
  rm -rf "$source"
  return "$status"
}

soak_upgrade() {
  local releases=("$test_tools"/releases/{0.9.0,0.10.0})
  locked install_debian_packages && locked publish_if_outdated &&
    locked publish_release 0.9.0 7d023241 && locked publish_release 0.10.0 a6157373 &&
    PREVIOUS=${releases[-1]} CURRENT=artifacts/netcd scripts/test-upgrade.sh &&
    tests/operations/sequences.py artifacts/netcd --upgrade "${releases[@]}"
}

soak_chart() {
  prepare_kubernetes && UPSTREAM=$NETCD_REAL_ETCD/3.5.30 tests/chart/lifecycle.py
}

soak_space() {
  prepare_kubernetes && tests/chart/full_database.py
}

soak_undo() {
  prepare_kubernetes && install_helm && tests/chart/undo.py
}

soak_replay() {
  local copy status=0
  copy=$(mktemp -d) || return
  prepare_kubernetes && tools/Netcd.Simulation/Planted/replay_bugs.py "$copy" &&
    UPSTREAM=$NETCD_REAL_ETCD/3.5.30 PLANTED=$copy/src/etcdutl/bin/Release/net10.0/etcdutl.dll \
      xargs tests/chart/replayed_traffic.py <"$copy/bugs" || status=1
  rm -rf "$copy"
  return "$status"
}

# This test takes longer than the usual settings allow.
soak_tenants() {
  prepare_interop_tests &&
    sed 's/10min/20min/' tests/extended.runsettings >artifacts/soak.runsettings &&
    NETCD_TENANT_SECONDS=600 dotnet test tests/Netcd.Interop.Tests --no-build --settings artifacts/soak.runsettings \
      --filter SharedClusterTests.With_quotas
}

soak_certificates() {
  local -x NETCD_CHAINS=${NETCD_CHAINS:-100000} NETCD_CHAIN_FILE=$PWD/artifacts/soak/chains.txt
  locked install_current_go && locked dotnet build tests/Netcd.Server.Tests -v quiet &&
    sed 's/10min/60min/' tests/extended.runsettings >"$logs/long.runsettings" &&
    dotnet test tests/Netcd.Server.Tests --no-build --settings "$logs/long.runsettings" --filter GoComparisonTests &&
    echo "certificates: $(wc -l <"$NETCD_CHAIN_FILE") chains agree with Go" &&
    tools/certificates/remove_checks.py "$NETCD_CHAIN_FILE"
}

soak_vm() {
  local parts
  read -ra parts <<<"${PARTS:-}"
  prepare_kubernetes && install_conda_package coredns 1.8.4 &&
    locked install_debian_packages e2fsprogs mmdebstrap openssh-client qemu-system-x86 qemu-utils &&
    locked tests/vm/build-guest.sh "$test_tools/guest" &&
    GUEST=$test_tools/guest COREDNS=$test_tools/coredns-1.8.4/bin/coredns tests/vm/main.py "${parts[@]}"
}

# size_of STAGE: prints how much the stage checked, according to its log. Fails if the log does not say.
size_of() {
  case $1 in
    seeds) grep -E '^[0-9]+ seeds, ' ;;
    planted) sed -nE 's/^([0-9]+ of [0-9]+) found$/\1 bugs found/p' ;;
    threads) sed -n 's/^threads: //p' | paste -sd ';' ;;
    space | undo | replay | vm) sed -n "s/^$1: //p" ;;
    certificates) sed -n 's/^certificates: //p; /removed checks noticed/p' | paste -sd ';' ;;
    processes)
      awk '/^(held|FAILED) .* operations, / { faults += $5; operations += $7 }
        /^[0-9]+ runs, / { printf "%s; %d faults, %d operations\n", $0, faults, operations }'
      ;;
    calibrate)
      awk '/^found / { found++; runs = "" } /^[0-9]+ runs, / { runs = "; netcd: " $0 }
        END { if (found) print found " bugs found in etcd" runs }'
      ;;
    operations) sed -n 's/^operations: //p' ;;
    workloads) sed -nE 's/^Workloads: ([0-9]+)/\1 workloads/p' ;;
    clusters | locks | failover | restores | drills | tenants)
      awk '/^(Passed|Failed|Skipped)! / { failed += $4; passed += $6; skipped += $8 }
        END { if (passed + failed) printf "%d tests passed, %d failed, %d skipped\n", passed, failed, skipped }'
      ;;
    upgrade)
      awk '/^Restarting / { n++ } /^All [0-9]+ ack/ { writes = $2 }
        sub(/^operations: /, "") { print n " restarts; " writes " writes, none lost; " $0 }'
      ;;
    chart) awk -F';' '/^[a-z0-9_]+: [0-9]+ s(;|$)/ { n++; writes = $2 } END { if (n) print n " steps;" writes }' ;;
  esac <"$logs/$1.log" | grep .
}

stages=("$@")
(($# > 0)) ||
  stages=(seeds planted threads processes calibrate workloads clusters locks failover restores drills upgrade chart
    space undo operations replay tenants certificates)
for stage in "${stages[@]}"; do
  if ! declare -F "soak_$stage" >/dev/null; then
    sed -n '2,/^set /s/^# \?//p' scripts/soak.sh >&2
    exit 2
  fi
done

mkdir -p "$logs" || exit
summary=("== summary of $(git describe --always --dirty)")
status=0
for stage in "${stages[@]}"; do
  echo "== $stage"
  start=$SECONDS result=passed
  "soak_$stage" 2>&1 | tee "$logs/$stage.log" || result=FAILED
  # A stage without a size has failed, because `dotnet test` succeeds when its filter matches no test.
  size=$(size_of "$stage") || result=FAILED
  [[ $result == passed ]] || status=1
  summary+=("$(printf '%-9s  %s  %5d s  %s' "$stage" "$result" $((SECONDS - start)) "${size:-see $logs/$stage.log}")")
  echo "${summary[-1]}" >>"$logs/$stage.log"
done
printf '%s\n' "${summary[@]}"
((status == 0))
