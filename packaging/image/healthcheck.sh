#!/bin/sh
# Checks that the member of this container serves. To check another address, set ETCDCTL_ENDPOINTS and the TLS variables
# of etcdctl.

password=$(etcd __password) || exit 1
[ -z "$password" ] || export ETCDCTL_USER="root:$password"

# Endpoints for the v2 mode come with other TLS variables.
[ "$ETCDCTL_API" != 2 ] || unset ETCDCTL_ENDPOINTS
export ETCDCTL_API=3

if [ -z "$ETCDCTL_ENDPOINTS" ]; then
  listener=$(etcd __listener) || exit 1
  if [ -z "$listener" ]; then
    echo "This container runs a proxy or a tool, so there is no member to check."
    exit 0
  fi

  # A here-document is not used, because some shells need a writable directory for it.
  set -f
  IFS='
'
  # shellcheck disable=SC2086
  set -- $listener
  url=$1
  case $url in
    *://0.0.0.0:* | *://\[::\]:* | *://:*) url=${url%%://*}://127.0.0.1:${url##*:} ;;
  esac
  export ETCDCTL_ENDPOINTS="$url" NO_PROXY='*'
  if [ "${url%%://*}" = https ] && [ -z "$ETCDCTL_CACERT" ]; then
    # This is the container's own listener, and its certificate need not name that address.
    export ETCDCTL_INSECURE_TRANSPORT=false ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true
    if [ -z "$ETCDCTL_CERT" ] && [ $# = 3 ]; then
      export ETCDCTL_CERT="$2" ETCDCTL_KEY="$3"
    fi
  fi
fi

report=$(etcdctl endpoint health 2>&1)
status=$?
case $report in
  # These refusals come from a member that serves. A restart would not change them.
  *'user name is empty'* | *'authentication failed'* | *'not supported for learner'*)
    echo "The member responds. It is a learner or requires a login, so nothing more was checked."
    exit 0
    ;;
esac
printf '%s\n' "$report"
[ $status = 0 ]
