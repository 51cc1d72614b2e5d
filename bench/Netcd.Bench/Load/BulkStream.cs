using System.Buffers;
using System.Buffers.Binary;

namespace Netcd.Bench;

/// <summary>One stream of a <see cref="BulkConnection"/>: gives messages gRPC's prefix, puts those together that frames have cut, and hands them on.</summary>
internal sealed class BulkStream(BulkConnection connection, int id, BulkStream.Receiver received)
{
    public const int MessageHeaderSize = 5;

    private byte[] _partial = [];
    private int _partialLength;

    /// <summary>Takes a message where it lies; it is gone afterwards.</summary>
    public delegate void Receiver(ReadOnlySpan<byte> message);

    /// <summary>Told once when the stream has ended, with the reason.</summary>
    public Action<string> Failed { get; set; } = static _ => { };

    /// <summary>Number of the stream.</summary>
    public int Id => id;

    /// <summary>Whether the call has a single request.</summary>
    public bool IsUnary { get; init; }

    /// <summary>Whether the call has a single request and has received a response, so the server may end it.</summary>
    public bool IsAnswered { get; private set; }

    /// <summary>The part of an upload that is still to be sent.</summary>
    internal ReadOnlyMemory<byte> Unsent { get; set; }

    /// <summary>The send window relative to its initial size, which the server may change at any time.</summary>
    internal int SendCredit { get; set; }

    /// <summary>The bytes received since the last window update.</summary>
    internal int Received { get; set; }

    /// <summary>Sends a message.</summary>
    public void Send(ReadOnlySpan<byte> message) => connection.SendData(id, Frame(message));

    /// <summary>Returns a copy of a message with gRPC's prefix.</summary>
    public static byte[] Frame(ReadOnlySpan<byte> message)
    {
        byte[] framed = new byte[MessageHeaderSize + message.Length];
        BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), message.Length);
        message.CopyTo(framed.AsSpan(MessageHeaderSize));
        return framed;
    }

    internal void Fail(string reason) => Failed(reason);

    internal void Take(ReadOnlySpan<byte> data)
    {
        if (_partialLength > 0)
        {
            Keep(data);
            data = _partial.AsSpan(0, _partialLength);
            _partialLength = 0;
        }

        while (data.Length >= MessageHeaderSize)
        {
            int length = MessageHeaderSize + BinaryPrimitives.ReadInt32BigEndian(data[1..]);
            if (data.Length < length)
            {
                break;
            }

            received(data[MessageHeaderSize..length]);
            IsAnswered = IsUnary;
            data = data[length..];
        }

        Keep(data);
        if (IsAnswered && _partialLength == 0)
        {
            ReplacePartial([]);
        }
    }

    // New arrays for every large response would cause full collections, whose pauses would count as latency.
    private void ReplacePartial(byte[] next)
    {
        _partial.AsSpan(0, _partialLength).CopyTo(next);
        ArrayPool<byte>.Shared.Return(_partial);
        _partial = next;
    }

    private void Keep(ReadOnlySpan<byte> data)
    {
        if (_partial.Length < _partialLength + data.Length)
        {
            ReplacePartial(ArrayPool<byte>.Shared.Rent(_partialLength + data.Length));
        }

        data.CopyTo(_partial.AsSpan(_partialLength));
        _partialLength += data.Length;
    }
}
