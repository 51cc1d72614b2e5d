#!/usr/bin/env bash
# Builds the archive for Windows. It includes the .NET runtime, because Linux cannot compile native Windows programs.
#   packaging/windows.sh VERSION OUT [OPTION ...]     The options are those of `dotnet publish`.
set -euo pipefail
[ $# -ge 2 ] || { sed -n '2,3s/^# //p' "$0" >&2; exit 2; }
name=netcd-$1-windows-amd64
out=$(realpath "$2")
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
for tool in etcdctl etcdutl etcd; do
  dotnet publish "src/$tool" -r win-x64 --self-contained -p:PublishAot=false -p:Version="$1" "${@:3}" \
    -o "$work/$name" --nologo -v quiet
done
cp CHANGELOG.md LICENSE THIRD-PARTY-NOTICES "$work/$name"
find "$work" -exec touch -d "@${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}" {} +
chmod -R u=rwX,go=rX "$work/$name"
cd "$work"
find "$name" -type f | LC_ALL=C sort | TZ=UTC zip -q -X "-${LEVEL:-9}" "$name.zip" -@
mv -f "$name.zip" "$out"
echo "$name.zip"
