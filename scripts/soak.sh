#!/usr/bin/env bash
# Runs the checks that are random or too long for CI. Run it before you finish a change to consensus or storage.
#
#   scripts/soak.sh                all stages
#   scripts/soak.sh seeds          only the named stages
#   MINUTES=60 scripts/soak.sh     try each kind of fresh seeds for an hour instead of five minutes
#
# Stages:
#   seeds      simulates seeds that have never been tried; add one that fails to KnownSeedsTests
#   planted    plants known bugs in a copy of the sources and checks that the simulator finds each (needs Python 3)
#   threads    pauses real threads at seeded points, and checks that planted races are caught (needs Python 3)
#   processes  kills, pauses and partitions real servers under load
#   workloads  runs fresh generated workloads beside etcd (needs what scripts/test-extended.sh needs)
#   clusters   runs the long forms of the cluster and kill tests (needs what scripts/test-extended.sh needs)
#   upgrade    upgrades a cluster from the previous release under load, and takes it back (needs the git history)
#   chart      takes the Helm chart through its life under load, with a real API server and simulated pods (needs root)
#   tenants    checks for ten minutes that quotas protect one tenant from another
set -uo pipefail
cd "$(dirname "$0")/.." || exit
source scripts/test-tools.sh

simulate() {
  dotnet run --project tools/Netcd.Simulation -- "$@"
}

soak_seeds() {
  simulate --fresh 100000 --minutes "${MINUTES:-5}"
}

soak_planted() {
  tools/Netcd.Simulation/Planted/plant.py
}

soak_threads() {
  tools/Netcd.Stress/stress.py --minutes "${MINUTES:-5}"
}

soak_processes() {
  simulate --target processes --fresh 2
}

soak_workloads() {
  install_test_tools && publish_programs &&
    tools/workloads/run.sh --minutes "${MINUTES:-5}" --keep artifacts/workload-logs
}

soak_clusters() {
  local -x NETCD_CLUSTER_ROUNDS=3 NETCD_KILL_ROUNDS=100
  local arguments=(tests/Netcd.Interop.Tests --filter 'FullyQualifiedName~.Cluster.|FullyQualifiedName~.Durability.')
  install_test_tools && publish_programs && use_built_servers && dotnet test "${arguments[@]}" &&
    run_extended_tests "${arguments[@]}"
}

soak_upgrade() {
  scripts/test-upgrade.sh
}

soak_chart() {
  install_test_tools && install_conda_package kubernetes-server 1.34.3 kube-apiserver && publish_programs &&
    install_conda_package kubernetes-client 1.34.3 kubectl &&
    BIN=$PWD/artifacts/netcd KUBE=$test_tools/kubernetes-server-1.34.3/bin UPSTREAM=$NETCD_REAL_ETCD/3.5.30 \
      KUBECTL=$test_tools/kubernetes-client-1.34.3/bin/kubectl tests/chart/lifecycle.py
}

# This test takes longer than the usual settings allow.
soak_tenants() {
  publish_programs && use_built_servers &&
    sed 's/10min/20min/' tests/extended.runsettings >artifacts/soak.runsettings &&
    NETCD_TENANT_SECONDS=600 dotnet test tests/Netcd.Interop.Tests --settings artifacts/soak.runsettings \
      --filter SharedClusterTests.With_quotas
}

stages=("$@")
(($# > 0)) || stages=(seeds planted threads processes workloads clusters upgrade chart tenants)
for stage in "${stages[@]}"; do
  if ! declare -F "soak_$stage" >/dev/null; then
    sed -n '2,17s/^# \?//p' scripts/soak.sh >&2
    exit 2
  fi
done

failed=()
for stage in "${stages[@]}"; do
  echo "== $stage"
  "soak_$stage" || failed+=("$stage")
done
if ((${#failed[@]} > 0)); then
  echo "These stages failed: ${failed[*]}" >&2
  exit 1
fi
echo "These stages passed: ${stages[*]}"
