using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Netcd.Rpc.Certificates;

namespace Netcd.Rpc.Client;

/// <summary>
/// Finds out what a server speaks that has hung up on a connection without a word, which both do: those that want TLS on clear text, and the
/// other way round.
/// </summary>
/// <param name="connect">Makes a connection.</param>
internal sealed class ProtocolProbe(Func<CancellationToken, ValueTask<Socket>> connect)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    /// <summary>Whether the server answers a TLS handshake, successful or not.</summary>
    /// <param name="host">Name of the server.</param>
    public async Task<bool> SpeaksTlsAsync(string host)
    {
        bool hasAnswered = false;
        await TryAsync(async (stream, limit) =>
        {
            using var tls = new SslStream(stream);
            SslClientAuthenticationOptions settings = SystemTrust.ForClient();
            settings.TargetHost = host;
            settings.RemoteCertificateValidationCallback = (_, _, _, _) => hasAnswered = true;
            await tls.AuthenticateAsClientAsync(settings, limit).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return hasAnswered;
    }

    /// <summary>Whether the server answers HTTP without TLS.</summary>
    public async Task<bool> SpeaksClearTextAsync()
    {
        byte[] answer = new byte[5];
        await TryAsync(async (stream, limit) =>
        {
            await stream.WriteAsync("HEAD / HTTP/1.0\r\n\r\n"u8.ToArray(), limit).ConfigureAwait(false);
            await stream.ReadExactlyAsync(answer, limit).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return answer.AsSpan().SequenceEqual("HTTP/"u8);
    }

    private async Task TryAsync(Func<NetworkStream, CancellationToken, Task> talk)
    {
        using var limit = new CancellationTokenSource(Limit);
        try
        {
            using var stream = new NetworkStream(await connect(limit.Token).ConfigureAwait(false), ownsSocket: true);
            await talk(stream, limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            // The answer so far decides.
        }
    }
}
