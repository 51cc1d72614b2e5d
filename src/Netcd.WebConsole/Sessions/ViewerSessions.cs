using System.Collections.Concurrent;
using System.Security.Cryptography;
using Netcd.Client;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;
using Netcd.Rpc;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Sessions;

/// <summary>Finds out who asks: by the cookie of a login, by certificate, or nobody. Sessions live in this process and end with it. Thread-safe.</summary>
internal sealed class ViewerSessions : IAsyncDisposable
{
    private const int MostSessions = 1000;

    /// <summary>
    /// Browsers send a cookie to every port of its host, so any other server there can collect it. The page therefore
    /// also sends this secret, which it keeps in storage that only its own origin can read. A session is bound to the
    /// value that its sign-in had. Programs that sign in without one need only the cookie.
    /// </summary>
    private const string ProofHeader = "X-Netcd-Console-Proof";

    private readonly ConsoleSettings _settings;
    private readonly ConcurrentDictionary<string, SignIn> _sessions = new(StringComparer.Ordinal);
    private readonly AddressViewers _withoutSession;
    private readonly Viewer _nobody;

    public ViewerSessions(ConsoleSettings settings)
    {
        _settings = settings;
        var client = new EtcdClient(settings.Client);
        _nobody = new Viewer(client, settings.Client.User, new ClusterSampler(settings.Source ?? new ClientSource(client), settings.Clock), settings.Insight);
        _withoutSession = new AddressViewers(settings, _nobody);
    }

    /// <summary>The samples that all viewers of a member's console share.</summary>
    public SampleHistory History => _nobody.Sampler.History;

    /// <summary>Who asks.</summary>
    public Viewer Find(ConsoleExchange exchange)
    {
        if (TokenOf(exchange) is { } token && _sessions.TryGetValue(token, out SignIn? session) && session.TryUse())
        {
            return session.Viewer;
        }

        return _withoutSession.Find(exchange);
    }

    /// <summary>Signs a user in and sets the cookie.</summary>
    /// <exception cref="ConsoleException">Name or password are wrong.</exception>
    /// <exception cref="RpcException">The cluster cannot tell.</exception>
    public async Task<Viewer> SignInAsync(ConsoleExchange exchange, string name, string password)
    {
        EtcdClientOptions options = exchange.ClientOptions(_settings.Client);
        var client = new EtcdClient(options with { User = name, Password = password, Token = null });
        try
        {
            await client.LogInAsync(exchange.Aborted);
        }
        catch (Exception e)
        {
            client.Dispose();
            throw e is RpcException { Code: RpcStatusCode.InvalidArgument or RpcStatusCode.Unauthenticated }
                ? new ConsoleException(401, "unauthenticated", "Incorrect username or password.")
                : e;
        }

        await SignOutAsync(exchange);
        await ForgetOldAsync();
        ClusterSampler sampler = _settings.Source is null ? new ClusterSampler(new ClientSource(client), _settings.Clock) : _nobody.Sampler;
        var viewer = new Viewer(client, name, sampler, _settings.Insight);
        string token = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32));
        var session = new SignIn(viewer, exchange.Header(ProofHeader), _settings.Clock);
        _sessions[token] = session;
        SetCookie(exchange, token, "");
        return session.Viewer;
    }

    /// <summary>Ends the session of who asks, if there is one.</summary>
    public async Task SignOutAsync(ConsoleExchange exchange)
    {
        if (TokenOf(exchange) is { } token)
        {
            SetCookie(exchange, "", "; Max-Age=0");
            await EndAsync(token);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (string token in _sessions.Keys)
        {
            await EndAsync(token);
        }

        _withoutSession.Dispose();
        await _nobody.Sampler.DisposeAsync();
        _nobody.Client.Dispose();
    }

    /// <summary>Returns the token of the request's session, or null if the request cannot prove to have one.</summary>
    private string? TokenOf(ConsoleExchange exchange) =>
        Cookies.Find(exchange, NameOf(exchange)) is { } token
        && _sessions.TryGetValue(token, out SignIn? session)
        && session.Accepts(exchange.Header(ProofHeader))
            ? token
            : null;

    /// <summary>Browsers keep one set of cookies for all ports of a machine, and each may have a console.</summary>
    private static string NameOf(ConsoleExchange exchange) =>
        exchange.Header("Host") is { } host && host.LastIndexOf(':') is > 0 and var colon && ushort.TryParse(host.AsSpan(colon + 1), out ushort port) ? $"netcd-console-{port}" : "netcd-console";

    private static void SetCookie(ConsoleExchange exchange, string token, string age) =>
        exchange.SetHeader(
            "Set-Cookie",
            $"{NameOf(exchange)}={token}; Path=/console/api; HttpOnly; SameSite=Strict"
            + $"{(exchange.IsTls ? "; Secure" : "")}{age}");

    private async Task EndAsync(string token)
    {
        if (_sessions.TryRemove(token, out SignIn? session))
        {
            await session.EndAsync();
            if (session.Viewer.Sampler != _nobody.Sampler)
            {
                await session.Viewer.Sampler.DisposeAsync();
            }

            session.Viewer.Client.Dispose();
        }
    }

    private async Task ForgetOldAsync()
    {
        KeyValuePair<string, SignIn>[] byAge = [.. _sessions.ToArray().OrderBy(static pair => pair.Value.LastUsed)];
        foreach ((int index, (string token, SignIn session)) in byAge.Index())
        {
            if (session.Viewer.SignedOut.IsCancellationRequested || index <= byAge.Length - MostSessions)
            {
                await EndAsync(token);
            }
        }
    }
}
