# shellcheck shell=sh
# Runs `etcd check` with the settings that a restart of the service would use. systemd reads them itself, from a
# temporary copy of the unit. A command other than the server cannot be checked, and passes.
passes_check() {
  case $(systemctl show --property=ExecStart --value etcd.service) in
    *'argv[]='*'/bin/etcd '[a-z]*) return 0 ;;
  esac
  unit=/run/systemd/system/etcd-check.service
  (
    umask 077
    : >$unit.log
    {
      # Only the beginning of the command changes. systemd ignores a section whose name begins with X-.
      start='^[[:space:]]*ExecStart[[:space:]]*=[[:space:]]*'
      systemctl cat etcd.service | sed -E 's/%[pN]/etcd/g; s/^[[:space:]]*\[(Unit|Install)\]/[X-\1]/' |
        sed -E -e "s#$start((/usr)?/bin/etcd)([[:space:]\\\\]|\$)#ExecStart=\\1 check\\3#;t" \
          -e "s#$start([^[:space:]])#ExecStart=/bin/true \\1#"

      # The copy runs once, and must leave the hooks and the files of the running service alone.
      printf '\n[Service]\nType=oneshot\nRestart=no\nRemainAfterExit=no\nWatchdogSec=0\nRuntimeDirectoryPreserve=yes\n'
      printf '%s=\n' ExecCondition ExecStartPre ExecStartPost ExecStop ExecStopPost PIDFile SuccessExitStatus
      printf 'FailureAction=none\nStandardOutput=append:%s\nStandardError=inherit\n' $unit.log
    } >$unit
  )
  systemctl daemon-reload
  checked=0
  systemctl start etcd-check.service 2>/dev/null || checked=$?
  [ $checked = 0 ] || cat $unit.log >&2
  systemctl reset-failed etcd-check.service 2>/dev/null || true
  rm -f $unit $unit.log
  systemctl daemon-reload
  return $checked
}

# Restarts a running server, unless the new one would refuse to start in its place.
restart_checked() {
  if systemctl --quiet is-active etcd.service && ! passes_check; then
    echo "etcd was not restarted, and the previous version keeps running, because the new one would not start." \
      "Correct the error above, and install the package again." >&2
    return 1
  fi
  systemctl --no-block try-restart etcd.service
}
