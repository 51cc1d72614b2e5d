#!/usr/bin/env bash
# Builds an archive in the layout of etcd's: one directory with the programs, the manual and the licenses.
#   packaging/tarball.sh PROGRAMS ARCH VERSION OUT
set -euo pipefail
programs=$1 arch=$2 version=$3 out=$4
here=$(cd "$(dirname "$0")" && pwd)
name=netcd-$version-linux-$arch
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
folder=$work/$name
mkdir -p "$folder/Documentation"
cp -P "$programs"/etcd* "$folder"
cp "$here"/../{README.md,CHANGELOG.md,LICENSE,THIRD-PARTY-NOTICES} "$folder"
cp -r "$here"/../docs/. "$folder/Documentation"

# The manual has another path in the archive. Links to files that the archive lacks become plain text.
find "$folder" -name '*.md' -print0 | while IFS= read -r -d '' page; do
  sed -i -E 's#([[(])docs/#\1Documentation/#g' "$page"
  { grep -oE '\]\([^):]+\)' "$page" || true; } | sed -E 's/^\]\(([^)#]*).*$/\1/' | sort -u | while read -r target; do
    [ -z "$target" ] || [ -e "$(dirname "$page")/$target" ] || sed -i -E "s#\[([^]]*)\]\(${target//./\\.}[^)]*\)#\1#g" "$page"
  done
done
chmod -R u=rwX,go=rX "$folder"
"$here/tar.sh" "$work" "$name" | "$here/gzip.sh" >"$out/$name.tar.gz"
echo "$name.tar.gz"
