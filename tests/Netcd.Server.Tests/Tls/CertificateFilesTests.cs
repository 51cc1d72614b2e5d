using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Server.Hosting;
using Netcd.Server.Tls;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Tls;

/// <summary>Certificates as people have them: of intermediate authorities, behind links, renewed while members run, in every form of PEM.</summary>
public sealed class CertificateFilesTests : IDisposable
{
    private readonly TestAuthority _root = new("root");
    private readonly TestAuthority _issuer;
    private readonly MountedSecret _secret = new();

    public CertificateFilesTests()
    {
        _issuer = _root.Intermediate("issuer");
        _issuer.Issue("member", address: IPAddress.Loopback);
    }

    private TlsEndpointOptions Member => new() { CertFile = _issuer.CertFile("member"), KeyFile = _issuer.KeyFile("member"), TrustedCaFile = _root.CaFile, ClientCertAuth = true };

    private TlsEndpointOptions Mounted => new() { CertFile = _secret["tls.crt"], KeyFile = _secret["tls.key"], TrustedCaFile = _secret["ca.crt"], ClientCertAuth = true };

    public void Dispose()
    {
        _root.Dispose();
        _issuer.Dispose();
        _secret.Dispose();
    }

    [Fact]
    public async Task Both_sides_show_the_whole_chain()
    {
        await using TlsServer server = await TlsServer.StartAsync(Member);
        Assert.Equal("", await server.RefusalAsync(Member));
    }

    [Fact]
    public async Task An_issuer_without_its_root_is_trusted()
    {
        await using TlsServer server = await TlsServer.StartAsync(Member with { TrustedCaFile = _issuer.CaFile });
        Assert.Equal("", await server.RefusalAsync(Member with { TrustedCaFile = _issuer.CaFile }));

        // Somebody else's certificates from the same root do not count.
        using TestAuthority other = _root.Intermediate("other");
        other.Issue("member", address: IPAddress.Loopback);
        Assert.NotEqual("", await server.RefusalAsync(Member with { CertFile = other.CertFile("member"), KeyFile = other.KeyFile("member") }));
    }

    [Fact]
    public async Task Dates_uses_and_signatures_are_checked_below_an_issuer_without_its_root()
    {
        await using TlsServer server = await TlsServer.StartAsync(Member with { TrustedCaFile = _issuer.CaFile });
        Assert.NotNull(await server.AskAsync(_issuer.Issue("good")));
        Assert.Null(await server.AskAsync(_issuer.Issue("expired", validFromDays: -20, validToDays: -10)));
        Assert.Null(await server.AskAsync(_issuer.Issue("early", validFromDays: 10)));
        Assert.Null(await server.AskAsync(_issuer.Issue("serveronly", forClients: false)));

        // The same names and numbers, another key.
        using var imitatedRoot = new TestAuthority("root");
        using TestAuthority imitated = imitatedRoot.Intermediate("issuer");
        Assert.Null(await server.AskAsync(imitated.Issue("good")));
        Assert.NotEqual("", await server.RefusalAsync(Member with { CertFile = imitated.CertFile("good"), KeyFile = imitated.KeyFile("good") }));
    }

    [Fact]
    public async Task An_old_and_a_new_authority_of_one_name_are_both_trusted()
    {
        using var renewed = new TestAuthority("root");
        renewed.Issue("member", address: IPAddress.Loopback);
        _root.Issue("member", address: IPAddress.Loopback);
        string both = Path.Combine(_root.Folder, "both.pem");
        foreach ((TestAuthority first, TestAuthority second) in new[] { (_root, renewed), (renewed, _root) })
        {
            File.WriteAllText(both, File.ReadAllText(first.CaFile) + "\n" + File.ReadAllText(second.CaFile));
            await using TlsServer server = await TlsServer.StartAsync(Member with { TrustedCaFile = both });
            Assert.Equal("", await server.RefusalAsync(Member with { CertFile = renewed.CertFile("member"), KeyFile = renewed.KeyFile("member") }));
            Assert.Equal("", await server.RefusalAsync(Member with { CertFile = _root.CertFile("member"), KeyFile = _root.KeyFile("member") }));
        }
    }

    [Fact]
    public async Task Files_behind_links_count_from_the_next_connection_on()
    {
        Mount(_issuer, _root);
        await using TlsServer server = await TlsServer.StartAsync(Mounted);
        TlsEndpoint member = Port(Mounted);
        Assert.Equal("", await server.RefusalAsync(member));

        // All is exchanged, authority included: one side that still had something old would refuse or be refused.
        using var renewed = new TestAuthority("renewed");
        renewed.Issue("member", address: IPAddress.Loopback);
        Mount(renewed, renewed);
        Assert.Equal("", await server.RefusalAsync(member));
        Assert.NotEqual("", await server.RefusalAsync(Member));
    }

    [Fact]
    public async Task A_change_in_place_behind_a_link_counts()
    {
        Mount(_issuer, _root);
        await using TlsServer server = await TlsServer.StartAsync(Mounted with { TrustedCaFile = "", ClientCertAuth = false });
        X509Certificate2 renewed = _issuer.Issue("member", address: IPAddress.Loopback);
        DateTime before = File.GetLastWriteTimeUtc(_secret["..data/tls.crt"]);
        File.Copy(_issuer.CertFile("member"), _secret["..data/tls.crt"], overwrite: true);
        File.Copy(_issuer.KeyFile("member"), _secret["..data/tls.key"], overwrite: true);
        File.SetLastWriteTimeUtc(_secret["..data/tls.crt"], before);
        Assert.Equal(renewed.SerialNumber, (await server.AskAsync())!.Certificate.SerialNumber);
    }

    [Fact]
    public void Half_a_pair_changes_nothing_and_is_logged_once()
    {
        Mount(_issuer, _root);
        var log = new RecordingLog();
        TlsEndpoint port = Port(Mounted, log);
        string first = Shown(port);
        _issuer.Issue("member", address: IPAddress.Loopback);
        File.Copy(_issuer.CertFile("member"), _secret["..data/tls.crt"], overwrite: true);
        Assert.Equal(first, Shown(port));
        Assert.Equal(first, Shown(port));
        Assert.Single(log.Lines, static line => line.Message.Contains("what was read before stays in force", StringComparison.Ordinal));

        File.Copy(_issuer.KeyFile("member"), _secret["..data/tls.key"], overwrite: true);
        Assert.NotEqual(first, Shown(port));
    }

    [Fact]
    public async Task Lists_of_every_authority_in_a_chain_count()
    {
        using X509Certificate2 left = _issuer.Issue("left");
        using X509Certificate2 right = _root.Issue("right");
        _issuer.Revoke(left);
        _root.Revoke(right);
        string lists = Path.Combine(_root.Folder, "lists.pem");
        File.WriteAllText(lists, string.Concat(new[] { _root, _issuer }.Select(static each => new string(PemEncoding.Write("X509 CRL", File.ReadAllBytes(each.CrlFile))) + "\n")));
        await using TlsServer server = await TlsServer.StartAsync(Member with { CrlFile = lists });
        Assert.Equal("", await server.RefusalAsync(Member));
        Assert.NotEqual("", await server.RefusalAsync(Member with { CertFile = _issuer.CertFile("left"), KeyFile = _issuer.KeyFile("left") }));
        Assert.NotEqual("", await server.RefusalAsync(Member with { CertFile = _root.CertFile("right"), KeyFile = _root.KeyFile("right") }));
    }

    [Fact]
    public async Task Allowed_names_are_those_of_the_member_not_of_its_issuers()
    {
        await using TlsServer server = await TlsServer.StartAsync(Member with { AllowedCommonNames = "m0" });
        _issuer.Issue("m0", "m0");
        _issuer.Issue("other", "m1");
        Assert.Equal("", await server.RefusalAsync(Member with { CertFile = _issuer.CertFile("m0"), KeyFile = _issuer.KeyFile("m0") }));
        Assert.NotEqual("", await server.RefusalAsync(Member with { CertFile = _issuer.CertFile("other"), KeyFile = _issuer.KeyFile("other") }));

        await using TlsServer issuers = await TlsServer.StartAsync(Member with { AllowedCommonNames = "issuer,root" });
        Assert.NotEqual("", await issuers.RefusalAsync(Member with { CertFile = _issuer.CertFile("m0"), KeyFile = _issuer.KeyFile("m0") }));
    }

    [Theory]
    [InlineData("comments")]
    [InlineData("CRLF")]
    [InlineData("byte-order mark")]
    [InlineData("one file")]
    [InlineData("joined without line ends")]
    [InlineData("EC key with parameters")]
    public async Task Forms_of_PEM_that_people_have_are_read(string form)
    {
        string certificate = File.ReadAllText(_issuer.CertFile("member")).Trim();
        string key = File.ReadAllText(_issuer.KeyFile("member")).Trim();
        (certificate, key) = form switch
        {
            "comments" => ("# from the vault\nsubject=CN = member\n" + certificate + "\n# end", "Bag Attributes\n    friendlyName: member\n" + key),
            "CRLF" => (certificate.ReplaceLineEndings("\r\n") + "\r\n", key.ReplaceLineEndings("\r\n") + "\r\n"),
            "byte-order mark" => ("\uFEFF" + certificate, "\uFEFF" + key),
            "one file" => (key + "\n" + certificate, key + "\n" + certificate),
            "joined without line ends" => (certificate.Replace("-----\n-----", "----------", StringComparison.Ordinal), key),
            _ => (certificate, "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n" + EcKey(key)),
        };
        File.WriteAllText(_issuer.CertFile("formed"), certificate);
        File.WriteAllText(_issuer.KeyFile("formed"), key);
        TlsEndpointOptions formed = Member with { CertFile = _issuer.CertFile("formed"), KeyFile = _issuer.KeyFile("formed") };
        await using TlsServer server = await TlsServer.StartAsync(formed);
        Assert.Equal("", await server.RefusalAsync(formed));
    }

    [Fact]
    public void Pairs_that_cannot_be_used_are_named_with_the_reason()
    {
        _issuer.Issue("other");
        Assert.Contains("private key does not match", Refusal(_issuer.KeyFile("other")), StringComparison.Ordinal);
        Assert.Contains("holds no private key", Refusal(_issuer.CertFile("other")), StringComparison.Ordinal);

        using var key = ECDsa.Create();
        string locked = Path.Combine(_issuer.Folder, "locked.key");
        File.WriteAllText(locked, key.ExportEncryptedPkcs8PrivateKeyPem("secret", new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000)));
        Assert.Contains("the key has a password", Refusal(locked), StringComparison.Ordinal);

        string Refusal(string keyFile)
        {
            string message = Assert.Throws<InvalidDataException>(() => Shown(Port(Member with { KeyFile = keyFile }))).Message;
            Assert.Contains(keyFile, message, StringComparison.Ordinal);
            return message;
        }
    }

    [Fact]
    public void Files_that_no_URL_needs_may_be_missing()
    {
        var gone = new TlsEndpointOptions { CertFile = "/gone/server.crt", KeyFile = "/gone/server.key", TrustedCaFile = "/gone/ca.crt" };
        var options = new EtcdOptions { Tls = new TlsOptions { Client = gone, Peer = gone } };
        Assert.NotNull(TlsEndpoint.OfClients(options, NullLog.Instance));
        Assert.NotNull(TlsEndpoint.OfPeers(options, NullLog.Instance));
    }

    private static string Shown(TlsEndpoint port) => port.ForServer().ServerCertificateContext!.TargetCertificate.SerialNumber;

    private static string EcKey(string key)
    {
        using var loaded = ECDsa.Create();
        loaded.ImportFromPem(key);
        return loaded.ExportECPrivateKeyPem();
    }

    private static TlsEndpoint Port(TlsEndpointOptions options, ILog? log = null) => TlsEndpoint.OfPeers(new EtcdOptions { Tls = new TlsOptions { Peer = options } }, log ?? NullLog.Instance)!;

    private void Mount(TestAuthority issuer, TestAuthority root) =>
        _secret.Update(("tls.crt", issuer.CertFile("member")), ("tls.key", issuer.KeyFile("member")), ("ca.crt", root.CaFile));
}
