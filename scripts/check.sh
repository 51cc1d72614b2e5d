#!/usr/bin/env bash
# What to run before a commit: a build in which every warning is an error, then the tests that need nothing but the .NET SDK.
# Under two minutes when most is built already; needs no root and no packages.
#
#   scripts/check.sh                    everything that is quick
#   scripts/check.sh Lease              every test of `dotnet test` whose full name contains "Lease", also slow ones
set -euo pipefail
cd "$(dirname "$0")/.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
dotnet build -v quiet -p:RunAnalyzers=true
(($# > 0)) || exec dotnet test --no-build -v quiet --filter 'Category!=Processes&Category!=Simulation'

# `dotnet test` succeeds when its filter matches no test.
output=$(mktemp)
trap 'rm -f "$output"' EXIT
DOTNET_CLI_UI_LANGUAGE=en dotnet test --no-build -v quiet --tl:off --filter "FullyQualifiedName~$1" | tee "$output"
if ! grep -qE 'Passed: +[1-9]' "$output"; then
  echo "No test ran whose name contains \"$1\". Check the name. If it is an extended test, run:" >&2
  echo "  scripts/test-extended.sh --filter $1" >&2
  exit 1
fi
