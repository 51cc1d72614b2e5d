using System.IO.Pipelines;

namespace Netcd.Rpc.Connections;

/// <summary>A connection without a socket: two pipes between a client and a server in this process.</summary>
internal static class InProcessConnection
{
    /// <summary>Makes both ends.</summary>
    /// <param name="options">Of each pipe; their default thresholds (64 KiB) provide back-pressure.</param>
    public static (Stream Client, Stream Server) Create(PipeOptions? options = null)
    {
        var toServer = new Pipe(options ?? PipeOptions.Default);
        var toClient = new Pipe(options ?? PipeOptions.Default);
        return (
            new DuplexPipeStream(new DuplexPipe(toClient.Reader, toServer.Writer)),
            new DuplexPipeStream(new DuplexPipe(toServer.Reader, toClient.Writer)));
    }
}
