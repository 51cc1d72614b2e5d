using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Server.Hosting;
using Netcd.Server.Tests.Tls.Chains;
using Netcd.Server.Tls;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;
using static Netcd.Server.Tests.Tls.Chains.Der;

namespace Netcd.Server.Tests.Tls;

/// <summary>Real handshakes with certificates and keys that etcd judges otherwise than .NET and OpenSSL do.</summary>
public sealed class EtcdCertificateTests : IDisposable
{
    private static readonly Dictionary<string, Action<ChainFiles>> Accepted = new()
    {
        ["the subject of its CA"] = f => f.Leaf.Subject = f.Root.Subject,
        ["a CA with a new serial number"] = f => f.Leaf.Set(
            Draft.IssuerKeyId, Sequence(Value(0xA1, Value(0xA4, f.Root.Subject)), Integer(7, 0x82))),
        ["a CA with a new key identifier"] = f =>
        {
            f.Leaf.Set(Draft.IssuerKeyId, Sequence(Value(0x80, [1])));
            f.Root.Set(Draft.KeyId, Value(4, [2]));
        },
        ["a common name outside the constraints"] = f =>
        {
            f.Leaf.Subject = Name("member.other");
            f.Root.Set(Draft.Constraints, Sequence(Value(0xA0, Sequence(Text(0x82, "etcd")))), isCritical: true);
        },
        ["any usage"] = f => f.Leaf.Set(Draft.ExtendedUsage, Sequence(Id("2.5.29.37.0"))),
        ["a Microsoft policy"] = f => f.Leaf.Set("1.3.6.1.4.1.311.21.10", Sequence(Sequence(Id("1.3.6.1.5.5.7.3.1")))),
        ["only key agreement"] = f => f.Leaf.Set(Draft.Usage, Value(3, [3, 8]), isCritical: true),
        ["the new root before the cross certificate"] = f =>
        {
            f.Trusted = [Draft.Ca("old root", TestKey.P256[2])];
            f.Others = [f.Root, f.Root with { Issuer = f.Trusted[0], Serial = 2 }];
        },
        ["a weak root in the file"] = f =>
        {
            f.Root.Key = TestKey.Rsa(1024);
            f.Others = [f.Root];
        },
        ["a malformed certificate in the CA file"] = f => f.Trusted = [f.Root with { Serial = -1 }, f.Root],
        ["an Ed25519 CA"] = f => f.Root.Key = TestKey.Edwards,
        ["an Ed25519 key with its own label"] = f => (f.Leaf.Key, f.KeyLabel) = (TestKey.Edwards, "ED PRIVATE KEY"),
        ["PKCS #8 labelled as SEC 1"] = f => f.KeyLabel = "EC PRIVATE KEY",
        ["the label ECDSA"] = f => f.KeyLabel = "ECDSA PRIVATE KEY",
        ["PKCS #1 labelled as PKCS #8"] = f =>
        {
            using var key = RSA.Create();
            key.ImportPkcs8PrivateKey((f.Leaf.Key = TestKey.Rsa2048).Secret, out _);
            f.KeyContent = key.ExportRSAPrivateKey();
        },
    };

    private static readonly Dictionary<string, Action<ChainFiles>> Refused = new()
    {
        ["doesn't contain any IP SANs"] = f => f.Leaf.Set(Draft.Names, null).Subject = Name("127.0.0.1"),
        ["CN=root was valid until 2021"] = f => f.Root.NotAfter = Text(23, "210101000000Z"),
        ["critical extension: CN=member has 1.2.3"] = f => f.Leaf.Set("1.2.3", Null, isCritical: true),
        ["CN=root lacks the basic constraint"] = f => f.Root.Set(Draft.Basic, Sequence()),
        ["CN=root: its serial number is negative"] = f => f.Root.Serial = -1,
        ["CN=member was not accepted as issued by CN=root"] = f => f.Trusted = [f.Root with { Key = TestKey.P256[2] }],
        ["too many names and name constraints"] = f =>
        {
            f.Leaf.Set(Draft.Names, Sequence([ChainFiles.Loopback, .. Enumerable.Repeat(Text(0x82, "a"), 500)]));
            byte[] permitted = Value(0xA0, [.. Enumerable.Repeat(Sequence(Text(0x82, "a")), 500)]);
            f.Root.Set(Draft.Constraints, Sequence(permitted));
        },
    };

    private readonly ChainFiles _files = new();

    public static TheoryData<string> AcceptedForms => [.. Accepted.Keys];

    public static TheoryData<string> Reasons => [.. Refused.Keys];

    public void Dispose() => _files.Dispose();

    [LinuxTheory]
    [MemberData(nameof(AcceptedForms))]
    public async Task Members_accept_each_other_as_in_etcd(string form)
    {
        Accepted[form](_files);
        TlsEndpointOptions member = _files.Write();
        await using TlsServer server = await TlsServer.StartAsync(member);
        Assert.Equal("", await server.RefusalAsync(member));
    }

    [LinuxTheory]
    [MemberData(nameof(Reasons))]
    public async Task A_refusal_names_the_certificate_and_the_rule(string reason)
    {
        Refused[reason](_files);
        TlsEndpointOptions member = _files.Write();
        await using TlsServer server = await TlsServer.StartAsync(member);
        Assert.Contains(reason, await server.RefusalAsync(member));
    }

    [LinuxTheory]
    [InlineData("*.etcd", "etcd-0.etcd", true)]
    [InlineData("*.my_net.test", "a_b.my_net.test", true)]
    [InlineData("a.etcd.", "a.etcd.", true)]
    [InlineData("a.etcd", "a.etcd.", true)]
    [InlineData("xn--4ca.etcd", "\u00e4.etcd", true)]
    [InlineData("a.etcd.", "a.etcd", false)]
    [InlineData("*.etcd", "a.b.etcd", false)]
    [InlineData("other", "member", false)]
    public async Task Host_names_match_as_in_etcd(string name, string host, bool matches)
    {
        _files.Leaf.Set(Draft.Names, Sequence(Text(0x82, name)));
        TlsEndpointOptions member = _files.Write();
        await using TlsServer server = await TlsServer.StartAsync(member);
        using var connection = new TcpClient();
        await connection.ConnectAsync(server.EndPoint);
        await using var stream = new SslStream(connection.GetStream());

        SslClientAuthenticationOptions settings = Peer(member).ForClient().WithTarget(host);
        Exception? failure = await Record.ExceptionAsync(() => stream.AuthenticateAsClientAsync(settings));

        Assert.Equal(matches ? null : typeof(AuthenticationException), failure?.GetType());
    }

    [LinuxFact]
    public async Task A_known_intermediate_CA_counts_only_while_its_root_is_trusted()
    {
        _files.Others = [_files.Leaf.Issuer = Draft.Ca("issuer", TestKey.P256[2], _files.Root)];
        TlsEndpointOptions member = _files.Write();
        string own = _files.Folder["server-ca.crt"];
        File.Copy(member.TrustedCaFile, own);
        await using TlsServer server = await TlsServer.StartAsync(member with { TrustedCaFile = own });
        Assert.Equal("", await server.RefusalAsync(member));
        Assert.Equal("", await server.RefusalAsync(member));

        File.WriteAllText(own, PemEncoding.WriteString("CERTIFICATE", Draft.Ca("root", TestKey.P256[3]).Encode()));

        Assert.NotEqual("", await server.RefusalAsync(member));
    }

    [LinuxFact]
    public void A_certificate_that_was_accepted_is_still_checked_for_its_date_usage_and_CA()
    {
        _files.Leaf.Set(Draft.ExtendedUsage, Sequence(Id("1.3.6.1.5.5.7.3.2")));
        TlsEndpointOptions member = _files.Write();
        var trusted = new TrustedCertificates(member.TrustedCaFile, NullLog.Instance);
        using X509Certificate2 leaf = X509CertificateLoader.LoadCertificateFromFile(member.CertFile);
        using X509Certificate2 otherCa =
            X509CertificateLoader.LoadCertificate(Draft.Ca("root", TestKey.P256[3]).Encode());
        X509ChainPolicy later = trusted.PolicyForClients(), replaced = trusted.PolicyForClients();
        later.VerificationTime = leaf.NotAfter.AddDays(1);
        replaced.CustomTrustStore[0] = otherCa;
        Assert.Null(Refusal(trusted.PolicyForClients()));

        Assert.Contains("CN=member was valid until", Refusal(later));
        Assert.Contains("does not allow serverAuth", Refusal(trusted.PolicyForServers()));
        Assert.Contains("the signature is not valid", Refusal(replaced));
        Assert.Null(Refusal(trusted.PolicyForClients()));

        string? Refusal(X509ChainPolicy policy)
        {
            using var chain = new X509Chain { ChainPolicy = policy };
            return CertificateTrust.Refuse(leaf, chain, SslPolicyErrors.None);
        }
    }

    [LinuxFact]
    public void A_presented_RSA_key_may_have_at_most_8192_bits()
    {
        Assert.Null(Refusal(8192));
        Assert.Contains("CN=member has an RSA key larger than 8192 bits", Refusal(8200));

        static string? Refusal(int bits)
        {
            DateTimeOffset from = DateTimeOffset.UtcNow.AddDays(-1), until = from.AddDays(2);
            using var caKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var caRequest = new CertificateRequest("CN=root", caKey, HashAlgorithmName.SHA256);
            caRequest.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
            using X509Certificate2 ca = caRequest.CreateSelfSigned(from, until);

            // Generating such a key takes many seconds, and only its size matters.
            using var key = RSA.Create(
                new RSAParameters { Modulus = [.. Enumerable.Repeat((byte)0xFF, bits / 8)], Exponent = [1, 0, 1] });
            var request = new CertificateRequest(new("CN=member"), new PublicKey(key), HashAlgorithmName.SHA256);
            using X509Certificate2 leaf =
                request.Create(ca.SubjectName, X509SignatureGenerator.CreateForECDsa(caKey), from, until, [1]);
            using var chain = new X509Chain();
            chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chain.ChainPolicy.CustomTrustStore.Add(ca);
            return CertificateTrust.Refuse(leaf, chain, SslPolicyErrors.None);
        }
    }

    [LinuxFact]
    public async Task Revoking_the_serial_number_that_the_root_also_has_does_not_affect_other_certificates()
    {
        _files.Leaf.Serial = 2;
        byte[] now = Time(DateTimeOffset.UtcNow), revoked = Sequence(Sequence(Integer(_files.Root.Serial), now));
        File.WriteAllBytes(_files.Folder["crl"], Sequence(Sequence(Sequence(), _files.Root.Subject, now, revoked)));
        TlsEndpointOptions member = _files.Write() with { CrlFile = _files.Folder["crl"] };
        await using TlsServer server = await TlsServer.StartAsync(member);
        Assert.Equal("", await server.RefusalAsync(member));
    }

    [LinuxFact]
    public async Task A_common_name_counts_beside_another_attribute()
    {
        byte[] team = Sequence(Id("2.5.4.10"), Text(12, "teams")), user = Sequence(Id("2.5.4.3"), Text(12, "alice"));
        _files.Leaf.Subject = Sequence(Name("root")[2..], Value(0x31, user, team));
        TlsEndpointOptions member = _files.Write();
        await using TlsServer server = await TlsServer.StartAsync(member with { AllowedCommonNames = "alice" });
        Assert.Equal("", await server.RefusalAsync(member));
    }

    [LinuxFact]
    public async Task A_key_file_is_read_despite_an_exclusive_lock()
    {
        TlsEndpointOptions member = _files.Write();
        await using FileStream locked = File.Open(member.KeyFile, FileMode.Open, FileAccess.ReadWrite, FileShare.None);
        await using TlsServer server = await TlsServer.StartAsync(member);
        Assert.Equal("", await server.RefusalAsync(member));
    }

    [LinuxFact]
    public async Task A_key_that_OpenSSL_refuses_fails_the_start_and_does_not_replace_a_working_one()
    {
        await using TlsServer server = await TlsServer.StartAsync(_files.Write() with { TrustedCaFile = "" });
        Assert.NotNull(await server.AskAsync());

        _files.Leaf.Key = TestKey.Rsa(768);
        TlsEndpointOptions weak = _files.Write();

        Assert.Contains("key too small", Assert.Throws<InvalidDataException>(() => Peer(weak).ForServer()).Message);
        Assert.NotNull(await server.AskAsync());
    }

    [LinuxFact]
    public void An_expired_certificate_that_the_path_does_not_need_is_sent_but_not_reported()
    {
        _files.Others = [Draft.Ca("retired", TestKey.P256[2]) with { NotAfter = Text(23, "210101000000Z") }];
        TlsEndpoint port = Peer(_files.Write());

        Assert.Single(port.ForServer().ServerCertificateContext!.IntermediateCertificates);
        Assert.All(port.Expiries, expiry => Assert.True(expiry.Time > DateTimeOffset.UtcNow));
    }

    private static TlsEndpoint Peer(TlsEndpointOptions files) =>
        TlsEndpoint.OfPeers(new EtcdOptions { Tls = new TlsOptions { Peer = files } }, NullLog.Instance)!;
}
