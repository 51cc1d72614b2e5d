using Netcd.Release.Tests.Machines;

namespace Netcd.Release.Tests;

/// <summary>The container image, started with the command lines and variables of others that it replaces.</summary>
[Collection(nameof(ReleaseFiles))]
public sealed class ImageTests(ReleaseFiles release)
{
    private const string Check = "/opt/bitnami/scripts/etcd/healthcheck.sh";

    private string Image => Directory.GetFiles(release.Folder, "*-image-*.tar").Single();

    [ExtendedFact]
    public async Task It_takes_the_command_lines_of_etcds_own_image()
    {
        // With TLS, so that the server needs what the image has besides it.
        await using var container = new Container(
            Image, $"netcd:{ReleaseFiles.Version}", "--", "/usr/local/bin/etcd", "--name", "s1", "--data-dir", "/etcd-data",
            "--listen-client-urls", "https://127.0.0.1:2379", "--advertise-client-urls", "https://127.0.0.1:2379", "--auto-tls");
        string[] etcdctl = ["/usr/local/bin/etcdctl", "--endpoints=https://127.0.0.1:2379", "--insecure-transport=false", "--insecure-skip-tls-verify"];
        await container.Inside.ReadyAsync([.. etcdctl, "put", "greeting", "hello"]);
        Assert.Equal("greeting\nhello\n", container.Inside.Run($"{string.Join(' ', etcdctl)} get greeting"));
        Assert.Equal(0, await container.Inside.StopAsync());
    }

    [ExtendedFact]
    public async Task It_takes_the_variables_of_bitnamis_image()
    {
        await using var container = new Container(Image, $"netcd:{ReleaseFiles.Version}", "ETCD_ROOT_PASSWORD=secret", "ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:2379");
        await container.Inside.ReadyAsync("/bin/sh", "-c", "! etcdctl get greeting && etcdctl --user=root:secret get greeting");
        container.Inside.Run($"ETCD_ROOT_PASSWORD=secret {Check}; test -d /bitnami/etcd/data/member");
        Assert.Equal(0, await container.Inside.StopAsync());
    }

    [ExtendedFact]
    public async Task As_root_it_reads_what_only_root_may_read()
    {
        await using var container = new Container(Image, $"netcd:{ReleaseFiles.Version}-root", "ALLOW_NONE_AUTHENTICATION=yes");
        await container.Inside.ReadyAsync(Check);
        container.Inside.Run("while read -r name id rest; do [ $name != Uid: ] || test $id = 0; done < /proc/1/status");
    }
}
