using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Local;

/// <summary>
/// Serves a console at an address that only this machine reaches. Others on the machine could reach it too, with the rights of whoever started it: so a
/// browser has to come first by the address that has the secret.
/// </summary>
internal sealed class LocalServer : IAsyncDisposable
{
    private const int Attempts = 10;
    private const string Api = "/console/api";
    private const string KeyHeader = "X-Netcd-Console-Key";

    private readonly ConsoleSite _site;
    private readonly HttpListener _listener;
    private readonly CancellationTokenSource _stop = new();
    private readonly string _secret = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));
    private readonly string _cookie;
    private readonly Task _serving;

    private LocalServer(ConsoleSite site, HttpListener listener, IPEndPoint endPoint)
    {
        _site = site;
        _listener = listener;
        _cookie = $"netcd-console-key-{endPoint.Port}";
        Url = $"http://{endPoint}/console?key={_secret}";
        _serving = ServeAsync();
    }

    /// <summary>What to open in a browser.</summary>
    public string Url { get; }

    /// <summary>Starts to serve.</summary>
    /// <param name="site">The console. Stays the caller's.</param>
    /// <param name="endPoint">A loopback address; port 0: a free one.</param>
    /// <exception cref="ArgumentException">Other machines could reach the address.</exception>
    /// <exception cref="IOException">The port is taken.</exception>
    public static LocalServer Start(ConsoleSite site, IPEndPoint endPoint)
    {
        if (!IPAddress.IsLoopback(endPoint.Address))
        {
            throw new ArgumentException($"{endPoint} can be reached from other machines, which would get your permissions", nameof(endPoint));
        }

        for (int attempt = 1; ; attempt++)
        {
            IPEndPoint chosen = endPoint.Port == 0 ? FreePort(endPoint.Address) : endPoint;
            var listener = new HttpListener { IgnoreWriteExceptions = false };
            listener.Prefixes.Add($"http://{chosen}/");
            try
            {
                listener.Start();
                return new LocalServer(site, listener, chosen);
            }
            catch (Exception e) when (e is HttpListenerException or SocketException)
            {
                // Somebody may have been quicker.
                listener.Close();
                if (endPoint.Port != 0 || attempt == Attempts)
                {
                    throw new IOException($"cannot listen on {chosen}: {e.Message}", e);
                }
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Close();
        await _serving;
        _stop.Dispose();
    }

    private static IPEndPoint FreePort(IPAddress address)
    {
        using var probe = new TcpListener(address, 0);
        probe.Start();
        return (IPEndPoint)probe.LocalEndpoint;
    }

    private async Task ServeAsync()
    {
        var running = new HashSet<Task>();
        while (true)
        {
            HttpListenerContext context;
            try
            {
                context = await _listener.GetContextAsync();
            }
            catch (Exception e) when (e is HttpListenerException or ObjectDisposedException or InvalidOperationException)
            {
                break;
            }

            running.RemoveWhere(static task => task.IsCompleted);
            running.Add(Task.Run(() => AnswerAsync(context)));
        }

        await Task.WhenAll(running);
    }

    private async Task AnswerAsync(HttpListenerContext context)
    {
        using var left = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var exchange = new ListenerExchange(context, left);
        try
        {
            if (new Query(exchange.Query).Text("key") is { } key && exchange.Path.TrimEnd('/') == "/console" && IsSecret(key))
            {
                await AdmitAsync(exchange);
            }
            else if (exchange.Path.StartsWith(Api + "/", StringComparison.Ordinal)
                && !IsSecret(exchange.Header(KeyHeader) ?? Cookies.Find(exchange, _cookie) ?? ""))
            {
                var refusal = new ErrorAnswer(
                    "This request does not include the console's access key.",
                    "Open the address that 'etcdctl console' printed.",
                    "forbidden");
                await exchange.WriteAsync(refusal, 403);
            }
            else
            {
                await _site.HandleAsync(exchange);
            }

            context.Response.Close();
        }
        catch (Exception e) when (e is HttpListenerException or IOException or ObjectDisposedException or InvalidOperationException or OperationCanceledException)
        {
            context.Response.Abort();
        }
    }

    /// <summary>Redirects a client that knows the secret to the page, and gives it the means to call the API.</summary>
    private ValueTask AdmitAsync(ListenerExchange exchange)
    {
        // A browser would send a cookie to every other port of this machine too. It gets the secret in the fragment,
        // from where the page moves it to the storage of its own origin. Scripts get a cookie.
        if (exchange.Header("Accept")?.Contains("text/html", StringComparison.OrdinalIgnoreCase) == true)
        {
            exchange.SetHeader("Location", $"/console#key={_secret}");
        }
        else
        {
            exchange.SetHeader("Set-Cookie", $"{_cookie}={_secret}; Path={Api}; HttpOnly; SameSite=Strict");
            exchange.SetHeader("Location", "/console");
        }

        return exchange.WriteAsync(303, "text/plain", default);
    }

    private bool IsSecret(string text) => CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(text), Encoding.UTF8.GetBytes(_secret));
}
