# The data and the user are kept.
if command -v systemctl >/dev/null; then
  ! is_allowed stop || systemctl stop etcd.service 2>/dev/null || true
  # The former package would take a disabled service for the operator's choice, and not start it again.
  [ -f /etc/systemd/system/etcd.service.d/00-takeover.conf ] || systemctl disable etcd.service 2>/dev/null || true
fi
