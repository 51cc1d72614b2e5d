# shellcheck shell=sh
# Purging the replaced etcd-server package would delete /var/lib/etcd, the user and the settings, and disable the
# service. dpkg offers no way to prevent that, so this disarms the script that the package has left behind. Installing
# that package again replaces the script.
former_script=$(dpkg-query --control-path etcd-server postrm 2>/dev/null || true)
if [ -f "$former_script" ]; then
  # dpkg deletes the settings before it runs the script, so each start of the service saves them.
  saved=/etc/etcd/etcd-server.saved
  [ ! -f /etc/default/etcd ] || cp -p /etc/default/etcd $saved
  mkdir -p /etc/systemd/system/etcd.service.d
  cat >/etc/systemd/system/etcd.service.d/00-save-settings.conf <<UNIT
# Lets /etc/default/etcd survive a purge of the etcd-server package.
[Service]
ExecStartPre=-+/bin/cp -p /etc/default/etcd $saved
UNIT
  cat >"$former_script" <<SCRIPT
#!/bin/sh
# The netcd package has replaced this script, because it uses the data, the user and the settings.
if [ "\$1" = purge ]; then
  update-rc.d etcd remove >/dev/null 2>&1 || true
  [ -e /etc/default/etcd ] || [ ! -f $saved ] || cp -p $saved /etc/default/etcd
  echo "Keeping /var/lib/etcd and /etc/default/etcd for netcd."
fi
SCRIPT
fi
