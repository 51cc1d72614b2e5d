using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Connections;

namespace Netcd.Rpc.Certificates;

/// <summary>A handshake in memory, which shows whether the system's TLS library can use a certificate.</summary>
internal static class LoopbackHandshake
{
    // Both ends run on the calling thread. A writer never pauses, because its reader may already have failed.
    private static readonly PipeOptions Inline = new(
        readerScheduler: PipeScheduler.Inline,
        writerScheduler: PipeScheduler.Inline,
        pauseWriterThreshold: 0,
        useSynchronizationContext: false);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns null if a server can use the certificate, and otherwise the library's reason.</summary>
    public static string? Failure(SslStreamCertificateContext certificate, SslProtocols versions = SslProtocols.None)
    {
        (Stream asking, Stream answering) = InProcessConnection.Create(Inline);
        using var server = new SslStream(answering);
        using var client = new SslStream(asking);

        // Without resumption, .NET neither uses nor keeps a cached context, which could have another key or chain.
        Task<string?> served = EndAsync(server, () => server.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions
            {
                ServerCertificateContext = certificate,
                EnabledSslProtocols = versions,
                AllowTlsResume = false,
            }));
        Task<string?> asked = EndAsync(client, () => client.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = "localhost",
                EnabledSslProtocols = versions,
                AllowTlsResume = false,
                CertificateChainPolicy = new X509ChainPolicy
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    RevocationMode = X509RevocationMode.NoCheck,
                    DisableCertificateDownloads = true,
                },
                RemoteCertificateValidationCallback = static (_, _, _, _) => true,
            }));
        Task<string?[]> both = Task.WhenAll(served, asked);
        return Task.WaitAny([both], Timeout) < 0
            ? "a trial handshake did not finish"
            : Array.Find(both.GetAwaiter().GetResult(), static failure => failure is not null);
    }

    private static async Task<string?> EndAsync(SslStream end, Func<Task> handshake)
    {
        try
        {
            await handshake().ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (
            e is AuthenticationException or IOException or InvalidOperationException or CryptographicException)
        {
            // The other end must not wait for this one.
            await end.DisposeAsync().ConfigureAwait(false);
            return e.GetBaseException().Message.TrimEnd('.');
        }
    }
}
