using System.Buffers;
using Google.Protobuf;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Calls;

// What handlers and interceptors do with the messages of a call.
internal sealed partial class RpcCall
{
    /// <summary>Bytes in front of each message.</summary>
    public const int MessageGap = MessageFrame.PrefixSize;

    /// <summary>The request bytes that have arrived and are still in memory. Other threads get an estimate.</summary>
    public int BufferedRequestBytes => _stream.Input.Length;

    /// <summary>Bytes of the last request message after decompression, for <see cref="RpcInterceptor.OnMessageReceived"/>.</summary>
    public int ReceivedMessageSize => _request.MessageSize;

    /// <summary>
    /// The last request message where it lies, for interceptors; of a unary call until <see cref="RpcInterceptor.OnCompleted"/> has returned.
    /// Empty when none has arrived.
    /// </summary>
    public ReadOnlySequence<byte> ReceivedMessage => _request.Message;

    /// <summary>Bytes of the last response message, for <see cref="RpcInterceptor.OnMessageSent"/>; of several alike, of each.</summary>
    public int SentMessageSize => _response.MessageSize;

    /// <summary>How many messages <see cref="RpcInterceptor.OnMessageSent"/> is called for: more than one after <see cref="BeginMessages"/>.</summary>
    public int SentMessages => _response.MessageCount;

    /// <summary>
    /// The response message, only while <see cref="RpcInterceptor.OnMessageSent"/> runs; of one written by <see cref="WriteInPiecesAsync"/>
    /// its <see cref="IMessagePieces.Summary"/>, or else the last piece.
    /// </summary>
    public ReadOnlySpan<byte> SentMessage => _response.Message;

    /// <summary>
    /// How many bytes to write before the next <see cref="DrainAsync"/>, so that little waits for a slow client. It is
    /// between 8 and 64 KiB, depending on the client's window and the server's memory.
    /// </summary>
    public int SendRoom => _settings.Output.RoomOf(_stream);

    /// <summary>Whether at least one message or the headers have been written.</summary>
    public bool HasResponseStarted => _response.HasStarted;

    /// <summary>
    /// The next request message of a stream, or its end. Reading gives the client's window back, so a handler that does not read holds
    /// the client up.
    /// </summary>
    /// <exception cref="RpcException">The client broke the protocol or a limit; let it pass through.</exception>
    /// <exception cref="OperationCanceledException">The call is over: see <see cref="Cancellation"/>.</exception>
    public ValueTask<RpcMessage> ReadAsync() => _request.ReadAsync();

    /// <summary>
    /// Does the same as <see cref="ReadAsync"/>, but if the call ends during the wait, it sets the outcome and returns
    /// the end. Clients end some streams only in that way, and an exception costs more than the rest of such a call.
    /// </summary>
    public ValueTask<RpcMessage> ReadUntilOverAsync() => _request.ReadAsync(endsQuietly: true);

    /// <summary>Adds a response header. Only before the first message; later calls have no effect.</summary>
    /// <param name="name">Lower-case name; ending in <c>-bin</c> the value must be base64.</param>
    /// <param name="value">Printable ASCII.</param>
    public void AddHeader(string name, string value) => _response.AddHeader(name, value);

    /// <summary>Adds a header to the end of the response.</summary>
    /// <inheritdoc cref="AddHeader"/>
    public void AddTrailer(string name, string value) => _response.AddTrailer(name, value);

    /// <summary>
    /// Begins a response message of known size: the caller fills the span and calls <see cref="EndMessage()"/>. Nothing is sent before
    /// <see cref="FlushAsync"/> or the end of the call. On a call that is over the span goes nowhere.
    /// </summary>
    /// <param name="size">Bytes of the message; or an upper bound, when <see cref="EndMessage(int)"/> follows.</param>
    /// <exception cref="RpcException">The message is above the send limit.</exception>
    public Span<byte> BeginMessage(int size) => _response.BeginMessage(size);

    /// <summary>Ends a message whose size was exactly the one given to <see cref="BeginMessage"/>.</summary>
    public void EndMessage() => _response.EndMessage();

    /// <summary>Ends a message.</summary>
    /// <param name="written">Bytes of the message, at most the size given to <see cref="BeginMessage"/>.</param>
    public void EndMessage(int written) => _response.EndMessage(written);

    /// <summary>
    /// Begins several response messages of one size: the caller fills the span and calls <see cref="EndMessages"/>, otherwise as
    /// <see cref="BeginMessage"/>. In front of each message are <see cref="MessageGap"/> bytes that are not the caller's.
    /// </summary>
    /// <param name="count">How many, at least one.</param>
    /// <param name="size">Bytes of each.</param>
    public Span<byte> BeginMessages(int count, int size) => _response.BeginMessages(count, size);

    /// <summary>Ends the messages, with the values given to <see cref="BeginMessages"/>.</summary>
    public void EndMessages(int count, int size) => _response.EndMessages(count, size);

    /// <summary>Appends a message to the response without sending it yet.</summary>
    public void Write(ReadOnlySpan<byte> message)
    {
        message.CopyTo(BeginMessage(message.Length));
        EndMessage();
    }

    /// <summary>Appends a Protobuf message to the response without sending it yet.</summary>
    public void Write(IMessage message)
    {
        int size = message.CalculateSize();
        message.WriteTo(BeginMessage(size)[..size]);
        EndMessage();
    }

    /// <summary>
    /// Sends what has been written (the headers, when nothing has been) and waits until the client's window and the response buffer
    /// have room again. One flush may follow many messages.
    /// </summary>
    /// <exception cref="OperationCanceledException">The call is over: see <see cref="Cancellation"/>.</exception>
    public ValueTask FlushAsync() => _response.FlushAsync();

    /// <summary>Does the same as <see cref="FlushAsync"/>, and also waits while the stream's window is full.</summary>
    /// <exception cref="OperationCanceledException">The call is over: see <see cref="Cancellation"/>.</exception>
    public ValueTask DrainAsync() => _response.FlushAsync(drains: true);

    /// <summary>Sends a message and waits for room, see <see cref="FlushAsync"/>.</summary>
    /// <exception cref="OperationCanceledException">The call is over: see <see cref="Cancellation"/>.</exception>
    public ValueTask WriteAsync(ReadOnlySpan<byte> message)
    {
        Write(message);
        return FlushAsync();
    }

    /// <summary>
    /// Sends a message that is made while it is sent: each piece when the client's window and the transport have room for it. On a call that
    /// ends meanwhile the rest is not made, and the stream is reset: trailers behind a part of a message would make a broken one of it.
    /// </summary>
    /// <param name="size">Bytes of all pieces together.</param>
    /// <param name="pieces">Makes them, one at a time.</param>
    /// <exception cref="RpcException">The message is above the send limit.</exception>
    public ValueTask WriteInPiecesAsync(long size, IMessagePieces pieces) => _response.WriteInPiecesAsync(size, pieces);

    /// <summary>
    /// Returns a task that completes when the client has read enough of the responses on its connection, or null if it
    /// has. Wait for it before you produce a response, so that a slow client cannot fill the memory.
    /// </summary>
    public Task? WaitForConnection() => _connection.WaitForRoom(isPiece: false);

    internal void OnMessageReceived()
    {
        foreach (RpcInterceptor interceptor in _interceptors)
        {
            interceptor.OnMessageReceived(this);
        }
    }

    internal void OnMessageSent()
    {
        foreach (RpcInterceptor interceptor in _interceptors)
        {
            interceptor.OnMessageSent(this);
        }
    }
}
