using System.Text.Json;

namespace Netcd.Release.Tests;

/// <summary>Everything of a release that is not installed.</summary>
[Collection(nameof(ReleaseFiles))]
public sealed class ArchiveTests(ReleaseFiles release)
{
    [ExtendedFact]
    public void The_same_commit_gives_the_same_bytes_under_any_umask() => Assert.Equal(
        File.ReadAllText(Path.Join(release.Folder, "SHA256SUMS")),
        File.ReadAllText(Path.Join(release.Make("again", umask: "002"), "SHA256SUMS")));

    /// <summary>The other tests use uncompressed packages, because compressing the programs takes minutes.</summary>
    [ExtendedFact]
    public void Compressed_packages_are_reproducible_and_readable()
    {
        const string script = """
            set -e
            export SOURCE_DATE_EPOCH=1700000000
            mkdir -p "$2" && cd "$2" && mkdir small first second
            for program in etcd etcdctl etcdutl; do echo $program >small/$program; done
            "$0/stage.sh" "$PWD/small" "$1" 1.0.0 "$PWD/root"
            for out in first second; do
              for kind in deb rpm; do "$0/$kind.sh" "$PWD/root" amd64 1.0.0 3.7.1 "$PWD/$out" >/dev/null; done
            done
            diff -r first second
            grep -ao 'data\.tar\.xz' first/*.deb
            rpm -qp --queryformat '%{PAYLOADCOMPRESSOR}\n' first/*.rpm
            dpkg-deb --fsys-tarfile first/*.deb | tar -xO ./usr/bin/etcdctl
            cat first/*.rpm | rpm2archive - | tar -xzO ./usr/bin/etcdutl
            """;
        string packaging = Path.Join(RepositoryPaths.Root, "packaging");
        string programs = Path.GetDirectoryName(NetcdServer.Path)!;
        Assert.Equal(
            "data.tar.xz\nxz\netcdctl\netcdutl\n",
            ReleaseFiles.Run("bash", "-c", script, packaging, programs, release["compressed"]));
    }

    [ExtendedFact]
    public void The_archive_has_programs_manual_and_licences_in_a_folder_of_its_name()
    {
        string archive = Directory.GetFiles(release.Folder, "netcd-*-linux-*.tar.gz").Single();
        ReleaseFiles.Run("tar", "-C", release[""], "-xf", archive);
        string folder = release[Path.GetFileName(archive).Replace(".tar.gz", "", StringComparison.Ordinal)];
        Assert.Equal(
            ["CHANGELOG.md", "Documentation", "LICENSE", "README.md", "THIRD-PARTY-NOTICES", "etcd", "etcd-migrate", "etcdctl", "etcdutl"],
            Directory.GetFileSystemEntries(folder).Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.Contains($"netcd Version: {ReleaseFiles.Version}\n", ReleaseFiles.Run(Path.Join(folder, "etcd"), "--version"), StringComparison.Ordinal);
    }

    [ExtendedFact]
    public void The_rpm_owns_only_its_own_directories()
    {
        string[] files = ReleaseFiles.Run("rpm", "-qplv", Directory.GetFiles(release.Folder, "*.rpm").Single())
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(
            ["/etc/etcd", "/usr/share/doc/netcd"],
            files.Where(static line => line[0] == 'd').Select(static line => line.Split(' ')[^1]));
    }

    [ExtendedFact]
    public void A_signature_verifies_and_an_unknown_key_is_refused()
    {
        const string script = """
            export GNUPGHOME=$(mktemp -d) && cd "$GNUPGHOME" && echo sums >SHA256SUMS
            trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
            gpg --batch --passphrase '' --quick-generate-key release ed25519 sign never
            "$0" release SHA256SUMS && gpg --verify SHA256SUMS.asc SHA256SUMS && ! "$0" other SHA256SUMS && echo good
            """;
        string sign = Path.Join(RepositoryPaths.Root, "packaging/sign.sh");
        Assert.Equal("good\n", ReleaseFiles.Run("bash", "-c", script, sign));
    }

    [ExtendedFact]
    public void The_bill_of_materials_names_packages_and_runtime()
    {
        using JsonDocument bill = JsonDocument.Parse(File.ReadAllText(Directory.GetFiles(release.Folder, "*.cdx.json").Single()));
        string[] parts = [.. bill.RootElement.GetProperty("components").EnumerateArray().Select(static c => c.GetProperty("name").GetString()!)];
        Assert.Contains("Google.Protobuf", parts);
        Assert.Contains("AWSSDK.S3", parts);
        Assert.Contains("Netcd.Private.AWSSDK.S3", parts);
        string notices = File.ReadAllText(Path.Join(RepositoryPaths.Root, "THIRD-PARTY-NOTICES"));
        Assert.All(
            bill.RootElement.GetProperty("components").EnumerateArray()
                .Select(static c => $"{c.GetProperty("name")} {(c.TryGetProperty("version", out var v) ? v : "")}")
                .Where(static part => part.StartsWith("AWSSDK.", StringComparison.Ordinal)),
            part => Assert.Contains(part, notices));
        Assert.All(
            ["OpenTelemetry", "SharpYaml", "Tomlyn"],
            name => Assert.True(parts.Contains(name) && notices.Contains(name)));
        Assert.Contains("preact", parts);
        Assert.Contains("debian", parts);
        Assert.Contains("&upstream=glibc", bill.RootElement.GetRawText());
        Assert.Contains("\"value\": \"openssl\"", bill.RootElement.GetRawText());
        Assert.Superset(new HashSet<string>(["libc6", "libssl3", "ca-certificates", "zlib-ng"]), parts.ToHashSet());
        Assert.Contains(parts, static name => name.StartsWith("Microsoft.NETCore.App.Runtime.NativeAOT", StringComparison.Ordinal));
    }
}
