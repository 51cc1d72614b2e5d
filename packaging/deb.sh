#!/usr/bin/env bash
# Builds the package for Debian and its derivatives.
#   packaging/deb.sh ROOT ARCH VERSION ETCD_VERSION OUT     ROOT is made by packaging/stage.sh
# MAINTAINER is the contact, as "NAME <ADDRESS>". The default is the author of the last commit.
set -euo pipefail
root=$1 arch=$2 version=${3/-/\~} etcd=$4 out=$5
scripts=$(cd "$(dirname "$0")" && pwd)/system
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
cp -r "$root/." "$work"
mkdir -p "$work/DEBIAN" "$work/usr/share/zsh/vendor-completions"
mv "$work"/usr/share/zsh/site-functions/* "$work/usr/share/zsh/vendor-completions"
rmdir "$work/usr/share/zsh/site-functions"

maintainer=${MAINTAINER:-$(git -C "$scripts" log -1 --format='%an <%ae>' 2>/dev/null || true)}
maintainer=${maintainer:-netcd maintainers <netcd@netcd.invalid>}
# The programs need the newest symbol version that they refer to, and .NET itself needs 2.27.
glibc=$({ echo GLIBC_2.27 && cat "$work"/usr/bin/*; } | grep -aoE 'GLIBC_2\.[0-9]+' | sort -V | tail -n 1)

doc=$work/usr/share/doc/netcd
gzip -n -9 >"$doc/changelog.gz" <<CHANGELOG
netcd ($version) stable; urgency=medium

  * The changes in this release are listed in CHANGELOG.md.

 -- $maintainer  $(date -u -R -d "@$SOURCE_DATE_EPOCH")
CHANGELOG
cat >"$doc/copyright" <<COPYRIGHT
Copyright $(date -u -d "@$SOURCE_DATE_EPOCH" +%Y) the netcd authors

netcd is licensed under the Apache License, Version 2.0. Its text is in
/usr/share/common-licenses/Apache-2.0. The programs contain other software,
whose licenses are in /usr/share/doc/netcd/THIRD-PARTY-NOTICES.
COPYRIGHT
install -D -m 644 /dev/stdin "$work/usr/share/lintian/overrides/netcd" <<OVERRIDES
# The .NET runtime links its own zlib-ng into native programs. The notices and the SBOM list it.
netcd: embedded-library *zlib*
OVERRIDES

cat >"$work/DEBIAN/control" <<CONTROL
Package: netcd
Version: $version
Architecture: $arch
Maintainer: $maintainer
Installed-Size: $(du -sk --apparent-size "$root" | cut -f 1)
Depends: libc6 (>= ${glibc#GLIBC_}), libssl3 | libssl3t64 | libssl1.1, passwd
Provides: etcd (= $etcd), etcd-server (= $etcd), etcd-client (= $etcd)
Conflicts: etcd, etcd-server, etcd-client
Replaces: etcd, etcd-server, etcd-client
Section: net
Priority: optional
Description: etcd on .NET: distributed, reliable key-value store
 Server, client and tools with the flags, APIs and data directory of etcd
 $etcd, for configuration, service discovery, locks and Kubernetes.
CONTROL
echo /etc/etcd/etcd.conf.yml >"$work/DEBIAN/conffiles"
{
  printf '#!/bin/sh\nset -e\n[ "$1" = configure ] || exit 0\nbefore=$2\n'
  cat "$scripts/policy.sh" "$scripts/former-deb.sh" "$scripts/takeover.sh" "$scripts/check.sh" \
    "$scripts/installed.sh"
} >"$work/DEBIAN/postinst"
{
  printf '#!/bin/sh\nset -e\n[ "$1" = remove ] || exit 0\n'
  cat "$scripts/policy.sh" "$scripts/removed.sh"
} >"$work/DEBIAN/prerm"
{
  printf '#!/bin/sh\nset -e\n[ "$1" = purge ] || exit 0\n'
  cat "$scripts/purged.sh"
} >"$work/DEBIAN/postrm"
chmod 755 "$work"/DEBIAN/{postinst,prerm,postrm}
(cd "$work" && find . -path ./DEBIAN -prune -o -type f -printf '%P\0' | sort -z | xargs -0 md5sum) >"$work/DEBIAN/md5sums"
chmod -R u=rwX,go=rX "$work"
[ "${LEVEL:-9}" = 0 ] && compression=(-Znone) || compression=(-Zxz "-z${LEVEL:-9}")
dpkg-deb --root-owner-group "${compression[@]}" --build "$work" "$out/netcd_${version}_$arch.deb" >/dev/null
echo "netcd_${version}_$arch.deb"
