using System.Buffers;
using System.Buffers.Text;
using System.Text;
using Google.Protobuf.Reflection;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Server;
using Netcd.Server.Calls;

namespace Netcd.Server.Gateway;

/// <summary>
/// Converts a large response to JSON while it arrives, so that neither form is ever in memory as a whole. The result
/// equals that of <see cref="ProtoToJson"/>, because this server writes the fields of a message in their order.
/// </summary>
/// <param name="call">The call, which is positioned at the first field of the response.</param>
/// <param name="json">Collects the output. Its last part is left for the caller to send.</param>
/// <param name="peer">Receives the earlier parts.</param>
/// <param name="work">Gives turns to a long list, whose keys take far longer to convert than to read.</param>
/// <param name="flow">The flow that is charged for those turns.</param>
/// <param name="turn">Replaces those turns while it is held. It ends early for a slow client or a huge list.</param>
internal sealed class StreamingJson(
    LocalCall call, ArrayBufferWriter<byte> json, IGatewayPeer peer, HeavyWork work, Flow flow, JsonTurn? turn)
{
    /// <summary>The size from which a message is converted field by field.</summary>
    public const int LargeMessage = 16 << 10;

    // With its last key, a part then usually fits a buffer of 16 KiB.
    private const int PartBytes = 15 << 10;

    // Base64 has no padding within the text if each step takes a multiple of three bytes.
    private const int BytesPerStep = 12 << 10;
    private const int MaxFieldStart = 15;

    // A message with only a few fields, such as one large value, is cheap and takes no turn.
    private const int FreeFields = 50;

    // These take a few milliseconds, and cover a list that is too short for a JsonTurn.
    private const int FieldsPerTurn = 2000;

    // These are about 16 MB, after which other responses have waited for long enough.
    private const int PartsPerJsonTurn = 1000;

    private int _fields;
    private int _parts;

    /// <summary>Converts the next bytes of the response, which are one message.</summary>
    public async ValueTask WriteAsync(MessageDescriptor type, long length)
    {
        json.Write("{"u8);
        FieldDescriptor? last = null;
        while (length > 0)
        {
            if (++_fields % FieldsPerTurn == FreeFields && turn is not { IsHeld: true }
                && await work.WaitAsync(default, flow) != EtcdError.None)
            {
                // The call has run, so a full queue must not end it. This thread belongs to another request.
                await Task.Yield();
            }

            (int number, int start, int content) = Parse(await call.PeekAsync((int)Math.Min(length, MaxFieldStart)));
            FieldDescriptor field = type.FindFieldByNumber(number);
            WriteSeparator(last, field);
            if (field.FieldType == FieldType.Message && content >= LargeMessage)
            {
                call.Skip(start);
                await WriteAsync(field.MessageType, content);
            }
            else if (field.FieldType == FieldType.Bytes && content >= LargeMessage)
            {
                call.Skip(start);
                await WriteBytesAsync(content);
            }
            else
            {
                ReadOnlyMemory<byte> whole = await call.PeekAsync(start + content);
                new ProtoToJson(json).WriteValue(field, whole.Span);
                call.Skip(start + content);
            }

            (last, length) = (field, length - start - content);
            await SendIfFullAsync();
        }

        json.Write(last is { IsRepeated: true } ? "]}"u8 : "}"u8);
    }

    private async ValueTask WriteBytesAsync(int length)
    {
        json.Write("\""u8);
        for (int count; length > 0; length -= count)
        {
            count = Math.Min(length, BytesPerStep);
            ReadOnlyMemory<byte> bytes = await call.PeekAsync(count);
            Span<byte> text = json.GetSpan(Base64.GetMaxEncodedToUtf8Length(count));
            Base64.EncodeToUtf8(bytes.Span, text, out _, out int written);
            json.Advance(written);
            call.Skip(count);
            await SendIfFullAsync();
        }

        json.Write("\""u8);
    }

    private async ValueTask SendIfFullAsync()
    {
        if (json.WrittenCount >= PartBytes)
        {
            ValueTask sent = peer.WritePartAsync(json.WrittenMemory);
            if (!sent.IsCompleted || ++_parts == PartsPerJsonTurn)
            {
                turn?.Dispose();
            }

            await sent;
            json.ResetWrittenCount();
        }
    }

    /// <summary>Returns a field's number, the size of its tag and first varint, and the bytes that follow.</summary>
    private static (int Number, int Start, int Content) Parse(ReadOnlyMemory<byte> bytes)
    {
        ReadOnlySpan<byte> rest = bytes.Span;
        if (!ProtoReader.TryVarint(ref rest, out ulong tag) || !ProtoReader.TryVarint(ref rest, out ulong value))
        {
            throw new InvalidDataException("the response is not a valid message");
        }

        bool hasContent = (ProtoReader.WireType)(tag & 7) == ProtoReader.WireType.Bytes;
        return ((int)(tag >> 3), bytes.Length - rest.Length, hasContent ? (int)value : 0);
    }

    private void WriteSeparator(FieldDescriptor? last, FieldDescriptor field)
    {
        if (last == field)
        {
            json.Write(","u8);
            return;
        }

        json.Write(last is null ? [] : last.IsRepeated ? "],"u8 : ","u8);
        Encoding.UTF8.GetBytes($"\"{field.Name}\":{(field.IsRepeated ? "[" : "")}", json);
    }
}
