using Netcd.Telemetry.Logging;

namespace Netcd.Server.Tls;

/// <summary>
/// Renews a port's generated certificate and logs the certificates that expire soon. It needs no timer, because the
/// port calls it before each use of its certificates. Thread-safe.
/// </summary>
/// <param name="renew">Renews the generated certificate if that is due. It is null if there is none.</param>
/// <param name="expiries">Returns the expiry times of the port's files.</param>
/// <param name="log">Receives the warnings.</param>
internal sealed class ExpiryCheck(
    Action<DateTimeOffset>? renew, Func<IEnumerable<CertificateExpiry>> expiries, ILog log)
{
    private static readonly TimeSpan Interval = SelfSignedCertificate.RenewalPeriod / 2;
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromDays(30);

    private readonly Lock _gate = new();
    private DateTimeOffset _lastRun;

    /// <summary>Runs the check, unless it ran recently.</summary>
    public void RunIfDue(DateTimeOffset now)
    {
        lock (_gate)
        {
            if ((now - _lastRun).Duration() < Interval)
            {
                return;
            }

            renew?.Invoke(now);
            foreach (CertificateExpiry expiry in expiries())
            {
                LogField[] fields =
                    [("flag", "--" + expiry.Flag), ("path", expiry.Path), ("expiry", $"{expiry.Time:u}")];
                if (expiry.Time <= now)
                {
                    log.Error("a certificate has expired, so new connections fail; replace the file", fields);
                }
                else if (expiry.Time - now < WarningPeriod)
                {
                    log.Warn("a certificate expires soon; the file can be replaced without a restart", fields);
                }
            }

            _lastRun = now;
        }
    }
}
