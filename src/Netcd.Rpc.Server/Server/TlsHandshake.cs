using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Connections;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Server;

/// <summary>The TLS handshakes of one listener. Thread-safe.</summary>
internal sealed class TlsHandshake(RpcListener listener, RpcServerOptions options)
{
    private static readonly List<SslApplicationProtocol> DefaultProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11];
    private static readonly List<SslApplicationProtocol> Http1First = [.. Enumerable.Reverse(DefaultProtocols)];
    private static readonly TimeSpan LingerTime = TimeSpan.FromSeconds(1);

    /// <summary>Returns the wait before each step of a connection's handshake, or null if there is none.</summary>
    public Func<bool, Task>? ScheduleOf(Socket socket)
    {
        // Members must be able to reconnect to each other however many clients do.
        IPAddress? client = (DualStack.Unmap(socket.RemoteEndPoint) as IPEndPoint)?.Address;
        return options.Resources is { } resources && listener.Purpose != "peer"
            ? isFirstStep => resources.ScheduleHandshakeAsync(client, isFirstStep)
            : null;
    }

    /// <summary>Authenticates a connection, on the thread pool.</summary>
    /// <param name="socket">The accepted socket.</param>
    /// <param name="ssl">The stream over that socket.</param>
    /// <param name="prefersHttp1">Whether a client that offers both HTTP versions gets HTTP/1.1.</param>
    /// <param name="waited">The time that the client took to send its first byte, which counts too.</param>
    /// <param name="stop">Cancels the handshake.</param>
    /// <returns>False when it is refused, which goes to the log.</returns>
    public async Task<bool> RunAsync(
        Socket socket, SslStream ssl, bool prefersHttp1, TimeSpan waited, CancellationToken stop)
    {
        await Task.Yield();
        EndPoint? remote = DualStack.Unmap(socket.RemoteEndPoint);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        TimeSpan timeout = options.HandshakeTimeout;
        limit.CancelAfter(timeout > waited ? timeout - waited : timeout);
        List<LogField> details = [];
        if (await RefuseAsync(socket, ssl, remote, prefersHttp1, details, limit.Token) is not { } reason)
        {
            return true;
        }

        stop.ThrowIfCancellationRequested();
        options.OnRejected?.Invoke(reason);
        options.Log.Warn(
            $"rejected connection on {listener.Purpose} endpoint",
            [("remote-addr", remote), ("server-name", ssl.TargetHostName), .. details, ("error", reason)]);

        // A socket that is closed with unread bytes is reset, and the client would not learn why.
        await using var rest = new NetworkStream(socket);
        socket.Shutdown(SocketShutdown.Send);
        limit.CancelAfter(LingerTime);
        await PollingThread.DiscardAsync(rest, limit.Token);
        return false;
    }

    private async Task<string?> RefuseAsync(
        Socket socket, SslStream ssl, EndPoint? remote, bool prefersHttp1, List<LogField> details,
        CancellationToken limit)
    {
        string? refused = null;
        try
        {
            SslServerAuthenticationOptions settings = await listener.Tls!(limit);
            settings.ApplicationProtocols ??= prefersHttp1 ? Http1First : DefaultProtocols;
            if (listener.RefuseClient is { } refuse)
            {
                settings.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                {
                    var presented = certificate as X509Certificate2;
                    refused = Describe(presented, refuse(presented, chain, errors));
                    if (refused is null && presented is not null)
                    {
                        listener.OnAccepted?.Invoke(socket, presented, chain);
                    }
                    else if (presented is not null)
                    {
                        listener.OnRefused?.Invoke(remote, presented, refused!);
                    }

                    return refused is null;
                };
            }

            await ssl.AuthenticateAsServerAsync(settings, limit);
            return ssl.RemoteCertificate is X509Certificate2 shown && listener.RefuseAddressAsync is { } refuseAddress
                ? Describe(shown, await refuseAddress(shown, (remote as IPEndPoint)?.Address, limit))
                : refused;
        }
        catch (Exception e)
        {
            return refused ?? (e is OperationCanceledException ? "TLS handshake timed out" : TlsFailureText.Of(e));
        }

        string? Describe(X509Certificate2? certificate, string? refusal)
        {
            details.AddRange(refusal is null ? [] : CertificateFields.Of(certificate));
            return refusal;
        }
    }
}
