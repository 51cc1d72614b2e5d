# shellcheck shell=sh
# Runs `etcd check` with the user, variables and arguments that a restart of the service would use. systemd resolves
# them, from a temporary unit that has only those lines. A command other than the server cannot be checked, and passes.
passes_check() {
  unit=/run/systemd/system/etcd-check.service
  kept='User|Group|SupplementaryGroups|DynamicUser|StateDirectory|WorkingDirectory|Environment|EnvironmentFile'
  kept="$kept|LoadCredential|LoadCredentialEncrypted|LimitNOFILE|NetworkNamespacePath|BindPaths|BindReadOnlyPaths"
  (
    umask 077
    : >$unit.log
    {
      printf '[Service]\nType=oneshot\nStandardOutput=append:%s\n' $unit.log
      systemctl cat etcd.service | sed -e :join -e '/\\$/{N;s/\\\n/ /;bjoin' -e '}' |
        sed -E 's/^[[:space:]]+//; s/%[pN]/etcd/g' | sed -nE -e "/^(($kept)=|ExecStart=\$)/{p;d;}" \
        -e 's#^(ExecStart=(/usr)?/bin/etcd)([[:space:]]+[-$].*)?$#\1 check\3#p;t' \
        -e 's#^ExecStart=.*#ExecStart=/bin/true#p'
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
