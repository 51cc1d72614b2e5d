using System.Net;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Http2;
using Netcd.Rpc.Http2.Hpack;

namespace Netcd.Rpc.Calls;

/// <summary>
/// One call at the server. Belongs to its handler: one task may read and one may write at the same time;
/// <see cref="Cancellation"/>, <see cref="Abort"/> and the read-only properties may be used from any thread while the call lasts.
/// Objects of unary calls are used again for the next call: keep none beyond the handler.
/// </summary>
internal sealed partial class RpcCall : IStreamHandler
{
    private readonly Http2Stream _stream;
    private readonly IStreamHost _connection;
    private readonly CallSettings _settings;
    private readonly CallLifetime _lifetime;
    private readonly RequestReader _request;
    private readonly ResponseWriter _response;
    private RpcMethod? _method;
    private RpcStatus _status;
    private RpcInterceptor[] _interceptors = [];
    private int _interceptorsStarted;

    internal RpcCall(Http2Stream stream, CallSettings settings)
    {
        _stream = stream;
        _connection = stream.Connection;
        _settings = settings;
        _lifetime = new CallLifetime(this, stream, settings);
        _request = new RequestReader(this, stream, _lifetime, settings);
        _response = new ResponseWriter(this, stream, _lifetime, settings);
    }

    /// <summary>The method called. Calls of <see cref="RpcServiceTable.Unknown"/> have none: see <see cref="Path"/>.</summary>
    public RpcMethod Method => _method!;

    /// <summary>Path as the client sent it.</summary>
    public string Path => _stream.Head.Path;

    /// <summary>The server as the client calls it: host and port; empty when it did not say.</summary>
    public string Authority => _stream.Head.Authority;

    /// <summary>Free for interceptors and handlers, for example the authenticated user.</summary>
    public object? State { get; set; }

    /// <summary>An object that a handler keeps for later calls. Unlike <see cref="State"/>, it is not reset.</summary>
    public object? Reusable { get; set; }

    /// <summary>Timestamp of the server's clock at which the call began.</summary>
    public long StartTimestamp { get; private set; }

    /// <summary><see cref="StartTimestamp"/> plus the time for which the call has waited for admission.</summary>
    public long AdmittedTimestamp { get; private set; }

    /// <summary>Outcome as known so far; success until something fails.</summary>
    public RpcStatus Status => _lifetime.EndedBy?.Status ?? _status;

    /// <summary>Whether the client set a deadline.</summary>
    public bool HasDeadline => _lifetime.HasDeadline;

    /// <summary>Time left until the deadline, at least zero; <see cref="Timeout.InfiniteTimeSpan"/> without a deadline.</summary>
    public TimeSpan TimeRemaining => _lifetime.TimeRemaining;

    /// <summary>
    /// Cancelled when the client gives up, its connection breaks, the deadline passes or the call is aborted. Made at the first use:
    /// a handler that waits only for a bounded time needs none.
    /// </summary>
    public CancellationToken Cancellation => _lifetime.Cancellation;

    /// <summary>Whether the client has left, the deadline has passed or the call was aborted.</summary>
    public bool IsOver => _lifetime.IsOver || _stream.IsOver;

    /// <summary>Whether the connection uses TLS.</summary>
    public bool IsTls => _connection.IsTls;

    /// <summary>The client's verified certificate; null without TLS or without a certificate.</summary>
    public X509Certificate2? ClientCertificate => _connection.ClientCertificate;

    /// <summary>The client's address; null for a unix socket.</summary>
    public IPAddress? RemoteAddress => _connection.RemoteEndPoint?.Address;

    /// <summary>The client's address as text, <c>ip:port</c>; <c>@</c> for a unix socket, as in Go.</summary>
    public string Peer => _connection.Peer;

    /// <summary>What the client shows of its login: the metadata <c>token</c>, else <c>authorization</c>; null when it sent neither.</summary>
    public string? Credentials => _stream.Head.Token ?? _stream.Head.Authorization;

    /// <summary>
    /// For how long at most the error of a refused stream waits until the client has begun to send. Set it only
    /// together with an error that keeps the handler from running.
    /// </summary>
    internal TimeSpan RefusalDelay { get; set; }

    /// <summary>Metadata by lower-case name: the first value, or null when the client did not send it. Does not allocate.</summary>
    public string? GetMetadata(string name)
    {
        foreach (ref readonly HeaderField field in _stream.Head.Fields)
        {
            if (field.Name == name)
            {
                return field.Value;
            }
        }

        return null;
    }

    /// <summary>Sets the outcome to an error. The response ends with it when the handler ends; the first error stays.</summary>
    /// <param name="code">Not <see cref="RpcStatusCode.OK"/>.</param>
    /// <param name="message">Text for the client.</param>
    public void Fail(RpcStatusCode code, string message) => Fail(new RpcStatus(code, message));

    /// <summary>Sets the outcome to an error. The response ends with it when the handler ends; the first error stays.</summary>
    public void Fail(RpcStatus status)
    {
        if (_status.IsOK)
        {
            _status = status;
        }
    }

    /// <summary>
    /// Ends the call now with an error, for example because the member has lost its leader. Has no effect on a call that is over.
    /// The handler learns of it by <see cref="Cancellation"/>; what it still writes is dropped. Any thread.
    /// </summary>
    public void Abort(RpcStatusCode code, string message) => _lifetime.Abort(new RpcStatus(code, message));

    /// <summary>Counts a later wait in a queue as a wait for admission.</summary>
    public void AddAdmissionTime(TimeSpan wait) =>
        AdmittedTimestamp += (long)(wait.TotalSeconds * _settings.Clock.TimestampFrequency);

    /// <summary>The client has left: there is nobody to answer.</summary>
    void IStreamHandler.ClientLeft() => _lifetime.Cancel();

    void IStreamHandler.EndCall(RpcStatus status) => _lifetime.Abort(status, endsConnection: true);

    bool IStreamHandler.IsCallOf(Func<string, bool> matches) => _method is { } method && matches(method.Name);

    /// <summary>Ends the response before the handler has. For <see cref="CallLifetime"/>, which has claimed it.</summary>
    internal void AbortResponse(AbortReason reason) => _response.Abort(reason);
}
