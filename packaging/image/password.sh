# shellcheck shell=sh
# Sets $password to the requested password of the user root, or to the empty string if none is requested.
password=${ETCD_ROOT_PASSWORD:-}
if [ -n "${ETCD_ROOT_PASSWORD_FILE:-}" ]; then
  # The image has no cat. The substitution drops trailing newlines, as Bitnami's image does.
  password=$(
    carriage_return=$(printf '\r')
    while IFS= read -r line || [ -n "$line" ]; do
      printf '%s\n' "${line%"$carriage_return"}"
    done <"$ETCD_ROOT_PASSWORD_FILE"
  ) || password=

  # Editors on Windows may start the file with a byte order mark.
  password=${password#"$(printf '\357\273\277')"}
  case $password in
    "$(printf '\377\376')"* | "$(printf '\376\377')"*)
      echo "Error: ETCD_ROOT_PASSWORD_FILE is $ETCD_ROOT_PASSWORD_FILE, which is in UTF-16. Save it as UTF-8." >&2
      exit 1
      ;;
    *[[:cntrl:]]* | ' '* | *' ')
      echo "Warning: $ETCD_ROOT_PASSWORD_FILE has several lines, control characters or spaces at an end." \
        "They are all part of the password." >&2
      ;;
  esac
  if [ -z "$password" ]; then
    echo "Error: ETCD_ROOT_PASSWORD_FILE is $ETCD_ROOT_PASSWORD_FILE, which is empty or cannot be read." \
      "Put the password of the user root there, readable for the user of the container." >&2
    exit 1
  fi
fi
