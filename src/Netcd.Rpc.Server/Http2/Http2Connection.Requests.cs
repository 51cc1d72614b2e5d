using System.Buffers.Binary;
using Netcd.Rpc.Http2.Frames;
using Netcd.Rpc.Http2.Hpack;

namespace Netcd.Rpc.Http2;

// What the client's frames do to the connection and its streams. Runs on the connection's loop only.
internal sealed partial class Http2Connection
{
    private void Take(FrameHeader header, ReadOnlySpan<byte> payload)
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
                FrameReader.Require(header.StreamId <= _lastStreamId, Http2Error.ProtocolError, "RST_STREAM");
                TakeReset(header.StreamId);
                break;
            case FrameType.Settings when !header.Has(FrameHeader.Ack):
                TakeSettings(payload);
                break;
            case FrameType.Ping when !header.Has(FrameHeader.Ack):
                TakePing(payload);
                break;
            case FrameType.WindowUpdate:
                FrameReader.Require(header.StreamId <= _lastStreamId, Http2Error.ProtocolError, "WINDOW_UPDATE");
                TakeWindowUpdate(header.StreamId, BinaryPrimitives.ReadInt32BigEndian(payload) & int.MaxValue);
                break;
            default:
                break;
        }
    }

    private void TakeHeaders(int streamId, bool endStream, ReadOnlySpan<byte> block)
    {
        if (streamId <= _lastStreamId)
        {
            // Trailers, or headers for a stream that the server has just ended: the HPACK table must be kept up to date all the same.
            var trailers = new RequestHead();
            _decoder.Decode(block, trailers);
            TakeTrailers(streamId, endStream, trailers);
            return;
        }

        _lastStreamId = streamId;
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
        Http2Stream stream = _nextStream ?? new Http2Stream(this);
        stream.Head.Clear();
        _decoder.Decode(block, stream.Head);
        lock (_lock)
        {
            if (_streams.IsDraining || _streams.Count >= _options.MaxConcurrentStreams)
            {
                _frames.WriteReset(id, Http2Error.RefusedStream);
                _nextStream = stream;
                return null;
            }

            if (!stream.Head.IsComplete || stream.Head.IsTooLarge || (endStream && stream.Head.ContentLength > 0))
            {
                _frames.RefuseHeaders(id, stream.Head.IsTooLarge && !stream.Head.IsMalformed);
                _nextStream = stream;
                return null;
            }

            stream.Open(id, _responses.InitialWindow, ReceiveWindow.OfStream(_options.StreamWindowSize));
            stream.HasRequestEnded = endStream;
            _streams.Add(stream);
            _nextStream = _streams.TakeFree();
        }

        return stream;
    }

    private void TakeTrailers(int id, bool endStream, RequestHead trailers)
    {
        Http2Stream? stream;
        Http2Error error;
        lock (_lock)
        {
            if (!_streams.TryGet(id, out stream))
            {
                // Trailers may cross the end of the response, but a new request needs a higher ID (RFC 9113, 5.1.1).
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
        FrameReader.Require(header.StreamId <= _lastStreamId, Http2Error.ProtocolError, "DATA");
        ReadOnlySpan<byte> data = FrameReader.WithoutPadding(header, payload);
        bool isLast = header.Has(FrameHeader.EndStream);
        if (Receive(header.StreamId, payload.Length, payload.Length - data.Length, isLast) is not { } stream)
        {
            return;
        }

        if (!stream.Input.Append(data, isLast))
        {
            ReturnCredit(stream, data.Length);
        }
        else if (stream.Upload == UploadState.Waiting)
        {
            ReturnCredit(stream, stream.Input.CreditAll());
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
        lock (_lock)
        {
            FrameReader.Require(_receiveWindow.TryReceive(size), Http2Error.FlowControlError, "DATA");
            if (!_streams.TryGet(streamId, out stream))
            {
                // Sent before the client knew that the server had ended the stream.
                ReturnToConnection(size);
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
                ReturnToConnection(padding);
                return stream;
            }

            ReturnToConnection(size);
        }

        Break(stream, error);
        return null;
    }

    private void TakeReset(int id)
    {
        Http2Stream? stream;
        lock (_lock)
        {
            if (!_streams.TryGet(id, out stream))
            {
                return;
            }

            _streams.Remove(stream, isReset: true);
        }

        stream.Input.Abort();
        stream.Handler?.ClientLeft();
        if (_streams.HasTooManyOrphans)
        {
            throw new Http2ConnectionException(Http2Error.EnhanceYourCalm, "too many resets");
        }
    }

    private void TakeSettings(ReadOnlySpan<byte> payload)
    {
        lock (_lock)
        {
            for (; payload.Length > 0; payload = payload[FrameReader.SettingSize..])
            {
                uint value = BinaryPrimitives.ReadUInt32BigEndian(payload[sizeof(Setting)..]);
                switch ((Setting)BinaryPrimitives.ReadUInt16BigEndian(payload))
                {
                    case Setting.HeaderTableSize:
                        _frames.SetHeaderTableSize(value);
                        break;
                    case Setting.EnablePush:
                        FrameReader.Require(value <= 1, Http2Error.ProtocolError, "SETTINGS");
                        break;
                    case Setting.InitialWindowSize:
                        FrameReader.Require(value <= int.MaxValue, Http2Error.FlowControlError, "SETTINGS");
                        _responses.SetInitialWindow((int)value);
                        break;
                    case Setting.MaxFrameSize:
                        FrameReader.Require(value is >= FrameReader.MaxFrame and < 1 << 24, Http2Error.ProtocolError, "SETTINGS");
                        break;
                    default:
                        break;
                }
            }

            _frames.AcknowledgeSettings();
        }
    }

    private void TakePing(ReadOnlySpan<byte> payload)
    {
        lock (_lock)
        {
            _frames.AcknowledgePing(payload);
            _pings.PingReceived(hasStreams: _streams.Count > 0);
        }
    }

    /// <summary>The client may receive more. An increment that is none or too much ends the connection, or (if it is for a stream) only the stream.</summary>
    private void TakeWindowUpdate(int streamId, int more)
    {
        Http2Stream? stream;
        lock (_lock)
        {
            if (streamId == 0)
            {
                _responses.OpenWindow(more);
                return;
            }

            if (!_streams.TryGet(streamId, out stream) || _responses.TryOpenWindow(stream, more))
            {
                return;
            }
        }

        Break(stream, more > 0 ? Http2Error.FlowControlError : Http2Error.ProtocolError);
    }

    /// <summary>Starts what the batch left unstarted: streams whose client goes on sending, and requests in several batches.</summary>
    /// <returns>False if the slice ended first.</returns>
    private bool StartUnstarted(TimeSlice slice)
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
            HandlerEnded(stream, isReusable: true);
        }
        else
        {
            Dispatcher.Start(stream);
        }
    }

    /// <summary>Ends a stream whose client has broken the rules; its other streams go on.</summary>
    private void Break(Http2Stream stream, Http2Error error)
    {
        Reset(stream, error);
        stream.Handler?.ClientLeft();
    }

    private void BreakIfOpen(int id, Http2Error error)
    {
        Http2Stream? stream;
        lock (_lock)
        {
            if (!_streams.TryGet(id, out stream))
            {
                return;
            }
        }

        Break(stream, error);
    }
}
