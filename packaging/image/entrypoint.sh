#!/bin/sh
# Entry point of the image. It runs the given command, or the server if it gets only flags. Any of the variables
# ETCD_ROOT_PASSWORD, ETCD_ROOT_PASSWORD_FILE and ALLOW_NONE_AUTHENTICATION selects the defaults of Bitnami's image.
set -e
case ${1:--} in -*) set -- etcd "$@" ;; esac
case ${1##*/} in etcdctl | etcdutl) exec "$@" ;; esac

# A variable that is set but empty counts, because that is how a missing secret arrives.
if [ -z "${ETCD_ROOT_PASSWORD+set}${ETCD_ROOT_PASSWORD_FILE+set}$ALLOW_NONE_AUTHENTICATION" ]; then
  exec "$@"
fi

# The server reads the password, and enables authentication before it accepts a client on any port. It refuses a file
# that has no password.
if [ -z "$ETCD_ROOT_PASSWORD$ETCD_ROOT_PASSWORD_FILE" ]; then
  case $ALLOW_NONE_AUTHENTICATION in
    [Yy][Ee][Ss] | [Tt][Rr][Uu][Ee] | 1) ;;
    *)
      echo "Error: the user root has no password, so any client could read and change all keys." \
        "Set ETCD_ROOT_PASSWORD or ETCD_ROOT_PASSWORD_FILE, or accept this with ALLOW_NONE_AUTHENTICATION=yes." >&2
      exit 1
      ;;
  esac
fi

# Outside the image, the server would apply the password only to a new cluster.
export NETCD_IMAGE=yes

# The server refuses a flag whose variable is also set, unless NETCD_IMAGE_DEFAULTS lists that variable.
default() {
  export "$1=$2" NETCD_IMAGE_DEFAULTS="$NETCD_IMAGE_DEFAULTS $1"
}
[ -n "$ETCD_DATA_DIR" ] || default ETCD_DATA_DIR /bitnami/etcd/data
[ -n "$ETCD_LISTEN_CLIENT_URLS" ] || default ETCD_LISTEN_CLIENT_URLS http://0.0.0.0:2379
[ -n "$ETCD_ADVERTISE_CLIENT_URLS" ] || default ETCD_ADVERTISE_CLIENT_URLS http://127.0.0.1:2379
exec "$@"
