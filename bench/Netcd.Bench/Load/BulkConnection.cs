using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Google.Protobuf;
using Netcd.Bench.Load;

namespace Netcd.Bench;

/// <summary>
/// One HTTP/2 connection for gRPC that costs the load generator very little. It reads on its own thread, has receive
/// windows of 2 GB, and does not decode response headers. Only one thread at a time may start calls.
/// </summary>
internal sealed class BulkConnection : IDisposable
{
    private const int FrameHeaderSize = 9;
    private const int LargestFrame = 16_384;
    private const int LargestWindow = int.MaxValue;
    private const int DefaultWindow = 65_535;
    private const int WriteSize = 256 * 1024;
    private const int SettingSize = 6;
    private const ushort InitialWindowSetting = 4;
    private const byte EndStream = 1;
    private const byte Ack = 1;
    private const byte EndHeaders = 4;

    private readonly Stream _transport;
    private readonly Lock _writing = new();
    private readonly ArrayBufferWriter<byte> _unsent = new();
    private readonly ConcurrentDictionary<int, BulkStream> _streams = new();
    private readonly RequestHeaders _headers;
    private readonly List<BulkStream> _uploads = [];
    private int _initialStreamWindow = DefaultWindow;
    private int _received;
    private int _nextStream = 1;
    private int _sendWindow = DefaultWindow;

    /// <summary>Connects, with TLS if it has settings for that, and sends the connection preface.</summary>
    public BulkConnection(IPEndPoint server, SslClientAuthenticationOptions? tls = null)
    {
        _headers = new RequestHeaders(server.ToString(), isTls: tls is not null);
        var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect(server);
        _transport = new NetworkStream(socket, ownsSocket: true);
        if (tls is not null)
        {
            var secure = new SslStream(_transport);
            secure.AuthenticateAsClient(tls);
            _transport = secure;
        }

        Span<byte> window = stackalloc byte[SettingSize];
        BinaryPrimitives.WriteUInt16BigEndian(window, InitialWindowSetting);
        BinaryPrimitives.WriteInt32BigEndian(window[2..], LargestWindow);
        _unsent.Write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8);
        SendFrame(FrameKind.Settings, 0, 0, window);
        BinaryPrimitives.WriteInt32BigEndian(window, LargestWindow - DefaultWindow);
        SendFrame(FrameKind.WindowUpdate, 0, 0, window[..4]);
    }

    private enum FrameKind : byte
    {
        Data = 0,
        Headers = 1,
        Reset = 3,
        Settings = 4,
        Ping = 6,
        GoAway = 7,
        WindowUpdate = 8,
    }

    /// <summary>Why the connection has ended, or null. A call that fails ends it.</summary>
    public string? Failure { get; private set; }

    /// <summary>Whether the server's flow control window has room for another call.</summary>
    public bool HasRoom => Volatile.Read(ref _sendWindow) >= LargestFrame;

    /// <summary>Opens a stream.</summary>
    /// <param name="path">Path of the method.</param>
    /// <param name="received">Receives each message on the reading thread.</param>
    public BulkStream OpenStream(string path, BulkStream.Receiver received)
    {
        BulkStream stream = Add(received, isUnary: false);
        SendFrame(FrameKind.Headers, EndHeaders, stream.Id, _headers.Encode(path, hasDeadline: false));
        return stream;
    }

    /// <summary>Queues a call until the next <see cref="Flush"/>. Check <see cref="HasRoom"/> first.</summary>
    /// <param name="path">Path of the method.</param>
    /// <param name="request">The request, which must fit into one frame.</param>
    /// <param name="received">Receives each response message on the reading thread.</param>
    public void Call(string path, IMessage request, BulkStream.Receiver received)
    {
        int id = Add(received, isUnary: true).Id;
        int size = request.CalculateSize();
        ReadOnlySpan<byte> headers = _headers.Encode(path, hasDeadline: true);
        lock (_writing)
        {
            headers.CopyTo(QueueFrame(FrameKind.Headers, EndHeaders, id, headers.Length));
            Span<byte> data = QueueFrame(FrameKind.Data, EndStream, id, BulkStream.MessageHeaderSize + size);
            data[0] = 0;
            BinaryPrimitives.WriteInt32BigEndian(data[1..], size);
            request.WriteTo(data[BulkStream.MessageHeaderSize..]);
        }
    }

    /// <summary>
    /// Starts a unary call of any size, which the reading thread sends as flow control allows. Call this method only
    /// before <see cref="Start"/> or from a receiver.
    /// </summary>
    /// <param name="path">Path of the method.</param>
    /// <param name="request">The request with gRPC's prefix. It must not change until the response arrives.</param>
    /// <param name="received">Receives the response on the reading thread.</param>
    public BulkStream Upload(string path, ReadOnlyMemory<byte> request, BulkStream.Receiver received)
    {
        BulkStream stream = Add(received, isUnary: true);
        stream.Unsent = request;
        _uploads.Add(stream);
        ReadOnlySpan<byte> headers = _headers.Encode(path, hasDeadline: true);
        lock (_writing)
        {
            headers.CopyTo(QueueFrame(FrameKind.Headers, EndHeaders, stream.Id, headers.Length));
        }

        return stream;
    }

    /// <summary>Sends the queued calls in one write.</summary>
    public void Flush()
    {
        lock (_writing)
        {
            if (_unsent.WrittenCount > 0)
            {
                _transport.Write(_unsent.WrittenSpan);
                _unsent.ResetWrittenCount();
            }
        }
    }

    /// <summary>Starts reading.</summary>
    public void Start() => new Thread(ReadAll) { IsBackground = true, Name = "bulk reader" }.Start();

    /// <summary>Closes the connection, which ends its streams.</summary>
    public void Dispose() => _transport.Dispose();

    internal void SendData(int stream, ReadOnlySpan<byte> data) => SendFrame(FrameKind.Data, 0, stream, data);

    private BulkStream Add(BulkStream.Receiver received, bool isUnary)
    {
        var stream = new BulkStream(this, _nextStream, received) { IsUnary = isUnary };
        _streams[_nextStream] = stream;
        _nextStream += 2;
        return stream;
    }

    private void ReadAll()
    {
        byte[] buffer = new byte[4 * LargestFrame];
        int length = 0;
        string end = "the server closed the connection";
        try
        {
            SendUploads();
            for (int count; (count = _transport.Read(buffer.AsSpan(length))) > 0;)
            {
                length += count;
                int taken = TakeFrames(buffer.AsSpan(0, length));
                buffer.AsSpan(taken, length - taken).CopyTo(buffer);
                length -= taken;
                SendUploads();
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or InvalidDataException)
        {
            end = e.Message;
        }

        Failure = end;
        foreach (BulkStream stream in _streams.Values)
        {
            stream.Fail(end);
        }
    }

    private void SendUploads()
    {
        if (_uploads.Count == 0)
        {
            return;
        }

        lock (_writing)
        {
            foreach (BulkStream stream in _uploads)
            {
                while (NextFrameSize(stream) is > 0 and var size)
                {
                    byte flags = size == stream.Unsent.Length ? EndStream : default;
                    stream.Unsent.Span[..size].CopyTo(QueueFrame(FrameKind.Data, flags, stream.Id, size));
                    stream.Unsent = stream.Unsent[size..];
                    stream.SendCredit -= size;
                    if (_unsent.WrittenCount >= WriteSize)
                    {
                        Flush();
                    }
                }
            }

            _uploads.RemoveAll(static stream => stream.Unsent.IsEmpty);
            Flush();
        }
    }

    private int NextFrameSize(BulkStream stream) => Math.Min(
        Math.Min(stream.Unsent.Length, LargestFrame), Math.Min(_sendWindow, _initialStreamWindow + stream.SendCredit));

    private void TakeSettings(ReadOnlySpan<byte> settings)
    {
        for (; !settings.IsEmpty; settings = settings[SettingSize..])
        {
            if (BinaryPrimitives.ReadUInt16BigEndian(settings) == InitialWindowSetting)
            {
                _initialStreamWindow = BinaryPrimitives.ReadInt32BigEndian(settings[2..]);
            }
        }
    }

    private int TakeFrames(Span<byte> bytes)
    {
        int at = 0;
        while (bytes.Length - at >= FrameHeaderSize)
        {
            Span<byte> header = bytes[at..];
            int length = (header[0] << 16) | (header[1] << 8) | header[2];
            if (header.Length < FrameHeaderSize + length)
            {
                break;
            }

            int stream = BinaryPrimitives.ReadInt32BigEndian(header[5..]) & int.MaxValue;
            Take((FrameKind)header[3], header[4], stream, header.Slice(FrameHeaderSize, length));
            at += FrameHeaderSize + length;
        }

        return at;
    }

    private void Take(FrameKind kind, byte flags, int stream, ReadOnlySpan<byte> payload)
    {
        switch (kind)
        {
            case FrameKind.Data:
                BulkStream receiver = _streams[stream];
                receiver.Take(payload);
                receiver.Received = RefillWindow(stream, receiver.Received + payload.Length);
                _received = RefillWindow(0, _received + payload.Length);
                break;
            case FrameKind.WindowUpdate when stream == 0:
                Interlocked.Add(ref _sendWindow, BinaryPrimitives.ReadInt32BigEndian(payload));
                break;
            case FrameKind.WindowUpdate when _streams.TryGetValue(stream, out BulkStream? sender):
                sender.SendCredit += BinaryPrimitives.ReadInt32BigEndian(payload);
                break;
            case FrameKind.Settings when (flags & Ack) == 0:
                TakeSettings(payload);
                SendFrame(FrameKind.Settings, Ack, 0, []);
                break;
            case FrameKind.Ping when (flags & Ack) == 0:
                SendFrame(FrameKind.Ping, Ack, 0, payload);
                break;
            case FrameKind.Headers when (flags & EndStream) != 0 && _streams[stream].IsAnswered:
                _streams.TryRemove(stream, out _);
                break;
            case FrameKind.Headers when (flags & EndStream) != 0:
            case FrameKind.Reset when _streams.ContainsKey(stream):
            case FrameKind.GoAway:
                throw new InvalidDataException($"the server ended stream {stream} ({kind})");
        }
    }

    /// <summary>Refills a receive window once half of it is used, and returns the bytes that remain used.</summary>
    private int RefillWindow(int stream, int used)
    {
        if (used < LargestWindow / 2)
        {
            return used;
        }

        Span<byte> increment = stackalloc byte[4];
        BinaryPrimitives.WriteInt32BigEndian(increment, used);
        SendFrame(FrameKind.WindowUpdate, 0, stream, increment);
        return 0;
    }

    private void SendFrame(FrameKind kind, byte flags, int stream, ReadOnlySpan<byte> payload)
    {
        lock (_writing)
        {
            payload.CopyTo(QueueFrame(kind, flags, stream, payload.Length));
            Flush();
        }
    }

    /// <returns>The payload, for the caller to fill.</returns>
    private Span<byte> QueueFrame(FrameKind kind, byte flags, int stream, int length)
    {
        Interlocked.Add(ref _sendWindow, kind == FrameKind.Data ? -length : 0);
        Span<byte> frame = _unsent.GetSpan(FrameHeaderSize + length);
        BinaryPrimitives.WriteInt32BigEndian(frame, (length << 8) | (byte)kind);
        frame[4] = flags;
        BinaryPrimitives.WriteInt32BigEndian(frame[5..], stream);
        _unsent.Advance(FrameHeaderSize + length);
        return frame.Slice(FrameHeaderSize, length);
    }
}
