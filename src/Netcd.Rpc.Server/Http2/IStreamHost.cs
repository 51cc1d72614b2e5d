using System.IO.Pipelines;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Http2.Frames;

namespace Netcd.Rpc.Http2;

/// <summary>
/// Carries a stream between its client and its handler: a connection, or a caller in this process. Thread-safe.
/// </summary>
internal interface IStreamHost
{
    IStreamDispatcher Dispatcher { get; }

    TimeProvider Clock { get; }

    IPEndPoint? RemoteEndPoint { get; }

    X509Certificate2? ClientCertificate { get; }

    bool IsTls { get; }

    /// <summary>The client's address as text; <c>@</c> for a client without one, as in Go.</summary>
    string Peer { get; }

    /// <summary>Lets the client send as many bytes again as the handler has examined.</summary>
    void ReturnCredit(Http2Stream stream, int count);

    /// <summary>Stops the client from sending a large request, without blocking its other streams.</summary>
    void HoldUpload(Http2Stream stream);

    /// <summary>Lets the client send the rest of a large request.</summary>
    void AdmitUpload(Http2Stream stream);

    /// <summary>Returns a task that completes when a handler may write, or null if it may now.</summary>
    Task? WaitForRoom(bool isPiece);

    /// <summary>Sends what a handler has flushed as far as the client's windows allow.</summary>
    ValueTask<FlushResult> FlushStream(Http2Stream stream);

    /// <summary>Lets a flush that waits end.</summary>
    void WakeWriter(Http2Stream stream);

    /// <summary>Lets the output leave although the dispatcher is not open for all requests.</summary>
    void ReleaseOutput();

    /// <summary>Ends the response. What was written before goes first.</summary>
    void EndResponse(Http2Stream stream, ResponseTrailers trailers);

    /// <summary>Ends a response whose status is all there is.</summary>
    void EndResponse(Http2Stream stream, ResponseHead head, ResponseTrailers trailers);

    /// <summary>Ends a stream immediately.</summary>
    void Reset(Http2Stream stream, Http2Error error);

    /// <summary>Ends all streams of this host immediately.</summary>
    void Abort();

    /// <summary>Reports that the handler has ended and does not use the stream any more.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="isReusable">Whether no other thread can still hold a reference to the stream's objects.</param>
    void HandlerEnded(Http2Stream stream, bool isReusable);
}
