# shellcheck shell=sh
# Takes over the member of a distribution's etcd package. The service must never start an empty cluster in its place, so
# it either runs with the former settings or is disabled. $before is empty at the first installation.
own_settings=/etc/etcd/etcd.conf.yml
drop_ins=/etc/systemd/system/etcd.service.d
refused=

# Prints the last value that follows a pattern in a file, without quotes. The file is never executed.
setting() {
  [ ! -f "$2" ] || sed -n "s/^[[:space:]]*$1[\"']\{0,1\}\([^\"'#]*[^\"'#[:space:]]\).*/\1/p" "$2" | sed -n '$p'
}

# Prints the value of a flag in the arguments that the former settings pass to the server.
former_flag() {
  [ ! -f "$former" ] || sed -n "/^[[:space:]]*$arguments=/s/.*-$1[= ] *[\"']\{0,1\}\([^\"' ]*\).*/\1/p" "$former"
}

# Sets $former to the settings file of the former package, and $name, $data and $arguments to the defaults of its unit.
find_former() {
  former=/etc/default/etcd name=%H data=/var/lib/etcd/default arguments=DAEMON_ARGS
  if [ -d $data/member ] || [ -n "$(setting '[A-Z_0-9]*=' $former)" ]; then
    return 0
  fi
  name=default data=/var/lib/etcd/default.etcd arguments=ETCD_OPTIONS
  for file in /etc/etcd/etcd.conf /etc/etcd/etcd.conf.rpmsave /etc/sysconfig/etcd /etc/sysconfig/etcd.rpmsave \
    /etc/default/etcd.rpmsave; do
    if [ -f $file ]; then
      former=$file
      return 0
    fi
  done
}

# Sets $config to the former server's configuration file, if it had one, and $former_data to its data directory.
find_former_data() {
  config=$(former_flag config-file)
  config=${config:-$(setting ETCD_CONFIG_FILE= "$former")}
  if [ -n "$config" ]; then
    former_data=$(setting 'data-dir:[[:space:]]*' "$config")
  else
    former_data=$(former_flag data-dir)
    former_data=${former_data:-$(setting ETCD_DATA_DIR= "$former")}
    former_data=${former_data:-$data}
  fi
}

refuse() {
  # shellcheck disable=SC2034 # The script that follows this one reads it.
  refused=yes
  if [ -z "${before:-}" ]; then
    systemctl disable etcd.service >/dev/null 2>&1 || true
    echo "etcd is disabled and was not started: $1" >&2
  else
    echo "Check the settings of etcd before you start it: $1" >&2
  fi
  echo "$2 Then run: systemctl enable --now etcd" >&2
}

write_drop_in() {
  variables=$former
  if [ "$former" != /etc/default/etcd ]; then
    # rpm renames or deletes the file when it removes the former package, which can happen after this script.
    variables=/etc/etcd/etcd.env
    [ -e "$variables" ] || install -m 0600 "$former" "$variables"
  fi
  mkdir -p "$drop_ins"
  cat >"$drop_ins/00-takeover.conf" <<UNIT
# Runs the member of the former etcd package with its settings. Without this file, $own_settings is used.
[Service]
Environment=$arguments= ETCD_NAME=$name ETCD_DATA_DIR=$data
EnvironmentFile=-$variables
ExecStart=
ExecStart=/usr/bin/etcd \$$arguments
# Those settings may name files anywhere.
ProtectSystem=no
ProtectHome=no
PrivateTmp=no
UNIT
  [ "$arguments" = DAEMON_ARGS ] || echo "WorkingDirectory=/var/lib/etcd" >>"$drop_ins/00-takeover.conf"
  echo "etcd continues with the data of the former package and the settings in $variables."
}

take_over() {
  # An earlier installation or the operator has already decided how the service starts.
  for decision in "$drop_ins/00-takeover.conf" "$drop_ins/etcd-server.conf" /etc/systemd/system/etcd.service; do
    [ ! -f "$decision" ] || return 0
  done
  own_data=$(setting 'data-dir:[[:space:]]*' $own_settings)
  own_data=${own_data%/}
  if [ -n "${before:-}" ]; then
    # An upgrade never moves a member to other settings.
    [ ! -d "$own_data/member" ] || return 0
    ! systemctl --quiet is-active etcd.service 2>/dev/null || return 0
  fi

  find_former
  find_former_data
  former_data=${former_data%/}
  case $former_data in /* | "") ;; *) former_data=/var/lib/etcd/$former_data ;; esac
  has_settings=$(setting '[A-Z_0-9]*=' "$former")
  if [ "$config" = $own_settings ] && { [ -e $own_settings.dpkg-old ] || [ -e $own_settings.rpmorig ]; }; then
    refuse "the former $own_settings was replaced." "Restore it from the copy beside it."
  elif [ -n "$former_data" ] && [ -d "$former_data/member" ]; then
    if [ "$former_data" = "$own_data" ] && [ -z "$has_settings" ]; then
      return 0
    elif [ "$former_data" != "$own_data" ] && [ -d "$own_data/member" ]; then
      refuse "both $former_data and $own_data hold a member." \
        "Put the data directory and the settings of the right one into $own_settings."
    else
      write_drop_in
    fi
  elif [ -d "$own_data/member" ]; then
    if [ -n "$has_settings" ] || grep -qs ETCD_ "$drop_ins"/*.conf; then
      refuse "it would run the member in $own_data without the settings in $former or $drop_ins." \
        "Copy those that you need into $own_settings."
    fi
  elif [ -n "$has_settings" ] || grep -qs ETCD_ "$drop_ins"/*.conf; then
    write_drop_in >/dev/null
    refuse "no member was found in ${former_data:-the data directory of $config}, so it might start an empty cluster." \
      "Check that the data is in place, or remove $drop_ins/00-takeover.conf to use $own_settings."
  else
    for member in /var/lib/etcd/*/member; do
      if [ -d "$member" ]; then
        refuse "${member%/*} holds a member whose settings were not found." "Put them into $own_settings."
        return 0
      fi
    done
  fi
}
