using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http2.Frames;
using Netcd.Rpc.Http2.Hpack;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Http2;

/// <summary>Writes the server's frames one after the other into the connection's output. Under the connection's lock.</summary>
internal sealed class FrameWriter
{
    private readonly FrameBuffer _output = new();
    private readonly HeaderWriter _headers;

    public FrameWriter() => _headers = new HeaderWriter(_output);

    /// <summary>Bytes that wait for the transport.</summary>
    public int Length => _output.Length;

    /// <summary>Moves everything into an empty buffer.</summary>
    public void MoveTo(FrameBuffer target) => _output.Swap(target);

    /// <summary>Drops everything.</summary>
    public void Clear() => _output.Clear();

    /// <summary>The table for compressed headers that the client offers.</summary>
    public void SetHeaderTableSize(uint size) => _headers.SetTableSize(size);

    /// <summary>The server's SETTINGS and its window, the first frames of a connection.</summary>
    public void WritePreface(HttpServerOptions options)
    {
        bool isLimited = options.MaxConcurrentStreams < int.MaxValue;
        Span<byte> settings = _output.AppendFrame(FrameType.Settings, 0, 0, FrameReader.SettingSize * (isLimited ? 3 : 2));
        WriteSetting(settings, Setting.InitialWindowSize, ReceiveWindow.DefaultSize);
        WriteSetting(settings[FrameReader.SettingSize..], Setting.MaxHeaderListSize, RequestHead.MaxSize);
        if (isLimited)
        {
            WriteSetting(settings[(2 * FrameReader.SettingSize)..], Setting.MaxConcurrentStreams, options.MaxConcurrentStreams);
        }

        if (options.ConnectionWindowSize > ReceiveWindow.DefaultSize)
        {
            WriteWindowUpdate(0, options.ConnectionWindowSize - ReceiveWindow.DefaultSize);
        }
    }

    public void AcknowledgeSettings() => _output.AppendFrame(FrameType.Settings, FrameHeader.Ack, 0, 0);

    public void WritePing() => _output.AppendFrame(FrameType.Ping, 0, 0, sizeof(long)).Clear();

    public void AcknowledgePing(ReadOnlySpan<byte> payload) => payload.CopyTo(_output.AppendFrame(FrameType.Ping, FrameHeader.Ack, 0, payload.Length));

    /// <summary>Lets the client send more, on a stream or (0) on the connection.</summary>
    public void WriteWindowUpdate(int streamId, int more) =>
        BinaryPrimitives.WriteInt32BigEndian(_output.AppendFrame(FrameType.WindowUpdate, 0, streamId, sizeof(int)), more);

    public void WriteReset(int streamId, Http2Error error) =>
        BinaryPrimitives.WriteInt32BigEndian(_output.AppendFrame(FrameType.ResetStream, 0, streamId, sizeof(int)), (int)error);

    public void WriteGoAway(int lastStreamId, Http2Error error, string reason)
    {
        Span<byte> payload = _output.AppendFrame(FrameType.GoAway, 0, 0, 8 + reason.Length);
        BinaryPrimitives.WriteInt32BigEndian(payload, lastStreamId);
        BinaryPrimitives.WriteInt32BigEndian(payload[4..], (int)error);
        Encoding.Latin1.GetBytes(reason, payload[8..]);
    }

    /// <summary>Makes room for a body of several frames, so that the output is not copied each time it grows.</summary>
    public void ReserveData(int size) =>
        _output.GetSpan(size + (((size / FrameReader.MaxFrame) + 1) * FrameHeader.Size));

    /// <summary>A part of a body, at most <see cref="FrameReader.MaxFrame"/> bytes.</summary>
    public void WriteData(int streamId, ReadOnlySpan<byte> data) => data.CopyTo(_output.AppendFrame(FrameType.Data, 0, streamId, data.Length));

    /// <summary>Status and headers of a response.</summary>
    /// <param name="streamId">The stream.</param>
    /// <param name="head">What begins the response.</param>
    /// <param name="trailers">What ends it, when there is nothing in between.</param>
    public void WriteHead(int streamId, ResponseHead head, ResponseTrailers? trailers)
    {
        _headers.Begin();
        _headers.Status(head.Status);
        if (head.ContentType is { } contentType)
        {
            _headers.ContentType(contentType);
        }

        AddFields(head.Headers);
        if (trailers is not null)
        {
            AddTrailers(trailers);
        }

        _headers.End(streamId, endStream: trailers is not null);
    }

    /// <summary>Ends a response whose head and body are written.</summary>
    public void WriteEnd(int streamId, ResponseTrailers trailers)
    {
        if (trailers.Status is null && trailers.Fields is null)
        {
            _output.AppendFrame(FrameType.Data, FrameHeader.EndStream, streamId, 0);
            return;
        }

        _headers.Begin();
        AddTrailers(trailers);
        _headers.End(streamId, endStream: true);
    }

    /// <summary>Refuses a request for its headers.</summary>
    public void RefuseHeaders(int streamId, bool isTooLarge)
    {
        if (!isTooLarge)
        {
            WriteReset(streamId, Http2Error.ProtocolError);
            return;
        }

        const int requestHeaderFieldsTooLarge = 431;
        _headers.Begin();
        _headers.Status(requestHeaderFieldsTooLarge);
        _headers.End(streamId, endStream: true);
        WriteReset(streamId, Http2Error.NoError);
    }

    private static void WriteSetting(Span<byte> to, Setting name, uint value)
    {
        BinaryPrimitives.WriteUInt16BigEndian(to, (ushort)name);
        BinaryPrimitives.WriteUInt32BigEndian(to[2..], value);
    }

    private void AddTrailers(ResponseTrailers trailers)
    {
        if (trailers.Status is { } status)
        {
            _headers.GrpcStatus(status.Code);
            if (status.Message.Length > 0)
            {
                _headers.Field("grpc-message", StatusText.Encode(status.Message));
            }
        }

        AddFields(trailers.Fields);
    }

    private void AddFields(List<KeyValuePair<string, string>>? fields)
    {
        foreach ((string name, string value) in CollectionsMarshal.AsSpan(fields))
        {
            _headers.Field(name, value);
        }
    }
}
