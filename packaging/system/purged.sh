# shellcheck shell=sh
# This removes only the drop-ins that a release of the package has written. The data and the user stay.
drop_ins=/etc/systemd/system/etcd.service.d
rm -f $drop_ins/00-takeover.conf $drop_ins/00-save-settings.conf $drop_ins/etcd-server.conf
[ ! -d $drop_ins ] || rmdir --ignore-fail-on-non-empty $drop_ins
[ ! -d /run/systemd/system ] || systemctl daemon-reload || true
