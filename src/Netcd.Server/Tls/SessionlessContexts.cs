using System.Net.Security;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Authentication;
using Netcd.Rpc;
using Netcd.Rpc.Certificates;

namespace Netcd.Server.Tls;

/// <summary>Lets connections share an OpenSSL context without being able to resume a session. Thread-safe.</summary>
/// <remarks>
/// .NET reuses a context only if resumption is allowed. But a resumed session lacks the client's intermediate
/// certificates, and issuing tickets costs more than a new context. This class therefore makes .NET cache the context
/// of a certificate, and turns off its sessions in OpenSSL. Where that is impossible, each connection gets its own.
/// </remarks>
internal sealed class SessionlessContexts(SslProtocols versions)
{
    // These are SSL_OP_NO_TICKET, SSL_CTRL_SET_SESS_CACHE_MODE and SSL_SESS_CACHE_NO_INTERNAL.
    private const ulong NoTickets = 0x4000;
    private const int SetCacheMode = 44;
    private const int NoCache = 0x300;

    // .NET keeps a cached context for as long as one of its connections is open.
    private readonly ConditionalWeakTable<SslStreamCertificateContext, Lazy<SslStream?>> _holders = [];

    private delegate nint GetContext(nint connection);

    private delegate ulong SetOptions(nint context, ulong options);

    private delegate int SetTicketCount(nint context, nuint count);

    private delegate nint Control(nint context, int command, nint number, nint pointer);

    /// <summary>Returns whether connections with ALPN and this certificate can safely use .NET's cache.</summary>
    public bool TryPrepare(SslStreamCertificateContext certificate) =>
        OperatingSystem.IsLinux() && Environment.Is64BitProcess && Environment.Version.Major == 10
        && _holders.GetValue(certificate, added => new(() => Prepare(added))).Value is not null;

    private static bool TryEndSessions(SslStream stream)
    {
        nint library = OpenSslLibrary.Find("libssl");
        FieldInfo? field =
            typeof(SslStream).GetField("_securityContext", BindingFlags.Instance | BindingFlags.NonPublic);
        if (field?.GetValue(stream) is not SafeHandle { IsInvalid: false, IsClosed: false } connection
            || connection.GetType().Name != "SafeSslHandle"
            || OpenSslLibrary.Function<GetContext>(library, "SSL_get_SSL_CTX") is not { } getContext
            || OpenSslLibrary.Function<SetOptions>(library, "SSL_CTX_set_options") is not { } setOptions
            || OpenSslLibrary.Function<SetTicketCount>(library, "SSL_CTX_set_num_tickets") is not { } setTicketCount
            || OpenSslLibrary.Function<Control>(library, "SSL_CTX_ctrl") is not { } control)
        {
            return false;
        }

        nint context = getContext(connection.DangerousGetHandle());
        control(context, SetCacheMode, NoCache, 0);
        return (setOptions(context, NoTickets) & NoTickets) != 0 && setTicketCount(context, 0) == 1;
    }

    private SslStream? Prepare(SslStreamCertificateContext certificate)
    {
        // .NET finds a cached context by the certificates, the versions and whether there is ALPN.
        var settings = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = certificate,
            EnabledSslProtocols = versions,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            AllowTlsResume = true,
        };
        if (LoopbackHandshake.Failure(settings, out SslStream holder) is null && TryEndSessions(holder))
        {
            return holder;
        }

        holder.Dispose();
        return null;
    }
}
