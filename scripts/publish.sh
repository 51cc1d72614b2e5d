#!/usr/bin/env bash
# Publishes etcd, etcdctl and etcdutl into one folder, each one file of machine code that needs nothing but the system's libraries.
# Usage: scripts/publish.sh OUT [RUNTIME [OPTION ...]]
#   RUNTIME  linux-x64, linux-arm64, osx-x64 or osx-arm64; this machine's when left out
#   OPTION   of `dotnet publish`, for example -p:Version=1.2.3
# Without a C linker (clang or gcc) they are published with ReadyToRun images and the .NET runtime beside them instead.
set -euo pipefail
[ $# -ge 1 ] || { sed -n '2,6p' "$0" | sed 's/^# //' >&2; exit 2; }
out=$1
case $(uname -sm) in
  "Linux x86_64") own=linux-x64 ;;
  "Linux aarch64") own=linux-arm64 ;;
  "Darwin x86_64") own=osx-x64 ;;
  "Darwin arm64") own=osx-arm64 ;;
  *) echo "publish.sh: no runtime for $(uname -sm); for Windows, see docs/reference/platforms.md" >&2; exit 1 ;;
esac
rid=${2:-$own}
cd "$(dirname "$0")/.."
for tool in etcd etcdctl etcdutl; do
  project=src/$tool/$tool.csproj
  if [ -x /usr/bin/clang ] || [ -x /usr/bin/gcc ]; then
    echo "publishing $tool ($rid, one native file)"
    how=()
  else
    echo "publishing $tool ($rid, with the .NET runtime: neither clang nor gcc was found)"
    how=(--self-contained true -p:PublishReadyToRun=true -p:DebugType=none)
  fi
  # The bash of macOS takes an empty array for an unset variable.
  dotnet publish "$project" -c Release -r "$rid" ${how[@]+"${how[@]}"} "${@:3}" -o "$out" --nologo -v quiet
done
# The tool of 2.0 that took over the data of 0.4.
ln -sf etcdutl "$out/etcd-migrate"
cp LICENSE THIRD-PARTY-NOTICES "$out"
[ "$rid" != "$own" ] || "$out/etcd" --version
