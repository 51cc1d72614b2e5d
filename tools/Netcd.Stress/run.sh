#!/usr/bin/env bash
# Builds and runs the tool that looks for thread races. Run it without arguments for help.
set -euo pipefail
cd "$(dirname "$0")/../.."
dotnet build tools/Netcd.Stress -v quiet -clp:ErrorsOnly >&2
exec dotnet tools/Netcd.Stress/bin/Release/net10.0/Netcd.Stress.dll "$@"
