#!/usr/bin/env bash
# Builds all release files from the last commit.
#   scripts/release.sh VERSION [OUT]     The default for OUT is artifacts/release.
#
# Needs the .NET SDK, the Debian packages gcc, rpm and jq, and a Debian mirror. To build for the other architecture too,
# install gcc-aarch64-linux-gnu or gcc-x86-64-linux-gnu. These variables are optional:
#   SIGNING_KEY     The GnuPG key that signs SHA256SUMS.
#   IMAGE_PACKAGES  Keeps the image's Debian packages in a directory. The same commit and packages give the same bytes.
#   MAINTAINER      The contact in the deb, as "NAME <ADDRESS>". The default is the author of the last commit.
#   PROGRAMS        A directory from scripts/publish.sh, which is packed instead of building the programs.
#   LEVEL           The compression level, from 1 to 9 (the default). Level 0 leaves the deb and rpm uncompressed.
set -euo pipefail
fail() { echo "release.sh: $*" >&2; exit 1; }
[[ $# == [12] && $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?$ ]] || { sed -n '2,11s/^# \?//p' "$0" >&2; exit 2; }
version=$1
[ -z "${IMAGE_PACKAGES:-}" ] || IMAGE_PACKAGES=$(realpath -m -- "$IMAGE_PACKAGES")
cd "$(dirname "$0")/.."
target=$(realpath -m -- "${2:-artifacts/release}")
notes() { awk -v version="$version" '/^## /{ found = $2 == version; next } found && (text = text || NF)' CHANGELOG.md; }
[ -n "$(notes)" ] || fail "CHANGELOG.md has no notes for $version: add a section \"## $version\""
for tool in dotnet jq dpkg-deb rpmbuild; do
  command -v $tool >/dev/null || fail "$tool is missing; Debian has it in the package ${tool/rpmbuild/rpm}"
done
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
out=$work/out
mkdir "$out"
own=$(dpkg --print-architecture)
if [ -n "${SIGNING_KEY:-}" ]; then
  # An unusable key is reported before the long build.
  touch "$work/trial"
  packaging/sign.sh "$SIGNING_KEY" "$work/trial"
fi

if [ -n "${PROGRAMS:-}" ]; then
  ln -s "$(realpath "$PROGRAMS")" "$work/$own"
else
  # A clone has no uncommitted changes and no output of earlier builds.
  git clone --quiet . "$work/source"
  cd "$work/source"
  for arch in amd64 arm64; do
    triplet=$([ $arch = amd64 ] && echo x86_64-linux-gnu || echo aarch64-linux-gnu)
    if ! command -v $triplet-gcc >/dev/null; then
      [ $arch != "$own" ] || fail "$triplet-gcc is missing; Debian has it in the package gcc"
      echo "Skipping $arch: $triplet-gcc is missing; Debian has it in the package gcc-${triplet//_/-}"
      continue
    fi
    packaging/sysroot.sh $arch "$work/sysroot-$arch"
    SYSROOT=$work/sysroot-$arch scripts/publish.sh "$work/$arch" linux-${arch/amd64/x64} -p:Version="$version" \
      -p:CppCompilerAndLinker="$PWD/packaging/cc.sh" -p:ObjCopyName=$triplet-objcopy
  done
  if command -v zip >/dev/null; then
    packaging/windows.sh "$version" "$out"
  else
    echo "Skipping Windows: zip is missing; Debian has it in the package zip"
  fi
  dotnet pack --nologo -v quiet -p:Version="$version" -p:PackageOutputPath="$out"
fi

etcd=$("$work/$own/etcd" --version | sed -n 's/^etcd Version: //p')
for arch in amd64 arm64; do
  [ -d "$work/$arch" ] || continue
  packaging/tarball.sh "$work/$arch" $arch "$version" "$out"
  packaging/stage.sh "$work/$arch" "$work/$own" "$version" "$work/root-$arch"
  for kind in deb rpm; do
    packaging/$kind.sh "$work/root-$arch" $arch "$version" "$etcd" "$out"
  done
  packaging/image.sh "$work/$arch" $arch "$version" "$etcd" "$out"
done
for manifest in packaging/kubernetes/*.yaml; do
  sed -E "s/image: netcd:[0-9.]+/image: netcd:$version/" "$manifest" >"$out/kubernetes-$(basename "$manifest")"
done
packaging/helm/package.sh "$version" "$out"
packaging/sbom.sh "$version" "$work/$own/etcd" "$out"
notes >"$out/release-notes.md"
(cd "$out" && sha256sum -- * >SHA256SUMS)
[ -z "${SIGNING_KEY:-}" ] || packaging/sign.sh "$SIGNING_KEY" "$out/SHA256SUMS"
mkdir -p "$target"
rm -f "$target/SHA256SUMS.asc"
mv -f -- "$out"/* "$target"

# The warning comes last, so that it is seen. Programs that were only packed are their builder's concern.
[ -n "${PROGRAMS:-}" ] ||
  packaging/runtime-patch.sh "$("$work/$own/etcd" --version | sed -n 's/^Go Version: .NET //p')"
