# $before is the previously installed version, or empty at the first installation.
if ! getent passwd etcd >/dev/null; then
  useradd --system --user-group --home-dir /var/lib/etcd --no-create-home --shell /usr/sbin/nologin etcd
fi
[ -d /var/lib/etcd ] || install -d -m 0700 -o etcd -g etcd /var/lib/etcd

take_over

if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  # These do not wait, because a member may need the other members to become ready.
  if [ -n "$before" ]; then
    ! is_allowed restart || restart_checked || exit 1
  elif [ -z "$refused" ] && systemctl --quiet is-enabled etcd.service 2>/dev/null; then
    ! is_allowed start || systemctl --no-block start etcd.service
  elif [ -z "$refused" ]; then
    echo "etcd is not started yet. Check its settings in ${variables:-$own_settings}," \
      "then run: systemctl enable --now etcd"
  fi
fi
