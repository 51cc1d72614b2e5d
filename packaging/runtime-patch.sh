#!/usr/bin/env bash
# Warns if the configured NuGet feeds have a newer patch of a .NET runtime, or cannot tell. It never fails a release.
#   packaging/runtime-patch.sh VERSION     The version that `etcd --version` prints, such as 10.0.12.
set -uo pipefail
version=${1:?usage: runtime-patch.sh VERSION}
work=$(mktemp -d) || exit
trap 'rm -rf "$work"' EXIT

# This small package is published with every patch, under the runtime's version.
cat >"$work/probe.csproj" <<PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><TargetFramework>net${version%.*}</TargetFramework></PropertyGroup>
  <ItemGroup><PackageReference Include="Microsoft.NET.ILLink.Tasks" Version="${version%.*}.*" /></ItemGroup>
</Project>
PROJECT
if timeout 120 dotnet restore "$work/probe.csproj" --no-http-cache >/dev/null &&
  newest=$(jq -er '.libraries | keys[0] | split("/")[1]' "$work/obj/project.assets.json"); then
  printf '%s\n' "$newest" "$version" | sort --check=quiet --version-sort ||
    echo "Warning: the programs contain .NET $version, but $newest is available. Update the SDK and build again." >&2
else
  echo "Warning: cannot find out whether .NET $version, which the programs contain, is the newest patch." >&2
fi
