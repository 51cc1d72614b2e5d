#!/usr/bin/env bash
# Creates the image's file system: the programs, and the libraries, CA certificates, time zones and shell that they
# need. Those come from Debian's packages, never from the build machine.
#   packaging/image/root.sh PROGRAMS ARCH ROOT
# IMAGE_PACKAGES names a directory that keeps the packages for later builds.
set -euo pipefail
programs=$(realpath "$1") arch=$2 root=$3
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

packages=${IMAGE_PACKAGES:-$work/packages}
"$here/packages.sh" "$arch" "$packages"
system=$work/system
mkdir -p "$system" "$root/var/lib/dpkg/status.d"
for package in "$packages/$arch"/*.deb; do
  dpkg-deb -x "$package" "$system"
  # Vulnerability scanners and packaging/sbom.sh read the versions here, as in distroless images.
  dpkg-deb -f "$package" >"$root/var/lib/dpkg/status.d/$(dpkg-deb -f "$package" Package)"
done
(cd "$system" && find . -mindepth 1 -printf '%P\n') >"$work/files"
mkdir -p "$root"/usr/{bin,lib,lib64,local/bin} "$root"/{etc/ssl/certs,tmp,var/etcd,var/lib/etcd,etcd-data,bitnami/etcd,opt/bitnami/scripts/etcd}
for folder in bin lib lib64; do ln -s usr/$folder "$root/$folder"; done
grep -E '^(usr/)?(lib|lib64)/([a-z0-9_]+-linux-gnu/)?[^/]+\.so[^/]*$|^(usr/)?bin/dash$|^usr/share/zoneinfo/[A-Z].*[^/]$|^usr/share/doc/[^/]+/copyright$' "$work/files" |
  tar -C "$system" -c --no-recursion -T - | tar -C "$root" -x --transform='flags=rSH;s#^\(lib\|lib64\|bin\)/#usr/\1/#'
ln -s dash "$root/usr/bin/sh"
grep '^usr/share/ca-certificates/mozilla/.*crt$' "$work/files" | LC_ALL=C sort | (cd "$system" && xargs cat) >"$root/etc/ssl/certs/ca-certificates.crt"
mkdir -p "$root/usr/lib/ssl"
ln -s /etc/ssl/certs "$root/usr/lib/ssl/certs"

# The user and group are those of Bitnami's image. Any other user in group 0 can write too.
printf 'root:x:0:0:root:/:/bin/sh\netcd:x:1001:0:etcd:/var/lib/etcd:/bin/sh\n' >"$root/etc/passwd"
printf 'root:x:0:\n' >"$root/etc/group"
printf 'hosts: files dns\n' >"$root/etc/nsswitch.conf"
printf 'ID=debian\nVERSION_ID="12"\nVERSION_CODENAME=bookworm\nPRETTY_NAME="netcd on Debian 12"\n' \
  >"$root/etc/os-release"

cp -P "$programs"/etcd* "$root/usr/local/bin"
mkdir -p "$root/usr/share/doc/netcd"
cp "$here"/../../{LICENSE,THIRD-PARTY-NOTICES} "$root/usr/share/doc/netcd"
install "$here"/{entrypoint,healthcheck}.sh "$root/opt/bitnami/scripts/etcd"
chmod -R u=rwX,go=rX "$root"
chmod 1777 "$root/tmp"
chmod 775 "$root"/{var/etcd,var/lib/etcd,etcd-data,bitnami/etcd}
