# shellcheck shell=sh
# On Debian, policy-rc.d can forbid an action with status 101. This asks it directly, because deb-systemd-invoke would
# wait for the service, and a member may need the other members to become ready.
is_allowed() {
  policy=0
  [ ! -x /usr/sbin/policy-rc.d ] || /usr/sbin/policy-rc.d etcd.service "$1" || policy=$?
  [ "$policy" = 101 ] || return 0
  echo "policy-rc.d does not allow the package to $1 etcd.service." >&2
  return 1
}
