# shellcheck shell=bash
# Functions that install and build what the extended tests need. Source this file in the root of the repository.
# Every version that does not come from the system's Debian release is pinned, so a new release cannot fail a test.

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

# The compiler and the test runner end before profile-guided code would pay for its instrumentation.
export DOTNET_TieredPGO=0

# Mapping each piece of compiled code twice takes about a tenth of the CPU time of these short-lived processes.
export DOTNET_EnableWriteXorExecute=0

# For the same reason, a method is optimized after 1,024 calls instead of 30. The value is hexadecimal.
export DOTNET_TC_CallCountThreshold=400

# Downloads are kept outside of the clone, so that the next clone does not fetch them again.
readonly test_tools=${NETCD_TEST_TOOLS:-${XDG_CACHE_HOME:-$HOME/.cache}/netcd}

readonly debian_packages=(
  chromium-headless-shell curl dnsmasq-base etcd-discovery fonts-dejavu-core fonts-liberation gcc git gpg gpg-agent
  haproxy iproute2 jq libc6-dev nginx openssl procps prometheus python3-etcd python3-etcd3 python3-etcd3gw
  python3-grpcio python3-protobuf rpm systemd golang-go golang-golang-x-net-dev golang-etcd-server-dev strace
  default-jre-headless gnutls-bin libnss3-tools python3-fusepy patroni
)

# require PROGRAM ADVICE
require() {
  command -v "$1" >/dev/null && return
  echo "$1 is missing. $2" >&2
  return 1
}

# install_debian_packages [PACKAGE ...]: installs the packages above and the named ones.
# shellcheck disable=SC2120 # Other scripts pass arguments.
install_debian_packages() {
  require apt-get "The extended tests need Debian 12 or a system like it." || return
  local package missing=()
  for package in "${debian_packages[@]}" "$@"; do
    [[ $(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null) == installed ]] || missing+=("$package")
  done
  ((${#missing[@]} > 0)) || return 0
  if ((EUID != 0)); then
    echo "Run this script as root, or first install these packages: ${missing[*]}" >&2
    return 1
  fi
  echo "Installing ${missing[*]}"
  apt-get -qq update &&
    DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "${missing[@]}" >/dev/null
}

# debian_go ARGUMENT ...: runs Go with the libraries from Debian's packages.
debian_go() {
  require go "Install the Debian packages golang-go and golang-etcd-server-dev." &&
    GO111MODULE=off GOPATH=/usr/share/gocode CGO_ENABLED=0 go "$@"
}

# install_conda_package NAME VERSION [PROGRAM]: installs a program from conda-forge into $test_tools/NAME-VERSION/bin.
install_conda_package() {
  local prefix=$test_tools/$1-$2
  [[ -x $prefix/bin/${3:-$1} ]] && return
  require micromamba "It installs $1 from conda-forge." || return
  echo "Installing $1 $2"
  micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$1=$2" >/dev/null
}

# install_npm_packages DIRECTORY: installs exactly what the lock file in that directory lists.
install_npm_packages() {
  require npm "Install Node.js 20 or newer." || return
  npm ci --prefix "$1" --prefer-offline --ignore-scripts --no-audit --no-fund --loglevel=error >/dev/null
}

install_helm() {
  install_conda_package kubernetes-helm 4.2.0 helm || return
  export HELM=$test_tools/kubernetes-helm-4.2.0/bin/helm
}

# Certificates are compared with a current Go. Debian's is too old to have the rules of etcd 3.7.
install_current_go() {
  install_conda_package go-nocgo 1.26.3 go || return
  export NETCD_GO=$test_tools/go-nocgo-1.26.3/bin/go
}

# go_with_client ARGUMENT ...: runs the current Go with version 3.5 of etcd's client, from the packages of Debian 13.
go_with_client() {
  local root=$test_tools/go-client-3.5
  install_current_go || return
  [[ -d $root ]] || (
    state=$(mktemp -d)
    trap 'rm -rf "$state"' EXIT
    # shellcheck source=/dev/null
    source scripts/debian.sh
    use_debian "$state" trixie && cd "$state" && apt-get -qq download golang-etcd-server-dev \
      golang-google-{grpc,genproto,protobuf}-dev golang-golang-x-{net,sys,text}-dev \
      golang-go.uber-{atomic,multierr,zap}-dev \
      golang-github-{gogo-protobuf,golang-protobuf-1-5,coreos-go-semver,coreos-go-systemd}-dev &&
      printf '%s\n' ./*.deb | xargs -I {} dpkg-deb -x {} files && mv files/usr/share/gocode "$root"
  ) || return
  GO111MODULE=off GOPATH=$root CGO_ENABLED=0 "$NETCD_GO" "$@"
}

# Debian 12 has neither OpenSSL 4 nor the FIPS provider. The provider of Debian 13 also works with older libraries.
install_other_openssl() {
  install_conda_package openssl 4.0.1 || return
  export NETCD_OPENSSL4=$test_tools/openssl-4.0.1 NETCD_FIPS_PROVIDER=$test_tools/fips.so
  [[ -f $NETCD_FIPS_PROVIDER ]] || (
    state=$(mktemp -d)
    trap 'rm -rf "$state"' EXIT
    # shellcheck source=/dev/null
    source scripts/debian.sh
    use_debian "$state" trixie && cd "$state" && apt-get -qq download openssl-provider-fips &&
      dpkg-deb -x openssl-provider-fips_*.deb files && mv files/usr/lib/*/ossl-modules/fips.so "$NETCD_FIPS_PROVIDER"
  )
}

# Patroni has checked the Raft term since 4.0.6. Only the soak uses this version, so it need not be pinned.
install_newest_patroni() {
  export NETCD_NEWEST_PATRONI=$test_tools/patroni-sid
  [[ -d $NETCD_NEWEST_PATRONI ]] || (
    state=$(mktemp -d)
    trap 'rm -rf "$state"' EXIT
    # shellcheck source=/dev/null
    source scripts/debian.sh
    use_debian "$state" sid && cd "$state" && apt-get -qq download patroni &&
      dpkg-deb -x patroni_*.deb files && mv files/usr/lib/python3/dist-packages "$NETCD_NEWEST_PATRONI"
  )
}

install_test_tools() {
  install_debian_packages || return
  install_npm_packages tests/Netcd.Interop.Tests/Classic/Clients || return
  install_npm_packages tests/Netcd.Interop.Tests/Failover/clients || return
  dotnet tool restore >/dev/null || return
  install_helm || return
  install_conda_package kubernetes-client 1.34.3 kubectl || return
  export KUBECTL=$test_tools/kubernetes-client-1.34.3/bin/kubectl
  go_with_client version >/dev/null || return
  install_other_openssl || return

  export IMAGE_PACKAGES=$test_tools/image-packages
  packaging/image/packages.sh "$(dpkg --print-architecture)" "$IMAGE_PACKAGES" || return

  # Debian's rclone is too old to act as an S3 server.
  if [[ -z ${NETCD_RCLONE:-} ]]; then
    install_conda_package rclone 1.73.3 || return
    export NETCD_RCLONE=$test_tools/rclone-1.73.3/bin/rclone
  fi

  # Unlike rclone, MinIO has versioning, Object Lock and access policies.
  local minio=2025.01.20.14.49.07 minio_client=2025.08.13.08.35.41
  install_conda_package minio-server "$minio" minio || return
  install_conda_package minio-client "$minio_client" mc || return
  export NETCD_MINIO=$test_tools/minio-server-$minio/bin/minio
  export NETCD_MINIO_CLIENT=$test_tools/minio-client-$minio_client/bin/mc

  export NETCD_REAL_ETCD=${NETCD_REAL_ETCD:-$test_tools/etcd}
  scripts/real-etcd.sh "$NETCD_REAL_ETCD" || return
  local version
  for version in 3.6 3.7; do
    compgen -G "$NETCD_REAL_ETCD/$version.*/etcd" >/dev/null ||
      echo "Upstream etcd $version is not in $NETCD_REAL_ETCD, so only its recorded data is tested."
  done
}

# publish_programs [OPTION ...]: process tests run the native programs that are shipped, without debug symbols.
publish_programs() {
  # The native compiler keeps most of what it allocates, so frequent or background collections free little.
  DOTNET_gcConcurrent=0 DOTNET_GCDynamicAdaptationMode=0 \
    scripts/publish.sh artifacts/netcd "" -p:NativeDebugSymbols=false "$@"
}

# Publishes the programs from the libraries that the ordinary build has compiled and analyzed, and builds a server with
# failpoints, which is never shipped. Both restore into their own directories, so `dotnet test` can run meanwhile.
build_servers() {
  local status=0
  dotnet build src/etcd -v quiet -p:Failpoints=true -p:RunAnalyzers=false --artifacts-path artifacts/failpoints &
  publish_programs -p:BuildProjectReferences=false -p:RunAnalyzers=false -p:RestoreSeparately=true || status=1
  wait $! || status=1
  return "$status"
}

# Makes the tests that run from now on use the servers built above instead of the ordinary build output.
use_built_servers() {
  export NETCD_SERVER=$PWD/artifacts/netcd/etcd
  export NETCD_FAILPOINT_SERVER=$PWD/artifacts/failpoints/bin/etcd/release/etcd
}

# run_extended_tests [PROJECT] [OPTION ...]: the options are those of `dotnet test`. The solution must have been built.
run_extended_tests() {
  local projects
  use_built_servers
  if [[ -d ${1:-} ]]; then
    projects=$1
    shift
  else
    # The project with the most tests starts first, and the others run beside it one after another.
    projects=$(git grep --untracked -l '\[Extended' -- 'tests/*.Tests/*.cs' | cut -d/ -f1,2 | uniq -c | sort -rn |
      awk '{ print $2 }')
  fi
  xargs -P 2 -I {} tests/run-extended.sh {} "$@" <<<"$projects"
}
