#!/usr/bin/env bash
# Builds the package for Fedora, RHEL, SUSE and their derivatives.
#   packaging/rpm.sh ROOT ARCH VERSION ETCD_VERSION OUT     ROOT is made by packaging/stage.sh
set -euo pipefail
root=$1 version=${3/-/\~} etcd=$4 out=$5
arch=$([ "$2" = amd64 ] && echo x86_64 || echo aarch64)
scripts=$(cd "$(dirname "$0")" && pwd)/system
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cat >"$work/netcd.spec" <<SPEC
Name: netcd
Version: $version
Release: 1
Summary: etcd on .NET: distributed, reliable key-value store
License: Apache-2.0
Requires: (libssl.so.3()(64bit) or libssl.so.1.1()(64bit))
Requires(post): /usr/sbin/useradd
Provides: etcd = $etcd
Conflicts: etcd
%description
Server, client and tools with the flags, APIs and data directory of etcd
$etcd, for configuration, service discovery, locks and Kubernetes.
%install
cp -a "$root/." %{buildroot}
chmod -R u=rwX,go=rX %{buildroot}
%files
%defattr(-,root,root,-)
%config(noreplace) /etc/etcd/etcd.conf.yml
%dir /etc/etcd
/usr/bin/*
/usr/lib/systemd/system/*
/usr/share/doc/netcd
/usr/share/man/man1/*
/usr/share/bash-completion/completions/*
/usr/share/fish/vendor_completions.d/*
/usr/share/zsh/site-functions/*
%post
before=\$([ "\$1" = 1 ] || echo before)
$(sed 's/%/%%/g' "$scripts/policy.sh" "$scripts/takeover.sh" "$scripts/check.sh" "$scripts/installed.sh")
%preun
[ "\$1" = 0 ] || exit 0
$(cat "$scripts/policy.sh" "$scripts/removed.sh")
SPEC
[ "${LEVEL:-9}" = 0 ] && payload=w0.gzdio || payload=w${LEVEL:-9}.xzdio
rpmbuild --quiet -bb --target "$arch" "$work/netcd.spec" \
  --define "_topdir $work" --define "_rpmdir $out" --define "_build_name_fmt %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm" \
  --define "_buildhost netcd" --define "use_source_date_epoch_as_buildtime 1" --define "clamp_mtime_to_source_date_epoch 1" \
  --define "_binary_payload $payload" --define "debug_package %{nil}" --define "__os_install_post %{nil}" --define "_build_id_links none" >/dev/null
echo "netcd-$version-1.$arch.rpm"
