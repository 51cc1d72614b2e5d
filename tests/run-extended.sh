#!/usr/bin/env bash
# Runs the extended tests of one project, which must have been built. scripts/test-extended.sh calls this.
#   tests/run-extended.sh PROJECT [OPTION of dotnet test ...]
set -euo pipefail
command=(dotnet test "$1" --no-build --settings "$(dirname "$0")/extended.runsettings" "${@:2}")
[[ $1 == *Netcd.Backup.Tests* ]] || exec "${command[@]}"

# These tests run the AWS SDK, which must never reach a real metadata service or container agent.
unset "${!AWS_@}"
export AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.0.0.1:1 AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:1

# An MSBuild process that stayed behind would have no network, and a later restore could be given to it.
export MSBUILDDISABLENODEREUSE=1
exec unshare --map-root-user --net sh -c 'ip link set lo up && exec "$@"' sh "${command[@]}"
