# Makes a machine out of this one's files, which stay as they are, and starts its systemd. Called in namespaces of its own.
#   boot.sh LAYER SHARED     LAYER takes what the machine writes; SHARED is at /mnt
set -e
layer=$1
mount --make-rprivate /
# In memory: not every file system can hold a layer.
mount -t tmpfs tmpfs "$layer"
mkdir "$layer/upper" "$layer/work" "$layer/root"
mount -t overlay overlay -o "lowerdir=/,upperdir=$layer/upper,workdir=$layer/work" "$layer/root"
mount --bind "$2" "$layer/root/mnt"
cd "$layer/root"
mount -t proc proc proc
mount -t sysfs sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
for folder in run tmp dev; do mount -t tmpfs tmpfs $folder; done
for device in null zero full random urandom tty; do
  touch dev/$device
  mount --bind /dev/$device dev/$device
done
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd

# No service of this machine, no trace of an etcd, and services may start at installation.
rm -rf usr/sbin/policy-rc.d etc/systemd/system/* etc/etcd etc/default/etcd var/lib/etcd
sed -i '/^etcd:/d' etc/passwd etc/shadow etc/group etc/gshadow

# Installing a manual page would otherwise rebuild the index of all of them.
rm -f var/lib/man-db/auto-update

ip link set lo up
mkdir run/old
pivot_root . run/old
umount -l /run/old
mount --make-rshared /
export container=netcd
exec /lib/systemd/systemd --system --unit=basic.target
