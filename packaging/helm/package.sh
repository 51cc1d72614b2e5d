#!/usr/bin/env bash
# Packs the Helm chart. Unlike `helm package`, this gives the same bytes for the same files.
#   packaging/helm/package.sh VERSION OUT
set -euo pipefail
version=$1 out=$2
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -rL "$here/netcd" "$work"
sed -i -E "s/^(version|appVersion): .*/\1: $version/" "$work/netcd/Chart.yaml"
chmod -R u=rwX,go=rX "$work/netcd"
"$here/../tar.sh" "$work" netcd | "$here/../gzip.sh" >"$out/netcd-$version-chart.tgz"
echo "netcd-$version-chart.tgz"
