using System.Buffers.Binary;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http2.Frames;
using Netcd.Rpc.Http2.Hpack;

namespace Netcd.Rpc.Http2;

/// <summary>
/// Applies the frames of a client to the streams of its connection, and starts their handlers. Only the connection's
/// loop calls it.
/// </summary>
internal sealed class RequestReceiver(
    Http2Connection connection, Lock gate, HttpServerOptions options, FrameWriter frames, StreamTable streams,
    ResponseSender responses, PingPolicy pings)
{
    private readonly HpackDecoder _decoder = new();
    private readonly StreamIds _ids = new();

    // Streams whose request has not ended. They are started at the end of their batch at the latest.
    private readonly List<Http2Stream> _unstarted = [];

    // The object for the next request, taken while the lock is held for the one before it.
    private Http2Stream? _nextStream;

    /// <summary>The highest ID of a stream that the client has opened.</summary>
    public int LastStreamId => _ids.Highest;

    /// <summary>Does the bookkeeping for the streams of a batch that has failed. They must be over.</summary>
    public void Close() => _unstarted.ForEach(Start);

    /// <summary>Applies one frame.</summary>
    /// <exception cref="Http2ConnectionException">The frame breaks the protocol.</exception>
    public void Take(FrameHeader header, ReadOnlySpan<byte> payload)
    {
        switch (header.Type)
        {
            case FrameType.Data:
                TakeData(header, payload);
                break;
            case FrameType.Headers:
                TakeHeaders(header.StreamId, header.Has(FrameHeader.EndStream), payload);
                break;
            case FrameType.Priority when payload.Length != FrameReader.PrioritySize:
                BreakIfOpen(header.StreamId, Http2Error.FrameSizeError);
                break;
            case FrameType.ResetStream:
                // A busy HAProxy 2.6 resets streams that it has not opened, even with ID 0. See StreamIds.
                FrameReader.Require(LastStreamId > 0, Http2Error.ProtocolError, "RST_STREAM");
                TakeReset(header.StreamId);
                break;
            case FrameType.Settings when !header.Has(FrameHeader.Ack):
                TakeSettings(payload);
                break;
            case FrameType.Ping when !header.Has(FrameHeader.Ack):
                TakePing(payload);
                break;
            case FrameType.WindowUpdate:
                FrameReader.Require(header.StreamId <= LastStreamId, Http2Error.ProtocolError, "WINDOW_UPDATE");
                TakeWindowUpdate(header.StreamId, BinaryPrimitives.ReadInt32BigEndian(payload) & int.MaxValue);
                break;
            default:
                break;
        }
    }

    private void TakeHeaders(int streamId, bool endStream, ReadOnlySpan<byte> block)
    {
        if (!_ids.TryOpen(streamId))
        {
            // These are trailers, or headers of a stream that has just ended. They still update the HPACK table.
            var trailers = new RequestHead();
            _decoder.Decode(block, trailers);
            TakeTrailers(streamId, endStream, trailers);
            return;
        }

        if (TryOpen(streamId, endStream, block) is not { } stream)
        {
            return;
        }

        if (endStream)
        {
            stream.Input.Append([], isLast: true);
            Start(stream);
        }
        else
        {
            _unstarted.Add(stream);
        }
    }

    private Http2Stream? TryOpen(int id, bool endStream, ReadOnlySpan<byte> block)
    {
        Http2Stream stream = _nextStream ?? new Http2Stream(connection);
        stream.Head.Clear();
        _decoder.Decode(block, stream.Head);
        lock (gate)
        {
            if (streams.IsDraining || streams.Count >= options.MaxConcurrentStreams)
            {
                frames.WriteReset(id, Http2Error.RefusedStream);
                _nextStream = stream;
                return null;
            }

            if (!stream.Head.IsComplete || stream.Head.IsTooLarge || (endStream && stream.Head.ContentLength > 0))
            {
                frames.RefuseHeaders(id, stream.Head.IsTooLarge && !stream.Head.IsMalformed);
                _nextStream = stream;
                return null;
            }

            stream.Open(id, responses.InitialWindow, ReceiveWindow.OfStream(options.StreamWindowSize));
            stream.HasRequestEnded = endStream;
            streams.Add(stream);
            _nextStream = streams.TakeFree();
        }

        return stream;
    }

    private void TakeTrailers(int id, bool endStream, RequestHead trailers)
    {
        Http2Stream? stream;
        Http2Error error;
        lock (gate)
        {
            if (!streams.TryGet(id, out stream))
            {
                // Trailers may cross the end of the response, but a new request needs an unused ID.
                FrameReader.Require(!trailers.HasPseudoHeaders, Http2Error.ProtocolError, "HEADERS");
                return;
            }

            bool isValid = endStream && !trailers.HasPseudoHeaders && !trailers.IsMalformed;
            error = stream.HasRequestEnded ? Http2Error.StreamClosed
                : isValid && stream.TryCountBody(0, isLast: true) ? Http2Error.NoError
                : Http2Error.ProtocolError;
            stream.HasRequestEnded = true;
        }

        if (error != Http2Error.NoError)
        {
            Break(stream, error);
            return;
        }

        stream.Input.Append([], isLast: true);
        Start(stream);
    }

    private void TakeData(FrameHeader header, ReadOnlySpan<byte> payload)
    {
        FrameReader.Require(header.StreamId <= LastStreamId, Http2Error.ProtocolError, "DATA");
        ReadOnlySpan<byte> data = FrameReader.WithoutPadding(header, payload);
        bool isLast = header.Has(FrameHeader.EndStream);
        if (Receive(header.StreamId, payload.Length, payload.Length - data.Length, isLast) is not { } stream)
        {
            return;
        }

        if (!stream.Input.Append(data, isLast))
        {
            connection.Credit.Return(stream, data.Length);
        }
        else if (stream.Upload == UploadState.Waiting)
        {
            connection.Credit.Return(stream, stream.Input.CreditAll());
        }

        if (isLast)
        {
            Start(stream);
        }
    }

    /// <summary>Accounts for a DATA frame.</summary>
    /// <returns>The stream it belongs to; null when nobody wants it.</returns>
    private Http2Stream? Receive(int streamId, int size, int padding, bool isLast)
    {
        Http2Stream? stream;
        Http2Error error;
        lock (gate)
        {
            FrameReader.Require(connection.Credit.TryReceive(size), Http2Error.FlowControlError, "DATA");
            if (!streams.TryGet(streamId, out stream))
            {
                // Sent before the client knew that the server had ended the stream.
                connection.Credit.ReturnToConnection(size);
                return null;
            }

            error = !stream.ReceiveWindow.TryReceive(size) ? Http2Error.FlowControlError
                : stream.HasRequestEnded ? Http2Error.StreamClosed
                : !stream.TryCountBody(size - padding, isLast) ? Http2Error.ProtocolError
                : Http2Error.NoError;
            if (error == Http2Error.NoError)
            {
                stream.HasRequestEnded = isLast;
                stream.ReceiveWindow.Return(padding);
                connection.Credit.ReturnToConnection(padding);
                return stream;
            }

            connection.Credit.ReturnToConnection(size);
        }

        Break(stream, error);
        return null;
    }

    private void TakeReset(int id)
    {
        Http2Stream? stream;
        lock (gate)
        {
            if (!streams.TryGet(id, out stream))
            {
                return;
            }

            streams.Remove(stream, isReset: true);
        }

        stream.Input.Abort();
        stream.Handler?.ClientLeft();
        if (streams.HasTooManyOrphans)
        {
            throw new Http2ConnectionException(Http2Error.EnhanceYourCalm, "too many resets");
        }
    }

    private void TakeSettings(ReadOnlySpan<byte> payload)
    {
        bool isOfNetcd = false;
        lock (gate)
        {
            for (; payload.Length > 0; payload = payload[FrameReader.SettingSize..])
            {
                uint value = BinaryPrimitives.ReadUInt32BigEndian(payload[sizeof(Setting)..]);
                switch ((Setting)BinaryPrimitives.ReadUInt16BigEndian(payload))
                {
                    case Setting.HeaderTableSize:
                        frames.SetHeaderTableSize(value);
                        break;
                    case Setting.EnablePush:
                        FrameReader.Require(value <= 1, Http2Error.ProtocolError, "SETTINGS");
                        break;
                    case Setting.InitialWindowSize:
                        FrameReader.Require(value <= int.MaxValue, Http2Error.FlowControlError, "SETTINGS");
                        responses.SetInitialWindow((int)value);
                        break;
                    case Setting.MaxFrameSize:
                        bool isValid = value is >= FrameReader.MaxFrame and < 1 << 24;
                        FrameReader.Require(isValid, Http2Error.ProtocolError, "SETTINGS");
                        break;
                    case Setting.NetcdClient:
                        isOfNetcd = true;
                        break;
                    default:
                        break;
                }
            }

            frames.AcknowledgeSettings();
        }

        connection.OnSettings(isOfNetcd);
    }

    private void TakePing(ReadOnlySpan<byte> payload)
    {
        lock (gate)
        {
            frames.AcknowledgePing(payload);
            pings.PingReceived(hasStreams: streams.Count > 0);
        }
    }

    /// <summary>Lets the client receive more. An invalid increment ends the stream or connection that it is for.</summary>
    private void TakeWindowUpdate(int streamId, int more)
    {
        Http2Stream? stream;
        lock (gate)
        {
            if (streamId == 0)
            {
                responses.OpenWindow(more);
                return;
            }

            if (!streams.TryGet(streamId, out stream) || responses.TryOpenWindow(stream, more))
            {
                return;
            }
        }

        Break(stream, more > 0 ? Http2Error.FlowControlError : Http2Error.ProtocolError);
    }

    /// <summary>Starts the streams of the batch whose requests have not ended.</summary>
    /// <returns>False if the slice ended first.</returns>
    public bool StartUnstarted(TimeSlice slice)
    {
        for (int i = 0; i < _unstarted.Count; i++)
        {
            Start(_unstarted[i]);
            if (!slice.TryContinue())
            {
                _unstarted.RemoveRange(0, i + 1);
                return false;
            }
        }

        _unstarted.Clear();
        return true;
    }

    private void Start(Http2Stream stream)
    {
        if (!stream.IsUnstarted)
        {
            return;
        }

        stream.IsUnstarted = false;
        if (stream.IsOver)
        {
            connection.HandlerEnded(stream, isReusable: true);
        }
        else
        {
            connection.Dispatcher.Start(stream);
        }
    }

    /// <summary>Ends a stream whose client has broken the rules; its other streams go on.</summary>
    private void Break(Http2Stream stream, Http2Error error)
    {
        connection.Reset(stream, error);
        stream.Handler?.ClientLeft();
    }

    private void BreakIfOpen(int id, Http2Error error)
    {
        Http2Stream? stream;
        lock (gate)
        {
            if (!streams.TryGet(id, out stream))
            {
                return;
            }
        }

        Break(stream, error);
    }
}
