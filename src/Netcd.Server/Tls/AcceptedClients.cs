using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;

namespace Netcd.Server.Tls;

/// <summary>Remembers which CA has issued each client's certificate, so that an operator can retire one.</summary>
/// <remarks>Thread-safe. A client may keep its connection for months, so it counts as long as that is open.</remarks>
internal sealed class AcceptedClients(TimeProvider clock)
{
    private const int MaxClientsPerCa = 100;
    private const int MaxCas = 10;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Dictionary<string, Client>> _byCa = [];

    /// <summary>Returns each client with the time of its last use, which is now while it is connected.</summary>
    public (string Ca, string Subject, DateTimeOffset LastUse)[] List()
    {
        lock (_gate)
        {
            return [.. _byCa.SelectMany(static ca => ca.Value, (ca, it) => (ca.Key, it.Key, LastUseOf(it.Value)))];
        }
    }

    public void Add(Socket socket, X509Certificate2 certificate)
    {
        (string ca, string subject) = (CaOf(certificate), CertificateFields.SubjectOf(certificate));
        lock (_gate)
        {
            if (!_byCa.TryGetValue(ca, out Dictionary<string, Client>? clients))
            {
                MakeRoom(_byCa, MaxCas, known => known.Values.Max(LastUseOf));
                _byCa[ca] = clients = [];
            }

            if (!clients.TryGetValue(subject, out Client? client))
            {
                MakeRoom(clients, MaxClientsPerCa, LastUseOf);
                clients[subject] = client = new();
            }

            if (client.Sockets.Count == client.Sockets.Capacity)
            {
                client.Sockets.RemoveAll(IsClosed);
            }

            client.Sockets.Add(socket);
            client.LastUse = clock.GetUtcNow();
        }
    }

    private static bool IsClosed(Socket socket) => socket.SafeHandle.IsClosed;

    /// <summary>The next CA of a rotation often has the same name, so its key identifier is added.</summary>
    private static string CaOf(X509Certificate2 certificate)
    {
        try
        {
            ReadOnlyMemory<byte>? id =
                certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier;
            return id is { Length: >= 4 } key
                ? $"{certificate.Issuer} (key ID {BitConverter.ToString(key[..4].ToArray()).Replace('-', ':')})"
                : certificate.Issuer;
        }
        catch (CryptographicException)
        {
            return "";
        }
    }

    private static void MakeRoom<T>(Dictionary<string, T> entries, int limit, Func<T, DateTimeOffset> lastUse)
    {
        if (entries.Count >= limit)
        {
            entries.Remove(entries.MinBy(it => lastUse(it.Value)).Key);
        }
    }

    private DateTimeOffset LastUseOf(Client client) =>
        client.LastUse = client.Sockets.TrueForAll(IsClosed) ? client.LastUse : clock.GetUtcNow();

    private sealed class Client
    {
        public List<Socket> Sockets { get; } = [];

        public DateTimeOffset LastUse { get; set; }
    }
}
