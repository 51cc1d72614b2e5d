using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Tls;

/// <summary>Warns once a day of each client that connects with a certificate that expires soon. Thread-safe.</summary>
internal sealed class ExpiringClients(ILog log)
{
    private const int MaxWarningsPerDay = 1000;

    // Tools such as cert-manager renew 30 days ahead, so a longer period would report healthy clients.
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromDays(14);

    private readonly HashSet<string> _reported = [];
    private DateTime _day;

    public void OnAccepted(X509Certificate2 certificate, DateTime utcNow)
    {
        if (certificate.NotAfter.ToUniversalTime() - utcNow > WarningPeriod)
        {
            return;
        }

        lock (_reported)
        {
            if (_day != utcNow.Date)
            {
                _day = utcNow.Date;
                _reported.Clear();
            }

            if (_reported.Count < MaxWarningsPerDay && _reported.Add(certificate.Subject))
            {
                log.Warn("a client's certificate expires soon; issue a new one", CertificateFields.Of(certificate));
            }
        }
    }
}
