#!/usr/bin/env bash
# Builds the container image without a container engine. The result is an OCI image layout that `docker load` accepts.
#   packaging/image.sh PROGRAMS ARCH VERSION ETCD_VERSION OUT
# It holds two images with the same files. VERSION runs as user 1001. VERSION-root runs as root, for kubeadm and for
# directories that only root can read.
set -euo pipefail
umask 022
programs=$1 arch=$2 version=$3 etcd=$4 out=$5
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
blobs=$work/layout/blobs/sha256
mkdir -p "$blobs"

# Stores standard input as a blob, and prints its descriptor.
blob() {
  cat >"$work/blob"
  digest=$(sha256sum "$work/blob" | cut -d ' ' -f 1)
  mv "$work/blob" "$blobs/$digest"
  jq -cn --arg type "application/vnd.oci.image.$1" --arg digest "sha256:$digest" --argjson size "$(stat -c %s "$blobs/$digest")" \
    '{ mediaType: $type, digest: $digest, size: $size }'
}

"$here/image/root.sh" "$programs" "$arch" "$work/root"
"$here/tar.sh" "$work/root" . >"$work/layer"
files=$(sha256sum "$work/layer" | cut -d ' ' -f 1)
layer=$("$here/gzip.sh" <"$work/layer" | blob layer.v1.tar+gzip)
images=()
for user in 1001 root; do
  tag=$version$([ $user = root ] && echo -root || true)
  config=$(jq -n --arg user $user --arg arch "$arch" --arg version "$version" --arg etcd "$etcd" --argjson time "$SOURCE_DATE_EPOCH" --arg files "sha256:$files" '{
    created: ($time | todate), architecture: $arch, os: "linux",
    config: {
      User: $user, WorkingDir: "/var/lib/etcd/", ExposedPorts: { "2379/tcp": {}, "2380/tcp": {} },
      Env: ["PATH=/usr/local/bin:/usr/bin:/bin"],
      Entrypoint: ["/opt/bitnami/scripts/etcd/entrypoint.sh"], Cmd: ["/usr/local/bin/etcd"],
      Healthcheck: { Test: ["CMD", "/opt/bitnami/scripts/etcd/healthcheck.sh"], Interval: 10000000000, Timeout: 5000000000, StartPeriod: 30000000000 },
      Labels: {
        "org.opencontainers.image.title": "netcd", "org.opencontainers.image.description": "etcd on .NET", "org.opencontainers.image.licenses": "Apache-2.0",
        "org.opencontainers.image.version": $version, "netcd.etcd-version": $etcd }
    },
    rootfs: { type: "layers", diff_ids: [$files] }, history: [{ created: ($time | todate), created_by: "scripts/release.sh" }]
  }' | blob config.v1+json)
  images+=("$(jq -cn --argjson config "$config" --argjson layer "$layer" \
    '{ schemaVersion: 2, mediaType: "application/vnd.oci.image.manifest.v1+json", config: $config, layers: [$layer] }' | blob manifest.v1+json |
    jq -c --arg tag "$tag" --arg arch "$arch" --argjson config "$config" '{ config: $config.digest, tag: $tag, manifest: (. + {
      platform: { architecture: $arch, os: "linux" }, annotations: { "org.opencontainers.image.ref.name": $tag, "io.containerd.image.name": "docker.io/library/netcd:\($tag)" } }) }')")
done
echo '{"imageLayoutVersion":"1.0.0"}' >"$work/layout/oci-layout"
printf '%s\n' "${images[@]}" | jq -s '{ schemaVersion: 2, mediaType: "application/vnd.oci.image.index.v1+json", manifests: map(.manifest) }' >"$work/layout/index.json"
# For engines before Docker 25.
printf '%s\n' "${images[@]}" | jq -s --argjson layer "$layer" 'def path: "blobs/" + sub(":"; "/");
  map({ Config: (.config | path), RepoTags: ["netcd:\(.tag)"], Layers: [$layer.digest | path] })' >"$work/layout/manifest.json"
"$here/tar.sh" "$work/layout" . >"$out/netcd-$version-image-$arch.tar"
echo "netcd-$version-image-$arch.tar"
