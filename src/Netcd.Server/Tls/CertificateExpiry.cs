namespace Netcd.Server.Tls;

/// <summary>The time at which a certificate file stops working.</summary>
/// <param name="Flag">The flag that names the file, without dashes in front.</param>
/// <param name="Path">The path of the file.</param>
/// <param name="Time">The expiry time.</param>
internal readonly record struct CertificateExpiry(string Flag, string Path, DateTimeOffset Time);
