namespace Netcd.Rpc.Server;

/// <summary>The clients whose HTTP/2 connections a server accepts on the listeners that serve gRPC.</summary>
internal enum GrpcAccess
{
    All,

    /// <summary>Only those that send the <see cref="Wire.ClientMark"/>. The open calls of others may finish.</summary>
    NetcdOnly,

    /// <summary>None. Open calls end with <see cref="RpcServerOptions.ShutdownStatus"/>.</summary>
    None,
}
