#!/usr/bin/env bash
# Tests other platforms on a Debian 12 machine with an x64 processor. It takes too long for CI.
#   scripts/test-platforms.sh [windows] [musl] [arm64]     The default is all three.
#
# Needs root and these packages: curl iproute2 for all, zip unzip for Windows, musl-tools for musl, and
# qemu-user gcc-aarch64-linux-gnu libc6-dev-arm64-cross for arm64. Programs and logs are kept in artifacts/platforms.
# With NO_BUILD=1, it relies on an earlier `dotnet build`.
set -euo pipefail
cd "$(dirname "$0")/.."
source scripts/test-tools.sh
source scripts/debian.sh

readonly work=$PWD/artifacts/platforms
export WINE_ROOT=$test_tools/wine-10
readonly reuse=(-p:BuildProjectReferences=false -p:RestoreSeparately=true)

# publish PROJECT RUNTIME OUT [OPTION ...]
publish() {
  dotnet publish "$1" -r "$2" -o "$3" --self-contained "${reuse[@]}" "${@:4}" --nologo -v quiet
}

# Debian 12 has Wine 8, under which .NET programs hang at random. This unpacks Wine 10 and its libraries from Debian 13.
install_wine() (
  [[ ! -d $WINE_ROOT ]] || return 0
  local root=$WINE_ROOT.partial package
  use_debian "$root/apt" trixie
  apt-get -qq install -y --download-only base-files coreutils dash libc-bin libgnutls30t64 wine wine64
  for package in "$root"/apt/cache/archives/*.deb; do
    dpkg-deb -x "$package" "$root"
  done

  # Wine loads this library only from its own directory, and only with its signature after the DOS header.
  local zlib=$root/usr/lib/x86_64-linux-gnu/wine/x86_64-windows/zlib1.dll
  cp "$root/usr/x86_64-w64-mingw32/lib/zlib1.dll" "$zlib"
  printf 'Wine builtin DLL' | dd of="$zlib" bs=32 seek=2 conv=sync,notrunc status=none
  rm -r "$root/apt"
  mv "$root" "$WINE_ROOT"
)

build_windows() {
  install_wine
  local version
  version=$(sed -n 's/.*<VersionPrefix>\(.*\)<.*/\1/p' Directory.Build.props)
  LEVEL=1 packaging/windows.sh "$version" "$1" "${reuse[@]}"
  unzip -q -o -j "$1/netcd-$version-windows-amd64.zip" -d "$1/bin"
  publish tests/platforms/TestRunner win-x64 "$1/runner"
}

build_musl() {
  require musl-gcc "Install the package musl-tools."
  local tool
  for tool in etcdctl etcdutl etcd; do
    # Without the second option, the restore also downloads the runtime of .NET 8 for the libraries.
    publish "src/$tool" linux-musl-x64 "$1/bin" -p:PublishAot=false -p:TargetFrameworks=net10.0
  done
  publish tests/platforms/TestRunner linux-musl-x64 "$1/runner"
  mkdir -p "$1/lib"
  cp -L /usr/lib/x86_64-linux-gnu/{libstdc++.so.6,libgcc_s.so.1,libssl.so.3,libcrypto.so.3} "$1/lib"
  musl-gcc -O1 -w -shared -fPIC -o "$1/lib/ld-linux-x86-64.so.2" tests/platforms/glibc-symbols.c
}

build_arm64() (
  require qemu-aarch64 "Install the package qemu-user."
  require aarch64-linux-gnu-gcc "Install the packages gcc-aarch64-linux-gnu and libc6-dev-arm64-cross."
  packaging/sysroot.sh arm64 "$1/sysroot"
  SYSROOT=$1/sysroot publish src/etcd linux-arm64 "$1/bin" -p:NativeDebugSymbols=false \
    -p:CppCompilerAndLinker="$PWD/packaging/cc.sh" -p:ObjCopyName=aarch64-linux-gnu-objcopy
  ARCHITECTURE=arm64 use_debian "$1/apt" bookworm
  cd "$1/apt"
  apt-get -qq download libc6 libssl3
  for package in *.deb; do
    dpkg-deb -x "$package" "$1/root"
  done
)

(($# > 0)) || set -- windows musl arm64
for platform; do
  [[ $platform =~ ^(windows|musl|arm64)$ ]] || { sed -n '2,7s/^# \?//p' "$0" >&2; exit 2; }
done
[[ -n ${NO_BUILD:-} ]] || dotnet build -v quiet
for platform; do
  echo "== $platform"
  mkdir -p "$work/$platform"
  "build_$platform" "$work/$platform"

  # The namespaces give the checks ports of their own, and end all their processes.
  unshare --net --pid --fork --kill-child --mount-proc tests/platforms/check.sh "$platform" "$work/$platform"
done
