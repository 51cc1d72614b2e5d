using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Rpc.Certificates;
using Netcd.Server.Hosting;
using Netcd.Server.Jwt;
using Netcd.Server.Tests.Tls.Chains;
using Netcd.Server.Tls;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;
using static Netcd.Server.Tests.Tls.Chains.Der;

namespace Netcd.Server.Tests.Tls;

/// <summary>Files of keys, certificates and revocation lists as other tools write them and people join them.</summary>
public sealed class KeyFileTests : IDisposable
{
    private readonly ChainFiles _files = new();
    private readonly RecordingLog _log = new();

    public void Dispose() => _files.Dispose();

    [LinuxTheory]
    [InlineData(33, false)]
    [InlineData(33, true)]
    [InlineData(31, false)]
    [InlineData(1, true)]
    public void An_EC_secret_may_be_padded_or_short(int size, bool isPkcs8)
    {
        // The secret of the leaf's key is 3.
        byte[] curve = Id("1.2.840.10045.3.1.7"), secret = Value(4, [.. new byte[size - 1], 3]);
        _files.KeyContent = isPkcs8
            ? Sequence(Integer(0), Sequence(Id(TestKey.EcId), curve), Value(4, Sequence(Integer(1), secret)))
            : Sequence(Integer(1), secret, Value(0xA0, curve));
        TlsEndpointOptions member = _files.Write();

        Assert.True(Peer(member).ForServer().ServerCertificateContext!.TargetCertificate.HasPrivateKey);
        Assert.True(JwtKeyFiles.Read("ES256", File.ReadAllBytes(member.KeyFile), File.ReadAllBytes(member.CertFile))
            .CanSign);
    }

    [LinuxTheory]
    [InlineData("CERTIFICATE-----", "X509 CERTIFICATE-----")]
    [InlineData("CERTIFICATE-----", "TRUSTED CERTIFICATE-----")]
    [InlineData("CERTIFICATE-----", "ca (new)-----")]
    [InlineData("BEGIN CERTIFICATE-----", "BEGIN CERTIFICATE-----\nComment: the next CA\n")]
    [InlineData("\n", " \t\r\n  ")]
    [InlineData("\n", " ")]
    public void A_CA_is_read_whatever_its_label_headers_and_spacing(string before, string after)
    {
        TlsEndpointOptions member = _files.Write();
        string ca = File.ReadAllText(member.TrustedCaFile).ReplaceLineEndings("\n");
        File.WriteAllText(member.TrustedCaFile, ca + ca.Replace(before, after));

        Assert.Equal(2, new TrustedCertificates(member.TrustedCaFile, _log).PolicyForClients().CustomTrustStore.Count);
        Assert.Empty(_log.Lines);
    }

    [LinuxTheory]
    [InlineData("-----BEGIN CERTIFICATE-----\nMIIB", "is cut short")]
    [InlineData("-----BEGIN CERTIFICATE-----\n!!!!\n-----END CERTIFICATE-----", "is not valid base64")]
    [InlineData("MIIB\n-----END CERTIFICATE-----", "without a BEGIN line")]
    [InlineData("-----BEGIN PKCS7-----\nMAA=\n-----END PKCS7-----", "neither a certificate nor a private key")]
    [InlineData("0\u0002\u0005\0", "is not text")]
    [InlineData("# -----BEGIN CERTIFICATE-----\n# MIIB\n# -----END CERTIFICATE-----\n-------\n0a:1b", null)]
    public void An_unreadable_part_is_logged_with_its_line(string part, string? problem)
    {
        TlsEndpointOptions member = _files.Write();
        foreach (string path in (string[])[member.CertFile, member.KeyFile, member.TrustedCaFile])
        {
            File.WriteAllText(path, $"comment\n{part}\n{File.ReadAllText(path)}");
        }

        Peer(member).ForServer();

        string[] warnings = [.. _log.Texts.Where(static text => text.StartsWith("Warn ig", StringComparison.Ordinal))];
        Assert.Equal(problem is null ? 0 : 3, warnings.Length);
        Assert.All(warnings, warning => Assert.Matches($"at line [123] .*{problem}", warning));
    }

    [Fact]
    public void Every_revocation_list_counts_or_a_mixture_of_encodings_is_refused()
    {
        using TestAuthority one = new("one"), two = new("two");
        using X509Certificate2 first = one.Issue("first"), unused = two.Issue("unused"), second = two.Issue("second");
        one.Revoke(first);
        two.Revoke(second);
        Encoding?[] encodings = [null, Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode];
        foreach ((Encoding? a, Encoding? b) in encodings.SelectMany(a => encodings.Select(b => (a, b))))
        {
            File.WriteAllBytes(_files.Folder["crl"], [.. ListOf(one, a), .. ListOf(two, b)]);
            if (a != b)
            {
                Assert.Throws<InvalidDataException>(() => new RevocationList(_files.Folder["crl"], _log));
                continue;
            }

            var lists = new RevocationList(_files.Folder["crl"], _log);
            Assert.True(lists.Serials.IsSupersetOf([first.SerialNumber, second.SerialNumber]), $"{a} and {b}");
        }

        Assert.Empty(_log.Lines);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_second_revocation_list_that_is_cut_short_fails_the_file(bool isPem)
    {
        using var ca = new TestAuthority();
        ca.Revoke(ca.Issue("revoked"));
        byte[] list = ListOf(ca, isPem ? Encoding.ASCII : null);
        for (int length = 2; length < list.Length; length++)
        {
            File.WriteAllBytes(_files.Folder["crl"], [.. list, .. list[..length]]);
            Assert.Throws<InvalidDataException>(() => new RevocationList(_files.Folder["crl"], _log));
        }
    }

    [LinuxFact]
    public async Task A_file_that_is_too_long_for_a_handshake_is_sent_without_the_unrelated_CAs()
    {
        Draft old = Draft.Ca("old root", TestKey.P256[2]);
        Draft unrelated = Draft.Ca("public", TestKey.P256[3]).Set("1.2.3", Value(4, new byte[1000]));
        _files.Trusted = [old];
        _files.Others = [.. Enumerable.Repeat(unrelated, 140), _files.Root, _files.Root with { Issuer = old }];
        TlsEndpointOptions member = _files.Write();

        await using TlsServer server = await Task.Run(() => TlsServer.StartAsync(member)).WaitAsync(Limit);

        Assert.Equal("", await Task.Run(() => server.RefusalAsync(member)).WaitAsync(Limit));
    }

    [Fact]
    public async Task Putting_a_file_back_does_not_wait_for_a_slow_reload()
    {
        string path = _files.Folder["file"];
        File.WriteAllText(path, "old");
        TaskCompletionSource isLoading = new(TaskCreationOptions.RunContinuationsAsynchronously), mayEnd = new();
        var watched = new WatchedFiles<string>([path], Load, _log);
        File.WriteAllText(path, "new");
        Task<string> slow = Task.Run(() => watched.Current);
        await isLoading.Task;
        File.WriteAllText(path, "old");

        Assert.Equal("old", await Task.Run(() => watched.Current).WaitAsync(Limit));
        mayEnd.SetResult();
        await slow;
        Assert.Equal("old", watched.Current);

        string Load(PemFile[] files)
        {
            if (Encoding.UTF8.GetString(files[0].Content) == "new" && isLoading.TrySetResult())
            {
                mayEnd.Task.Wait();
            }

            return Encoding.UTF8.GetString(files[0].Content);
        }
    }

    [LinuxTheory]
    [InlineData(1016, X509ChainTrustMode.CustomRootTrust, true)]
    [InlineData(1016, X509ChainTrustMode.System, true)]
    [InlineData(1024, X509ChainTrustMode.CustomRootTrust, false)]
    public void A_presented_RSA_key_needs_1024_bits(int bits, X509ChainTrustMode trust, bool isRefused)
    {
        _files.Leaf.Key = TestKey.Rsa(bits);
        TlsEndpointOptions member = _files.Write();
        using var chain = new X509Chain();
        chain.ChainPolicy = new TrustedCertificates(member.TrustedCaFile, _log).PolicyForClients();
        chain.ChainPolicy.TrustMode = trust;

        string? refusal =
            CertificateTrust.Refuse(PemFile.Read(member.CertFile).Certificates()[0], chain, SslPolicyErrors.None);

        const string Reason = "x509: CN=member has an RSA key of 1016 bits, and the minimum is 1024";
        Assert.Equal(isRefused ? Reason : null, refusal);
    }

    [LinuxTheory]
    [InlineData("other", 2, true)]
    [InlineData("root", 2, true)]
    [InlineData("root", 0, false)]
    public void The_expiry_of_the_members_own_CA_is_logged_unless_it_was_extended(string next, int key, bool warns)
    {
        _files.Others = [_files.Leaf.Issuer = Draft.Ca("issuer", TestKey.P256[3], _files.Root)];
        _files.Trusted =
        [
            Draft.Ca(next, TestKey.P256[key]), _files.Root with { NotAfter = Time(DateTimeOffset.UtcNow.AddDays(5)) },
        ];

        Peer(_files.Write()).ForServer();

        Assert.Equal(warns, _log.Has("flag=--peer-trusted-ca-file"));
    }

    [LinuxTheory]
    [InlineData("key.pem", 0)]
    [InlineData("key.pem", 300)]
    [InlineData("cert.pem", 0)]
    public void A_generated_file_without_content_is_generated_again(string name, int zeros)
    {
        SelfSignedCertificate.Ensure(_files.Folder.Path, ["localhost"], 1, false, _log);
        File.WriteAllBytes(_files.Folder[name], new byte[zeros]);

        (string cert, string key) = SelfSignedCertificate.Ensure(_files.Folder.Path, ["localhost"], 1, false, _log);

        Assert.True(new CertificateSource(cert, key, NullLog.Instance).Current.TargetCertificate.HasPrivateKey);
    }

    private static TimeSpan Limit => TimeSpan.FromSeconds(30);

    /// <summary>Returns the CA's list in PEM with a byte order mark, or in DER if there is no encoding.</summary>
    private static byte[] ListOf(TestAuthority ca, Encoding? encoding) => encoding is null
        ? File.ReadAllBytes(ca.CrlFile)
        : [.. encoding.Preamble, .. encoding.GetBytes(PemEncoding.Write("X509 CRL", File.ReadAllBytes(ca.CrlFile)))];

    private TlsEndpoint Peer(TlsEndpointOptions files) =>
        TlsEndpoint.OfPeers(new EtcdOptions { Tls = new TlsOptions { Peer = files } }, _log)!;
}
