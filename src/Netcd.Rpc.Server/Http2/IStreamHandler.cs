namespace Netcd.Rpc.Http2;

/// <summary>What answers a stream. Any thread may call these; they must not block.</summary>
internal interface IStreamHandler
{
    /// <summary>The client has reset the stream, or its connection is gone.</summary>
    void ClientLeft();

    /// <summary>Returns whether this is a gRPC call of a method with a matching name.</summary>
    bool IsCallOf(Func<string, bool> matches) => false;

    /// <summary>Ends a gRPC call with an error. Does nothing for other requests.</summary>
    void EndCall(RpcStatus status);
}
