using System.Net;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Connections;

namespace Netcd.Server.Tls;

/// <summary>Counts rejected client certificates, and remembers the clients that keep trying. Thread-safe.</summary>
internal sealed class RejectedClients(TimeProvider clock)
{
    // A person with the wrong file fails once.
    private readonly RepeatedRefusals _clients = new(clock, minAttempts: 3, TimeSpan.FromSeconds(3));
    private long _count;

    public long Count => Interlocked.Read(ref _count);

    /// <inheritdoc cref="RepeatedRefusals.List"/>
    public (string Subject, string Address, string Reason)[] List() => _clients.List();

    public void Add(EndPoint? remote, X509Certificate2 certificate, string reason)
    {
        Interlocked.Increment(ref _count);
        _clients.Add(KeyOf(remote, certificate), reason);
    }

    /// <summary>Forgets a client that has connected with a valid certificate.</summary>
    public void Remove(EndPoint? remote, X509Certificate2 certificate)
    {
        if (Count > 0)
        {
            _clients.Remove(KeyOf(remote, certificate));
        }
    }

    private static (string, string) KeyOf(EndPoint? remote, X509Certificate2 certificate) =>
        (CertificateFields.SubjectOf(certificate), $"{(DualStack.Unmap(remote) as IPEndPoint)?.Address}");
}
