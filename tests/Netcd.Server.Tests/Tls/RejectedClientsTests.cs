using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Server.Tls;

namespace Netcd.Server.Tests.Tls;

public sealed class RejectedClientsTests
{
    private static readonly IPEndPoint Remote = new(IPAddress.Loopback, 1);

    [Theory]
    [InlineData(1, 10, false)]
    [InlineData(5, 0, false)]
    [InlineData(3, 120, true)]
    public void Only_a_client_that_keeps_trying_is_locked_out(int attempts, int seconds, bool isLockedOut)
    {
        using var key = ECDsa.Create();
        using X509Certificate2 certificate = new CertificateRequest("CN=app", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        var clock = new SteppedClock();
        var rejected = new RejectedClients(clock);
        for (int i = 0; i < attempts; i++)
        {
            rejected.Add(Remote, certificate, "expired");
            clock.Seconds += seconds;
        }

        Assert.Equal(attempts, rejected.Count);
        Assert.Equal(isLockedOut ? [("CN=app", "127.0.0.1", "expired")] : [], rejected.List());

        rejected.Remove(Remote, certificate);
        Assert.Empty(rejected.List());
    }

    private sealed class SteppedClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
