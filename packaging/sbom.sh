#!/usr/bin/env bash
# Writes the software bill of materials (CycloneDX). It lists the server's NuGet packages as last restored, the
# console's npm packages, the .NET runtime with its native libraries, and the Debian packages of the images in OUT.
#   packaging/sbom.sh VERSION SERVER OUT
set -euo pipefail
version=$1 out=$3
runtime=$("$2" --version | sed -n 's/^Go Version: .NET //p')
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
dotnet tool restore >"$work/log" || { cat "$work/log" >&2; exit 1; }
dotnet tool run dotnet-CycloneDX src/etcd/etcd.csproj --output "$work" --output-format Json --disable-package-restore --no-serial-number \
  --set-name netcd --set-version "$version" >"$work/log" || { cat "$work/log" >&2; exit 1; }
for image in "$out/netcd-$version"-image-*.tar; do
  [ -f "$image" ] || continue
  layer=$(tar -xOf "$image" ./manifest.json | jq -r '.[0].Layers[0]')
  tar -xOf "$image" "./$layer" | tar -xzO --wildcards './var/lib/dpkg/status.d/?*'
done | sed -nE 's/^(Package|Source|Version|Architecture): (.*)/\1\t\2/p' | jq -Rn '
  reduce (inputs | split("\t")) as [$field, $value] ([];
    (if $field == "Package" then . + [{}] else . end) | .[-1][$field] = $value)
  # Source is omitted if it equals the name of the package, and includes a version only if that differs.
  | map(.Version as $version | . + (.Source // .Package | capture("^(?<SrcName>[^ ]+)( [(](?<Full>.+)[)])?$"))
      | . + (.Full // $version | capture("^((?<SrcEpoch>[0-9]+):)?(?<SrcVersion>.+?)(-(?<SrcRelease>[^-]+))?$")))
  | unique' >"$work/debian.json"
jq --slurpfile debian "$work/debian.json" --argjson time "${SOURCE_DATE_EPOCH:?}" --arg runtime "$runtime" \
  --slurpfile page src/Netcd.WebConsole/web/package-lock.json '
  .metadata.timestamp = ($time | todate)
  | .components |= map(select(.scope != "excluded"))
  | .components += [.components[] | select(.name | test("^(AWSSDK[.]|System[.]IO[.]Hashing$)"))
      | { type, "bom-ref": "Netcd.Private.\(.name)", name: "Netcd.Private.\(.name)", version, scope: "required",
          licenses: (.licenses // []), pedigree: { ancestors: [{ type, name, version, purl }] },
          description: "A renamed copy in the NuGet package Netcd.Embedded" }]
  | .components += ["Microsoft.NETCore.App.Runtime.NativeAOT", "Microsoft.AspNetCore.App.Runtime" | . + (".linux-x64", ".linux-arm64")
      | . as $name | "pkg:nuget/\($name)@\($runtime)" as $id
      | { type: "framework", "bom-ref": $id, name: $name, version: $runtime, scope: "required", licenses: [{ license: { id: "MIT" } }], purl: $id }]
  | .components += [$page[0].packages | to_entries[] | select(.key != "" and (.value.dev | not)) | (.key | ltrimstr("node_modules/")) as $name | .value
      | "pkg:npm/\($name | sub("@"; "%40"))@\(.version)" as $id
      | { type: "library", "bom-ref": $id, name: $name, version, scope: "required", licenses: [{ license: { id: .license } }], purl: $id }]
  | .components += [["zlib-ng", "Zlib"], ["brotli", "MIT"], ["llvm-libunwind", "Apache-2.0 WITH LLVM-exception"]
      | { type: "library", "bom-ref": .[0], name: .[0], scope: "required", licenses: [{ expression: .[1] }],
          description: "Linked in as a part of .NET \($runtime)" }]
  # Debian publishes advisories by release and source package. Grype reads the source from the "upstream" qualifier,
  # and Trivy from its own properties.
  | .components += [select($debian[0] != [])
      | { type: "operating-system", "bom-ref": "debian-12", name: "debian", version: "12",
          description: "Only in the container image" }]
  | .components += [$debian[0][]
      | ([.SrcName, .Full // empty] | join("@") | @uri) as $src
      | "pkg:deb/debian/\(.Package)@\(.Version | @uri)?arch=\(.Architecture)&distro=debian-12&upstream=\($src)" as $id
      | { type: "library", "bom-ref": $id, name: .Package, version: .Version, scope: "required", purl: $id,
          properties: [to_entries[] | select((.key | startswith("Src")) and .value)
            | { name: "aquasecurity:trivy:\(.key)", value }],
          description: "Only in the container image" }]
  | .metadata.component["bom-ref"] as $netcd | [.components[]["bom-ref"]] as $parts
  | .dependencies += [{ ref: "debian-12", dependsOn: [$parts[] | select(startswith("pkg:deb/"))] }]
  | .dependencies |= map(select(.ref | IN($netcd, $parts[])) | if .ref == $netcd then .dependsOn = $parts else . end)' "$work/bom.json" >"$out/netcd-$version.cdx.json"
