using System.Net;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Connections;

namespace Netcd.Server.Tls;

/// <summary>Counts rejected client certificates, and remembers the clients that keep trying. Thread-safe.</summary>
internal sealed class RejectedClients(TimeProvider clock)
{
    // Anyone who can connect adds an entry.
    private const int MaxClients = 20;
    private const int MinAttempts = 3;

    // A person with the wrong file fails once. A program tries again, at least every two minutes if it uses gRPC.
    private static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(150);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Subject, string Address), Attempts> _clients = [];
    private long _count;

    public long Count => Interlocked.Read(ref _count);

    /// <summary>Returns the clients that are locked out, each with the last reason.</summary>
    public (string Subject, string Address, string Reason)[] List()
    {
        lock (_gate)
        {
            return
            [
                .. _clients.Where(it => it.Value.Count >= MinAttempts && IsRecent(it.Value)
                        && clock.GetElapsedTime(it.Value.First, it.Value.Last) >= MinDuration)
                    .Select(static it => (it.Key.Subject, it.Key.Address, it.Value.Reason)),
            ];
        }
    }

    public void Add(EndPoint? remote, X509Certificate2 certificate, string reason)
    {
        Interlocked.Increment(ref _count);
        (string, string) client = KeyOf(remote, certificate);
        long now = clock.GetTimestamp();
        lock (_gate)
        {
            if (!_clients.Remove(client, out Attempts? known) && _clients.Count >= MaxClients)
            {
                _clients.Remove(_clients.MinBy(it => (IsRecent(it.Value), it.Value.Count)).Key);
            }

            _clients[client] = known is not null && IsRecent(known)
                ? new(known.First, now, known.Count + 1, reason)
                : new(now, now, 1, reason);
        }
    }

    /// <summary>Forgets a client that has connected with a valid certificate.</summary>
    public void Remove(EndPoint? remote, X509Certificate2 certificate)
    {
        if (Count > 0)
        {
            (string, string) client = KeyOf(remote, certificate);
            lock (_gate)
            {
                _clients.Remove(client);
            }
        }
    }

    private static (string, string) KeyOf(EndPoint? remote, X509Certificate2 certificate) =>
        (CertificateFields.SubjectOf(certificate), $"{(DualStack.Unmap(remote) as IPEndPoint)?.Address}");

    private bool IsRecent(Attempts attempts) => clock.GetElapsedTime(attempts.Last) < Lifetime;

    private sealed record Attempts(long First, long Last, long Count, string Reason);
}
