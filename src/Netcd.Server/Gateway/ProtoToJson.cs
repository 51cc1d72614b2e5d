using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Google.Protobuf.Reflection;
using Netcd.Primitives.GoText;
using Netcd.Primitives.Protobuf;

namespace Netcd.Server.Gateway;

/// <summary>
/// Writes an encoded message as JSON: names as in the .proto file, 64-bit numbers as text, bytes as base64, nothing for zero values.
/// </summary>
/// <param name="target">Takes the JSON.</param>
internal readonly struct ProtoToJson(IBufferWriter<byte> target)
{
    /// <summary>Writes one message.</summary>
    /// <exception cref="InvalidDataException">The bytes are no message of this type.</exception>
    public void Write(MessageDescriptor type, ReadOnlySpan<byte> message)
    {
        target.Write("{"u8);
        bool isFirst = true;
        foreach (FieldDescriptor field in type.Fields.InFieldNumberOrder())
        {
            WriteField(field, message, ref isFirst);
        }

        target.Write("}"u8);
    }

    /// <summary>Writes the value of one encoded field, or one element of a repeated field, without its name.</summary>
    public void WriteValue(FieldDescriptor field, ReadOnlySpan<byte> encoded)
    {
        var reader = new ProtoReader(encoded);
        reader.Next();
        if (reader.Wire == ProtoReader.WireType.Bytes)
        {
            WriteBytes(field, reader.Bytes());
        }
        else
        {
            WriteNumber(field, reader.Varint());
        }
    }

    private void WriteField(FieldDescriptor field, ReadOnlySpan<byte> message, ref bool isFirst)
    {
        if (field.IsRepeated)
        {
            WriteRepeated(field, message, ref isFirst);
            return;
        }

        // The last one counts, as in every decoder.
        int position = -1;
        for (var reader = new ProtoReader(message); Next(ref reader, out int at);)
        {
            position = reader.Field == field.FieldNumber ? at : position;
            reader.Skip();
        }

        if (position < 0)
        {
            return;
        }

        var value = new ProtoReader(message[position..]);
        value.Next();
        if (field.FieldType is FieldType.Message or FieldType.Bytes or FieldType.String)
        {
            ReadOnlySpan<byte> bytes = value.Bytes();
            if (!bytes.IsEmpty || field.FieldType == FieldType.Message || field.ContainingOneof is not null)
            {
                WriteName(field, ref isFirst);
                WriteBytes(field, bytes);
            }
        }
        else if (value.Varint() is var number && (number != 0 || field.ContainingOneof is not null))
        {
            WriteName(field, ref isFirst);
            WriteNumber(field, number);
        }
    }

    private void WriteRepeated(FieldDescriptor field, ReadOnlySpan<byte> message, ref bool isFirst)
    {
        bool isEmpty = true;
        for (var reader = new ProtoReader(message); Next(ref reader, out _);)
        {
            if (reader.Field != field.FieldNumber)
            {
                reader.Skip();
            }
            else if (field.FieldType is FieldType.Message or FieldType.Bytes or FieldType.String)
            {
                ReadOnlySpan<byte> element = reader.Bytes();
                BeginElement(field, ref isEmpty, ref isFirst);
                WriteBytes(field, element);
            }
            else if (reader.Wire == ProtoReader.WireType.Bytes)
            {
                ReadOnlySpan<byte> packed = reader.Bytes();
                while (!packed.IsEmpty && ProtoReader.TryVarint(ref packed, out ulong number))
                {
                    BeginElement(field, ref isEmpty, ref isFirst);
                    WriteNumber(field, number);
                }
            }
            else
            {
                ulong number = reader.Varint();
                BeginElement(field, ref isEmpty, ref isFirst);
                WriteNumber(field, number);
            }
        }

        if (!isEmpty)
        {
            target.Write("]"u8);
        }
    }

    private static bool Next(ref ProtoReader reader, out int position)
    {
        position = reader.Position;
        return reader.Next()
            || (reader.IsMalformed ? throw new InvalidDataException("the response is not a valid message") : false);
    }

    private void BeginElement(FieldDescriptor field, ref bool isEmpty, ref bool isFirst)
    {
        if (!isEmpty)
        {
            WriteComma();
            return;
        }

        WriteName(field, ref isFirst);
        target.Write("["u8);
        isEmpty = false;
    }

    private void WriteName(FieldDescriptor field, ref bool isFirst)
    {
        if (!isFirst)
        {
            WriteComma();
        }

        // The name of a field is an ASCII identifier, so it needs no escapes.
        isFirst = false;
        Utf8.TryWrite(target.GetSpan(field.Name.Length + 3), $"\"{field.Name}\":", out int written);
        target.Advance(written);
    }

    private void WriteComma() => target.Write(","u8);

    private void WriteBytes(FieldDescriptor field, ReadOnlySpan<byte> value)
    {
        switch (field.FieldType)
        {
            case FieldType.Message:
                Write(field.MessageType, value);
                break;
            case FieldType.String:
                WriteText(Encoding.UTF8.GetString(value));
                break;
            default:
                Span<byte> base64 = target.GetSpan(Base64.GetMaxEncodedToUtf8Length(value.Length) + 2);
                base64[0] = (byte)'"';
                Base64.EncodeToUtf8(value, base64[1..], out _, out int written);
                base64[written + 1] = (byte)'"';
                target.Advance(written + 2);
                break;
        }
    }

    private void WriteNumber(FieldDescriptor field, ulong value)
    {
        // Every key of a list has three of these.
        if (field.FieldType == FieldType.Int64)
        {
            Utf8.TryWrite(target.GetSpan(32), CultureInfo.InvariantCulture, $"\"{(long)value}\"", out int written);
            target.Advance(written);
            return;
        }

        string text = field.FieldType switch
        {
            FieldType.UInt64 => $"\"{value.ToString(CultureInfo.InvariantCulture)}\"",
            FieldType.Int32 => ((int)value).ToString(CultureInfo.InvariantCulture),
            FieldType.UInt32 => ((uint)value).ToString(CultureInfo.InvariantCulture),
            FieldType.Bool => value != 0 ? "true" : "false",
            FieldType.Enum => field.EnumType.FindValueByNumber((int)value) is { } named ? $"\"{named.Name}\"" : ((int)value).ToString(CultureInfo.InvariantCulture),
            _ => throw new InvalidDataException($"field {field.FullName} has a type that etcd's API does not use"),
        };
        WriteRaw(text);
    }

    private void WriteText(string text) => WriteRaw(GoJson.Quote(text));

    private void WriteRaw(string text)
    {
        Span<byte> span = target.GetSpan(Encoding.UTF8.GetMaxByteCount(text.Length));
        target.Advance(Encoding.UTF8.GetBytes(text, span));
    }
}
