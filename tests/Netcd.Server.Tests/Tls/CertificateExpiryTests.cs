using System.Security.Cryptography.X509Certificates;
using Netcd.Server.Hosting;
using Netcd.Server.Tls;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Tls;

public sealed class CertificateExpiryTests
{
    private readonly RecordingLog _log = new();

    [Theory]
    [InlineData(-1, "Error a certificate has expired")]
    [InlineData(10, "Warn a certificate expires soon")]
    public void Expiry_is_logged_once_with_the_flag_and_the_file(int days, string expected)
    {
        using var ca = new TestAuthority();
        ca.Issue("peer", validFromDays: -5, validToDays: days);
        var files = new TlsEndpointOptions { CertFile = ca.CertFile("peer"), KeyFile = ca.KeyFile("peer") };
        TlsEndpoint port = TlsEndpoint.OfPeers(new EtcdOptions { Tls = new TlsOptions { Peer = files } }, _log)!;

        port.ForServer();
        port.ForClient();

        string line = Assert.Single(_log.Texts, text => text.StartsWith(expected, StringComparison.Ordinal));
        Assert.Contains($"flag=--peer-cert-file path={files.CertFile}", line);
    }

    [Theory]
    [InlineData(360, false)]
    [InlineData(364.5, true)]
    [InlineData(400, true)]
    public void Generated_certificate_is_renewed_from_its_last_day_on(double days, bool isRenewed)
    {
        using var directory = new TempFolder();
        (string cert, string key) = SelfSignedCertificate.Ensure(directory.Path, ["localhost"], 1, false, _log);
        var check = new ExpiryCheck(now => SelfSignedCertificate.RenewIfDue(cert, key, 1, now, _log), () => [], _log);

        check.RunIfDue(DateTimeOffset.UtcNow);
        check.RunIfDue(DateTimeOffset.UtcNow.AddDays(days));

        using var current = X509Certificate2.CreateFromPemFile(cert, key);
        Assert.Equal(isRenewed, current.NotAfter > DateTime.Now.AddDays(700));
        Assert.True(current.MatchesHostname("localhost"));
    }
}
