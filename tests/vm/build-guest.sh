#!/usr/bin/env bash
# Builds a Debian guest with systemd, Docker, podman and containerd from packages. Needs root.
#   tests/vm/build-guest.sh OUT
# OUT gets the disk, the kernel and an SSH key. It is left alone if this version of the script has already filled it.
set -euo pipefail
script=$(realpath "$0") out=$(realpath -m "${1:?Name the output directory.}")
! cmp -s "$script" "$out/built-by" || exit 0
mkdir -p "$out"
cd "$out"
rm -rf --one-file-system built-by tree early root.img key key.pub

readonly packages=(
  linux-image-cloud-amd64 tiny-initramfs busybox-static systemd-sysv dbus dropbear-bin iproute2 iptables procps curl
  openssl adduser e2fsprogs xfsprogs containerd runc crun podman docker.io docker-cli docker-compose catatonit
  containernetworking-plugins
)

# shellcheck source=scripts/debian.sh
source "$(dirname "$script")/../../scripts/debian.sh"
echo "Building the guest in $out"
# The guest cannot reach a mirror, so the packages that netcd replaces are downloaded now.
# shellcheck disable=SC2016 # mmdebstrap expands $1.
unshare --mount mmdebstrap --mode=root --variant=apt --include="${packages[*]}" --dpkgopt=force-unsafe-io \
  --dpkgopt='path-exclude=/usr/share/locale/*' \
  --customize-hook='chroot "$1" dropbearkey -t ed25519 -f /etc/host-key' \
  --customize-hook='chroot "$1" sh -c "cd /srv && apt-get download etcd-server etcd-client"' \
  trixie tree "$(debian_mirror)" >build.log 2>&1 || {
  tail build.log >&2
  exit 1
}

ssh-keygen -q -t ed25519 -N '' -C guest -f key
install -D -m 600 key.pub tree/root/.ssh/authorized_keys
echo guest >tree/etc/hostname
printf '127.0.0.1 localhost\n192.0.2.2 guest\n' >tree/etc/hosts
mkdir tree/payload
truncate -s 0 tree/etc/resolv.conf tree/etc/apt/sources.list

# Emulation is slow, so the guest decompresses little, and each test starts only the services that it needs.
for package in tree/srv/*.deb; do
  dpkg-deb --raw-extract "$package" tree/unpacked
  dpkg-deb -Znone --build tree/unpacked "$package" >/dev/null
  rm -r tree/unpacked
done
rm -rf tree/etc/systemd/system/*.wants tree/usr/lib/systemd/system-generators/*
find tree/usr/lib/systemd/system/*.target.wants -type l ! -name 'systemd-journald*' ! -name 'dbus*' \
  ! -name systemd-tmpfiles-setup.service -delete
systemd-machine-id-setup --root=tree 2>/dev/null

# This RAM disk replaces udev and a network manager, which would make booting several times slower.
mkdir -p early/{bin,dev,root}
cp tree/usr/bin/busybox early/bin
for module in virtio_blk virtio-rng failover net_failover virtio_net; do
  find tree/usr/lib/modules -name "$module.ko.xz" -exec xz -dc {} + >"early/$module.ko"
done
install /dev/stdin early/init <<'INIT'
#!/bin/busybox sh
set -e
/bin/busybox --install -s /bin
for module in virtio_blk virtio-rng failover net_failover virtio_net; do insmod /$module.ko; done
mount -t devtmpfs dev /dev
mount -t ext4 /dev/vda /root
mount -t ext4 -o ro /dev/vdb /root/payload
mount -t proc proc /root/proc
mount --move /dev /root/dev
ip address add 192.0.2.2/24 dev eth0
ip link set lo up
ip link set eth0 up
ip route add default via 192.0.2.1
[ "$systemd" = yes ] || exec switch_root /root /usr/bin/catatonit -- /usr/sbin/dropbear -F -r /etc/host-key
exec switch_root /root /sbin/init
INIT
(cd early && find . | bin/busybox cpio -o -H newc) >initrd
cat >tree/etc/systemd/system/ssh.service <<UNIT
[Service]
ExecStart=/usr/sbin/dropbear -F -r /etc/host-key
[Install]
WantedBy=multi-user.target
UNIT
systemctl -q --root=tree enable ssh.service

cp tree/boot/vmlinuz-* vmlinuz
mkfs.ext4 -q -d tree root.img 12G
rm -rf --one-file-system tree early
cp "$script" built-by
