using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Client;

/// <summary>
/// A connection with TLS that reports to its <see cref="Connector"/> whether the server answers: since version 1.3 a client's certificate is
/// refused only after the client's handshake has ended.
/// </summary>
internal sealed class TlsStream(Stream below, Connector owner, X509Certificate? certificate) : SslStream(below)
{
    private bool _hasAnswer;
    private bool _hasWritten;

    private string Hint => certificate switch
    {
        null => "; it may want a client certificate (--cert and --key)",
        X509Certificate2 { NotAfter: var end } when end < DateTime.Now =>
            $"; the client certificate (--cert) expired at {end.ToUniversalTime():u}, so issue a new one",
        X509Certificate2 { NotBefore: var start } when start > DateTime.Now =>
            $"; the client certificate (--cert) is not valid before {start.ToUniversalTime():u}, so check the clocks",
        _ => "; it may not accept the client certificate (--cert), so check that you have the current one",
    };

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _hasAnswer ? base.ReadAsync(buffer, cancellationToken) : FirstAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        (buffer, _hasWritten) = (_hasWritten ? buffer : ClientMark.AddTo(buffer), true);
        return base.WriteAsync(buffer, cancellationToken);
    }

    /// <summary>The server does not speak TLS.</summary>
    public static HandshakeException ClearText(Exception e) => new("the server speaks clear text, not TLS: use http://", isLasting: true, e);

    /// <summary>Explains a failed handshake, or a connection closed right after it.</summary>
    public HandshakeException Explain(Exception e)
    {
        string reason = TlsFailureText.Of(e);
        return reason == TlsFailureText.NoTls ? ClearText(e)
            : reason.StartsWith(TlsFailureText.Remote, StringComparison.Ordinal) ? new(reason + Hint, isLasting: true, e)
            : new(reason, isLasting: e is AuthenticationException && e.GetBaseException() is not IOException, e);
    }

    protected override void Dispose(bool disposing)
    {
        owner.Closed();
        base.Dispose(disposing);
    }

    private async ValueTask<int> FirstAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        int count;
        try
        {
            count = await base.ReadAsync(buffer, cancellation).ConfigureAwait(false);
        }
        catch (IOException e)
        {
            HandshakeException why = Explain(e);
            if (why.IsLasting)
            {
                owner.Refused(why);
            }
            else
            {
                owner.HungUp(Hint);
            }

            throw;
        }

        // The runtime first reads with an empty buffer, to wait for data.
        if (count > 0)
        {
            _hasAnswer = true;
            owner.Forget();
        }
        else if (!buffer.IsEmpty)
        {
            owner.HungUp(Hint);
        }

        return count;
    }
}
