namespace Netcd.Rpc.Connections;

/// <summary>A connection that this server serves itself, as <see cref="ConnectionManager"/> sees it. All but <see cref="RunAsync"/> may be called by any thread.</summary>
internal interface IHttpConnection
{
    /// <summary>Serves the connection until it ends and all its handlers have ended. Does not throw.</summary>
    Task RunAsync();

    /// <summary>Takes no new requests and closes when the open ones have ended.</summary>
    void Drain();

    /// <summary>Ends the open gRPC calls with an error.</summary>
    /// <param name="status">The error.</param>
    /// <param name="ifAll">If set, nothing ends unless all open requests call methods with matching names.</param>
    void EndCalls(RpcStatus status, Func<string, bool>? ifAll = null);

    /// <summary>Cuts the connection.</summary>
    void Abort();

    /// <summary>Enforces the time limits; called about once a second.</summary>
    /// <param name="now">A timestamp of the server's clock.</param>
    void CheckTime(long now);
}
