#!/usr/bin/env bash
# What to run before a commit: a build in which every warning is an error, then the tests that need nothing but the .NET SDK.
# Under two minutes when most is built already; needs no root and no packages.
#
#   scripts/check.sh                    everything that is quick
#   scripts/check.sh Lease              only tests whose full name contains "Lease"
set -euo pipefail
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
filter="Category!=Processes&Category!=Simulation"
[[ $# == 0 ]] || filter="$filter&FullyQualifiedName~$1"
dotnet build -v quiet -p:RunAnalyzers=true
dotnet test --no-build -v quiet --filter "$filter"
