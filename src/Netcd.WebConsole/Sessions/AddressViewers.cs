using System.Net;
using Netcd.Client;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Sessions;

/// <summary>
/// The viewers who have not signed in, with or without a certificate. Each address has its own client, so that
/// throttles and the audit log see where its calls come from. Thread-safe.
/// </summary>
/// <param name="settings">The console's settings.</param>
/// <param name="shared">The viewer for requests that have neither an address nor a certificate.</param>
internal sealed class AddressViewers(ConsoleSettings settings, Viewer shared) : IDisposable
{
    private const int MaxViewers = 256;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string? User, IPAddress? Address), (Viewer Viewer, long LastUse)> _viewers = [];
    private long _uses;

    public Viewer Find(ConsoleExchange exchange)
    {
        string? user = settings.ClientOfCertificate is not null && exchange.CertificateUser is { Length: > 0 } name
            ? name
            : null;
        (string?, IPAddress?) key = (user, exchange.Address);
        if (key is (null, null))
        {
            return shared;
        }

        lock (_lock)
        {
            Viewer viewer = _viewers.TryGetValue(key, out var known) ? known.Viewer : Create(exchange, user);
            _viewers[key] = (viewer, ++_uses);
            if (_viewers.Count > MaxViewers)
            {
                _viewers.Remove(_viewers.MinBy(static entry => entry.Value.LastUse).Key, out var oldest);
                oldest.Viewer.Client.Dispose();
            }

            return viewer;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            foreach ((Viewer viewer, _) in _viewers.Values)
            {
                viewer.Client.Dispose();
            }
        }
    }

    private Viewer Create(ConsoleExchange exchange, string? user)
    {
        using EtcdClient? ofCertificate = user is null ? null : settings.ClientOfCertificate!(user);
        var client = new EtcdClient(exchange.ClientOptions(ofCertificate?.Options ?? settings.Client));
        return new Viewer(client, user ?? shared.User, shared.Sampler, shared.Insight);
    }
}
