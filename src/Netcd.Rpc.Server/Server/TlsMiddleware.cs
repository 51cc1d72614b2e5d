using System.IO.Pipelines;
using System.Net.Security;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Netcd.Rpc.Connections;

namespace Netcd.Rpc.Server;

/// <summary>Decrypts for Kestrel a connection of HTTP/1.1 whose handshake is done.</summary>
internal sealed class TlsMiddleware(ConnectionDelegate next)
{
    public async Task OnConnectionAsync(ConnectionContext connection)
    {
        IDuplexPipe plain = connection.Transport;
        await using SslStream ssl = connection.Features.GetRequiredFeature<SslStream>();
        var features = new TlsConnection(ssl);
        connection.Features.Set<ITlsConnectionFeature>(features);
        connection.Features.Set<ITlsApplicationProtocolFeature>(features);
        connection.Features.Set<ITlsHandshakeFeature>(null);

        // With zero-byte reads, a connection holds no buffers while it waits for its client. Larger writes would need
        // fewer system calls, but about 25 KiB more for each connection.
        var decrypted = new DuplexPipe(
            PipeReader.Create(ssl, new StreamPipeReaderOptions(leaveOpen: true, useZeroByteReads: true)),
            PipeWriter.Create(ssl, new StreamPipeWriterOptions(leaveOpen: true)));
        try
        {
            connection.Transport = decrypted;
            await next(connection);
        }
        finally
        {
            connection.Transport = plain;
            await decrypted.Input.CompleteAsync();
            await decrypted.Output.CompleteAsync();
        }
    }
}
