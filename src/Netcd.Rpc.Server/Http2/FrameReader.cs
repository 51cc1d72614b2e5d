using Netcd.Rpc.Connections;
using Netcd.Rpc.Http2.Frames;
using Netcd.Rpc.Http2.Hpack;

namespace Netcd.Rpc.Http2;

/// <summary>
/// Takes a client's frames out of the received bytes and checks their form (RFC 9113, sections 4 and 6). A header block in several frames
/// comes out as one HEADERS frame. For the connection's loop; only <see cref="WaitingSince"/> may be read by any thread.
/// </summary>
internal sealed class FrameReader(TimeProvider clock) : IDisposable
{
    /// <summary>Largest payload. No larger one is announced, so nobody may send it.</summary>
    public const int MaxFrame = 16 * 1024;

    /// <summary>Bytes about priority in HEADERS and PRIORITY.</summary>
    public const int PrioritySize = 5;

    /// <summary>Bytes of one entry of SETTINGS.</summary>
    public const int SettingSize = 6;

    // A header block in more frames than this is an attack: their payload is bounded, their number must be too.
    private const int MaxContinuations = 128;

    private readonly ReceiveBuffer _input = new();
    private bool _hasPreface;
    private bool _hasSettings;
    private FrameHeader _unfinished;
    private int _continuations;
    private byte[] _block = [];
    private int _blockLength;
    private long _waitingSince = clock.GetTimestamp();

    /// <summary>Timestamp since which the first frames or the rest of a header block are awaited; 0: neither.</summary>
    public long WaitingSince => Volatile.Read(ref _waitingSince);

    private static ReadOnlySpan<byte> Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8;

    /// <summary>Where the next read goes.</summary>
    public Memory<byte> Room() => _input.Room();

    /// <summary>This many bytes were read into <see cref="Room"/>.</summary>
    public void Received(int count) => _input.Received(count);

    /// <summary>Takes the next frame.</summary>
    /// <param name="header">Its header. The length is that of the wire.</param>
    /// <param name="payload">Its payload, valid until <see cref="Room"/>; of HEADERS the whole block and nothing else.</param>
    /// <returns>False when more bytes are needed.</returns>
    /// <exception cref="Http2ConnectionException">The client breaks the protocol.</exception>
    public bool TryRead(out FrameHeader header, out ReadOnlySpan<byte> payload)
    {
        header = default;
        payload = default;
        if (!_hasPreface && !TryReadPreface())
        {
            return false;
        }

        while (_input.Unread is { Length: >= FrameHeader.Size } unread)
        {
            header = FrameHeader.Read(unread);
            if (header.Length > MaxFrame)
            {
                throw new Http2ConnectionException(Http2Error.FrameSizeError, "frame too large");
            }

            if (unread.Length < FrameHeader.Size + header.Length)
            {
                return false;
            }

            payload = unread.Slice(FrameHeader.Size, header.Length);
            _input.Take(FrameHeader.Size + header.Length);
            if (Check(ref header, ref payload))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Ends the connection when a client's frame is malformed.</summary>
    public static void Require(bool isRight, Http2Error error, string frame)
    {
        if (!isRight)
        {
            throw new Http2ConnectionException(error, $"malformed {frame} frame");
        }
    }

    /// <summary>A payload without its padding.</summary>
    public static ReadOnlySpan<byte> WithoutPadding(FrameHeader header, ReadOnlySpan<byte> payload)
    {
        if (!header.Has(FrameHeader.Padded))
        {
            return payload;
        }

        Require(payload.Length > 0 && payload[0] < payload.Length, Http2Error.ProtocolError, "padded");
        return payload[1..^payload[0]];
    }

    public void Dispose() => _input.Dispose();

    private bool TryReadPreface()
    {
        ReadOnlySpan<byte> unread = _input.Unread;
        int length = Math.Min(unread.Length, Preface.Length);
        if (!unread[..length].SequenceEqual(Preface[..length]))
        {
            throw new Http2ConnectionException(Http2Error.ProtocolError, "bad preface");
        }

        if (length < Preface.Length)
        {
            return false;
        }

        _input.Take(length);
        _hasPreface = true;
        return true;
    }

    /// <summary>Checks all that does not depend on the connection's streams.</summary>
    /// <returns>False when the frame is a part of a header block that goes on.</returns>
    private bool Check(ref FrameHeader header, ref ReadOnlySpan<byte> payload)
    {
        if (_unfinished.StreamId != 0 && header.Type != FrameType.Continuation)
        {
            throw new Http2ConnectionException(Http2Error.ProtocolError, "header block interrupted");
        }

        if (!_hasSettings && header.Type != FrameType.Settings)
        {
            throw new Http2ConnectionException(Http2Error.ProtocolError, "first frame is not SETTINGS");
        }

        switch (header.Type)
        {
            case FrameType.Data:
                Require(header.StreamId != 0, Http2Error.ProtocolError, "DATA");
                break;
            case FrameType.Headers:
                return IsWholeBlock(ref header, ref payload);
            case FrameType.Continuation:
                return EndsBlock(ref header, ref payload);
            case FrameType.Priority:
                Require(header.StreamId != 0, Http2Error.ProtocolError, "PRIORITY");
                break;
            case FrameType.ResetStream:
                Require(payload.Length == sizeof(int), Http2Error.FrameSizeError, "RST_STREAM");
                break;
            case FrameType.Settings:
                CheckSettings(header, payload);
                break;
            case FrameType.PushPromise:
                throw new Http2ConnectionException(Http2Error.ProtocolError, "PUSH_PROMISE");
            case FrameType.Ping:
                Require(payload.Length == sizeof(long), Http2Error.FrameSizeError, "PING");
                Require(header.StreamId == 0, Http2Error.ProtocolError, "PING");
                break;
            case FrameType.GoAway:
                Require(header.StreamId == 0, Http2Error.ProtocolError, "GOAWAY");
                break;
            case FrameType.WindowUpdate:
                Require(payload.Length == sizeof(int), Http2Error.FrameSizeError, "WINDOW_UPDATE");
                break;
            default:
                // Unknown types are extensions, which the server did not ask for.
                break;
        }

        return true;
    }

    private void CheckSettings(FrameHeader header, ReadOnlySpan<byte> payload)
    {
        Require(header.StreamId == 0, Http2Error.ProtocolError, "SETTINGS");
        bool isAck = header.Has(FrameHeader.Ack);
        Require(isAck ? payload.Length == 0 : payload.Length % SettingSize == 0, Http2Error.FrameSizeError, "SETTINGS");
        if (!isAck)
        {
            _hasSettings = true;
            Volatile.Write(ref _waitingSince, 0);
        }
    }

    private bool IsWholeBlock(ref FrameHeader header, ref ReadOnlySpan<byte> payload)
    {
        Require((header.StreamId & 1) == 1, Http2Error.ProtocolError, "HEADERS");
        payload = WithoutPadding(header, payload);
        if (header.Has(FrameHeader.Priority))
        {
            Require(payload.Length >= PrioritySize, Http2Error.ProtocolError, "HEADERS");
            payload = payload[PrioritySize..];
        }

        if (header.Has(FrameHeader.EndHeaders))
        {
            return true;
        }

        _unfinished = header;
        _continuations = 0;
        _blockLength = 0;
        Volatile.Write(ref _waitingSince, clock.GetTimestamp());
        Collect(payload);
        return false;
    }

    private bool EndsBlock(ref FrameHeader header, ref ReadOnlySpan<byte> payload)
    {
        Require(_unfinished.StreamId != 0 && header.StreamId == _unfinished.StreamId, Http2Error.ProtocolError, "CONTINUATION");
        if (++_continuations > MaxContinuations)
        {
            throw new Http2ConnectionException(Http2Error.EnhanceYourCalm, "too many CONTINUATION frames");
        }

        Collect(payload);
        if (!header.Has(FrameHeader.EndHeaders))
        {
            return false;
        }

        header = _unfinished;
        payload = _block.AsSpan(0, _blockLength);
        _unfinished = default;
        _block = [];
        Volatile.Write(ref _waitingSince, 0);
        return true;
    }

    private void Collect(ReadOnlySpan<byte> part)
    {
        if (_blockLength + part.Length > RequestHead.MaxSize)
        {
            throw new Http2ConnectionException(Http2Error.EnhanceYourCalm, "header block too large");
        }

        if (_block.Length < _blockLength + part.Length)
        {
            Array.Resize(ref _block, Math.Max(_blockLength + part.Length, 2 * _block.Length));
        }

        part.CopyTo(_block.AsSpan(_blockLength));
        _blockLength += part.Length;
    }
}
