using System.Net;
using System.Net.NetworkInformation;
using System.Text;
using Netcd.Etcd.Check;
using Netcd.Server.Logging;
using Netcd.Server.Tests.Tls;
using Netcd.Server.Tests.Tls.Chains;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Hosting;

/// <summary><c>etcd check</c> on settings, certificates and paths. An <c>@</c> stands for an empty directory.</summary>
public sealed class CheckCommandTests
{
    private const string Secure =
        "--listen-client-urls=https://127.0.0.1:1 --advertise-client-urls=https://127.0.0.1:1";

    [Theory]
    [InlineData("--name=default", 0, "8e9e05c52164694d of cluster cdf818194e3a8c32")]
    [InlineData("-w json --emulated-version=3.6", 0, "\"emulatedVersion\":\"3.6\"")]
    [InlineData("-wjson", 0, "\"ok\":true")]
    [InlineData("--write-out JSON", 0, "\"ok\":true")]
    [InlineData("--initial-cluster-state=existing", 1, "lists no other member")]
    [InlineData("--initial-cluster-state=existing --initial-cluster=default=http://localhost:2380,b=http://b:2380", 0,
        "would join")]
    [InlineData("--listen-peer-urls=http://localhost:2379", 1, "the same port")]
    [InlineData("--listen-metrics-urls=http://0.0.0.0:2379", 1, "the same port")]
    [InlineData("--listen-metrics-urls=http://127.0.0.2:2379", 0, "OK")]
    [InlineData("--listen-metrics-urls=http://127.0.0.1:0,http://0.0.0.0:0", 0, "OK")]
    [InlineData(Secure + " --auto-tls --listen-client-urls=http://127.0.0.1:1,https://127.0.0.1:1", 0, "OK")]
    [InlineData("--proxy=on", 0, "v2 proxy")]
    [InlineData("--discovery-srv=example.invalid", 0, "SRV records")]
    [InlineData("--experimental-memory-mlock", 0, "deprecated")]
    [InlineData("--experimental-initial-corrupt-check", 0, "--feature-gates=InitialCorruptCheck=true")]
    [InlineData("--name=a", 0, "ETCD_TYPO")]
    [InlineData(Secure + " --auto-tls --log-outputs=@/log --audit-log-path=@/a/log --backup-to=@/b", 0, "OK")]
    [InlineData(Secure, 1, "--cert-file")]
    [InlineData("--nmae=a --write-out=json", 1, "did you mean --name?\"}")]
    [InlineData("--election-timeout=100", 1, "--heartbeat-interval")]
    [InlineData("--initial-cluster=other=http://localhost:2380", 1, "couldn't find local name")]
    [InlineData("--config-file=@/missing", 1, "no such file")]
    [InlineData("--quota-file=@/missing", 1, "--quota-file")]
    [InlineData("--auth-token=other", 1, "simple or jwt")]
    public void Settings_are_judged_without_creating_a_file(string flags, int status, string text) =>
        Check(flags, status, text);

    [LinuxFact]
    public void An_address_that_the_machine_lacks_is_an_error()
    {
        Check("--listen-metrics-urls=http://192.0.2.10:1", 1, "does not have the address 192.0.2.10");
        Check("--listen-metrics-urls=http://[2001:db8::1]:1", 1, "does not have the address 2001:db8::1");
        Assert.All(
            NetworkInterface.GetAllNetworkInterfaces().Where(static i => i.OperationalStatus == OperationalStatus.Up)
                .SelectMany(static i => i.GetIPProperties().UnicastAddresses)
                .Where(static u => !u.Address.IsIPv6LinkLocal),
            static own => Check($"--listen-metrics-urls=http://{new IPEndPoint(own.Address, 1)}", 0, "OK"));
    }

    [Fact]
    public void Names_that_etcd_3_5_would_refuse_are_not_suggested_at_that_version() => Assert.DoesNotContain(
        "deprecated",
        Check("--emulated-version=3.5 --experimental-initial-corrupt-check --experimental-memory-mlock", 0, "OK"));

    [Fact]
    public void The_verdict_says_that_there_are_no_settings_and_no_data()
    {
        using var output = new MemoryStream();

        new CheckCommand(new StandardStreams(output, output), new Dictionary<string, string>(), TimeProvider.System)
            .Run("etcd", []);

        Assert.Contains("no settings and no data", Encoding.UTF8.GetString(output.ToArray()).Split('\n')[^2]);
        Assert.DoesNotContain("no settings", Check("--name=a", 0, "OK"));
    }

    [UnixFact]
    public void Paths_that_cannot_be_written_are_errors()
    {
        Check("--log-outputs=@/missing/log", 1, "cannot write");
        Check("--wal-dir=/dev/null/wal", 1, "/dev/null is not a directory");
        Check("--audit-log-path=@", 1, "is a directory");
    }

    [Theory]
    [InlineData("client", "")]
    [InlineData("peer", "peer-")]
    public void Certificates_must_match_their_key_CA_URL_and_the_date(string port, string prefix)
    {
        using var root = new TestAuthority();
        using var other = new TestAuthority("other");
        using TestAuthority issuer = root.Intermediate("issuer");
        issuer.Issue("good", address: IPAddress.Loopback, validToDays: 90).Dispose();
        issuer.Issue("elsewhere", dns: "example.invalid").Dispose();
        issuer.Issue("old", address: IPAddress.Loopback, validFromDays: -9, validToDays: -1).Dispose();
        issuer.Issue("early", address: IPAddress.Loopback, validFromDays: 1).Dispose();
        string urls = port == "client" ? Secure
            : "--name=a --listen-peer-urls=https://127.0.0.1:1 --initial-advertise-peer-urls=https://127.0.0.1:1";
        string Flags(string name, string? key = null, TestAuthority? trusted = null) =>
            $"{urls} --{prefix}cert-file={issuer.CertFile(name)} --{prefix}key-file={issuer.KeyFile(key ?? name)} "
            + $"--{prefix}trusted-ca-file={(trusted ?? root).CaFile}";

        Assert.DoesNotContain("x509", Check(Flags("good"), 0, "OK"));
        Assert.DoesNotContain("x509", Check(Flags("good", trusted: issuer), 0, "OK"));
        Check(Flags("good", key: "old"), 1, "private key does not match");
        Check(Flags("good", trusted: other), port == "peer" ? 1 : 0, "unknown authority");
        Check(Flags("elsewhere"), 0, "does not match the advertised URL");
        Check(Flags("old"), 1, "has expired");
        Check(Flags("early"), 1, "is not valid until");
    }

    [LinuxFact]
    public void A_peer_name_that_the_certificate_lacks_is_an_error_only_if_peers_have_no_other_URL()
    {
        using var files = new ChainFiles();
        files.Write();

        Check(PeerFlags(files, "https://unused:1"), 1, "does not match the advertised URL");
        Check(PeerFlags(files, "https://127.0.0.1:1", "https://unused:1"), 0, "does not match the advertised URL");
    }

    [LinuxFact]
    public void Members_may_trust_only_each_others_certificates()
    {
        using var files = new ChainFiles();
        files.Leaf.Set(Draft.Basic, Der.Sequence(Der.True)).Issuer = null;
        string flags = PeerFlags(files, "https://127.0.0.1:1");
        files.Write();
        Check(flags, 1, "unknown authority");

        files.Trusted = [files.Leaf with { Subject = Der.Name("b"), Key = TestKey.P256[2] }];
        files.Write();
        Assert.DoesNotContain("x509", Check(flags, 0, "lists the certificates of other members"));

        files.Leaf.Set(Draft.ExtendedUsage, Der.Sequence(Der.Id("1.3.6.1.5.5.7.3.1")));
        files.Write();
        Check(flags, 1, "does not allow clientAuth");
    }

    [LinuxFact]
    public void A_key_that_OpenSSL_refuses_is_an_error()
    {
        using var files = new ChainFiles();
        files.Leaf.Key = TestKey.Rsa(768);
        files.Write();
        Check(PeerFlags(files, "https://127.0.0.1:1"), 1, "key too small");
    }

    private static string PeerFlags(ChainFiles files, params string[] urls) =>
        $"--name=a --listen-peer-urls=https://127.0.0.1:1 --initial-advertise-peer-urls={string.Join(',', urls)} "
        + $"--initial-cluster=a={string.Join(",a=", urls)},b=https://127.0.0.1:2 "
        + $"--peer-cert-file={files.Folder["member.crt"]} --peer-key-file={files.Folder["member.key"]} "
        + $"--peer-trusted-ca-file={files.Folder["ca.crt"]}";

    private static string Check(string flags, int status, string text)
    {
        using var directory = new TempFolder();
        using var output = new MemoryStream();
        var variables = new Dictionary<string, string> { ["ETCD_DATA_DIR"] = directory["data"], ["ETCD_TYPO"] = "1" };
        int actual = new CheckCommand(new StandardStreams(output, output), variables, TimeProvider.System)
            .Run("etcd", [.. flags.Split(' ').Select(word => word.Replace("@", directory.Path))]);

        string report = Encoding.UTF8.GetString(output.ToArray());
        Assert.True(actual == status && report.Contains(text, StringComparison.Ordinal), report);
        Assert.Empty(Directory.GetFileSystemEntries(directory.Path));
        return report;
    }
}
