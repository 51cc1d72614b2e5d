using System.Buffers;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Turns the outline of a response, which has a placeholder for each deferred list of pairs, into the bytes that are
/// sent between those lists. The length of each enclosing message then includes the lists.
/// </summary>
/// <param name="sizes">The encoded size of each list, by the number in its placeholder.</param>
internal sealed class ResponseLayout(long[] sizes)
{
    /// <summary>A field number that no response has.</summary>
    public const int PlaceholderField = 2047;

    private readonly ArrayBufferWriter<byte> _current = new();
    private readonly List<byte[]> _gaps = [];

    private enum Level
    {
        None,
        Txn,
        Operation,
        Result,
    }

    /// <summary>Returns the bytes before each list, followed by the bytes after the last one.</summary>
    public List<byte[]> Split(ReadOnlySpan<byte> outline, bool isTxn)
    {
        Walk(outline, isTxn ? Level.Txn : Level.Result, writes: true);
        EndGap();
        return _gaps;
    }

    private static Level Inside(Level level, int field) => level switch
    {
        Level.Txn when field == TxnRead.ResponsesField => Level.Operation,
        Level.Operation => field == (int)RequestOpKind.Txn ? Level.Txn : Level.Result,
        _ => Level.None,
    };

    /// <summary>Returns the final size of a message, and optionally writes it.</summary>
    private long Walk(ReadOnlySpan<byte> message, Level level, bool writes)
    {
        long size = 0;
        var reader = new ProtoReader(message);
        for (int start = 0; reader.Next(); start = reader.Position)
        {
            if (reader.Field == PlaceholderField)
            {
                size += sizes[reader.Varint()];
                if (writes)
                {
                    EndGap();
                }
            }
            else if (Inside(level, reader.Field) is not Level.None and var inner)
            {
                size += WalkNested(reader.Field, reader.Bytes(), inner, writes);
            }
            else
            {
                reader.Skip();
                size += reader.Position - start;
                _current.Write(writes ? message[start..reader.Position] : default);
            }
        }

        return size;
    }

    private long WalkNested(int field, ReadOnlySpan<byte> message, Level level, bool writes)
    {
        long length = Walk(message, level, writes: false);
        if (writes)
        {
            // A longer response is refused before any of it is sent.
            var writer = new ProtoWriter(_current.GetSpan(16));
            writer.MessageStart(field, int.CreateSaturating(length));
            _current.Advance(writer.Written);
            Walk(message, level, writes: true);
        }

        return ProtoSize.Tag(field) + ProtoSize.Varint((ulong)length) + length;
    }

    private void EndGap()
    {
        _gaps.Add(_current.WrittenSpan.ToArray());
        _current.ResetWrittenCount();
    }
}
