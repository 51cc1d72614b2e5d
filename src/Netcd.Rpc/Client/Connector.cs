using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Netcd.Rpc.Client;

/// <summary>Makes the connections of a channel: the socket, the TLS handshake, and the diagnosis of servers that close a new connection at once. Thread-safe.</summary>
/// <param name="endPoint">Where to.</param>
/// <param name="options">Settings of the channel.</param>
/// <param name="host">Name that the server's certificate must have unless the settings name another one.</param>
internal sealed class Connector(EndPoint endPoint, RpcChannelOptions options, string host)
{
    private volatile HandshakeException? _refusal;
    private int _hangUps;
    private int _closed;

    /// <inheritdoc cref="RpcChannel.Generation"/>
    public int Generation => Volatile.Read(ref _closed);

    /// <summary>Why the server closed the latest connection before it had sent anything; null: it did not.</summary>
    public HandshakeException? Refusal => _refusal;

    /// <summary>Connects. TLS is done here, not by the runtime, so that changed certificates take effect and failures can be explained.</summary>
    /// <exception cref="HandshakeException">The TLS handshake failed.</exception>
    /// <exception cref="SocketException">It cannot be reached.</exception>
    public async ValueTask<Stream> ConnectAsync(CancellationToken cancellation)
    {
        SslClientAuthenticationOptions? tls = options.NextTls?.Invoke() ?? options.Tls;
        if (tls is null)
        {
            return options.Dial is { } dial ? await dial(endPoint, cancellation).ConfigureAwait(false) : new ClearTextStream(await SocketAsync(cancellation).ConfigureAwait(false), this);
        }

        Stream below = options.Dial is { } tunnel ? await tunnel(endPoint, cancellation).ConfigureAwait(false) : new NetworkStream(await SocketAsync(cancellation).ConfigureAwait(false), ownsSocket: true);
        var stream = new TlsStream(
            below,
            this,
            tls.ClientCertificateContext?.TargetCertificate ?? (tls.ClientCertificates is [var own, ..] ? own : null));
        try
        {
            await stream.AuthenticateAsClientAsync(ForHttp2(tls), cancellation).ConfigureAwait(false);
            return stream;
        }
        catch (Exception e)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            if (e is not (AuthenticationException or IOException))
            {
                throw;
            }

            HandshakeException why = stream.Explain(e);
            throw !why.IsLasting && options.Dial is null && await new ProtocolProbe(SocketAsync).SpeaksClearTextAsync().ConfigureAwait(false) ? TlsStream.ClearText(e) : why;
        }
    }

    /// <summary>Resets the diagnosis: the server has answered on a new connection, or cannot be reached.</summary>
    public void Forget() => (_refusal, _hangUps) = (null, 0);

    /// <summary>Records that a connection was closed.</summary>
    public void Closed() => Interlocked.Increment(ref _closed);

    /// <summary>The server refused a new connection.</summary>
    public void Refused(HandshakeException why) => _refusal = new(why.Message, why.IsLasting, why, wasOpen: true);

    /// <summary>The server closed a new connection without sending anything. The first time, it may just have stopped.</summary>
    /// <param name="hint">What the server may have expected.</param>
    public void HungUp(string hint) => _refusal = new($"the server hung up after the handshake{hint}", isLasting: ++_hangUps > 1, wasOpen: true);

    /// <summary>The server closed a new connection without TLS, as servers do that expect TLS.</summary>
    public async ValueTask HungUpOnClearTextAsync() =>
        _refusal = await new ProtocolProbe(SocketAsync).SpeaksTlsAsync(host).ConfigureAwait(false) ? new("the server speaks TLS, not clear text: use https:// (and --cacert for an authority of your own)", isLasting: ++_hangUps > 1, wasOpen: true) : null;

    private SslClientAuthenticationOptions ForHttp2(SslClientAuthenticationOptions tls)
    {
        tls.TargetHost ??= host;
        tls.ApplicationProtocols ??= [SslApplicationProtocol.Http2];
        return tls;
    }

    private async ValueTask<Socket> SocketAsync(CancellationToken cancellation)
    {
        try
        {
            return await ProxyTunnel.ConnectAsync(endPoint, options.Proxy, cancellation).ConfigureAwait(false);
        }
        catch
        {
            Forget();
            throw;
        }
    }
}
