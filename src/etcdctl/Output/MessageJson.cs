using System.Text;
using Google.Protobuf;
using Netcd.CommandLine.Output;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;

namespace Netcd.Etcdctl.Output;

/// <summary>Messages as JSON, by their shapes.</summary>
internal static class MessageJson
{
    /// <summary>Adds a message.</summary>
    public static JsonText Message(this JsonText json, IMessage message, MessageShape shape)
    {
        int size = message.CalculateSize();
        using var buffer = new PooledBuffer(size);
        Span<byte> wire = buffer.GetSpan(size)[..size];
        message.WriteTo(wire);
        return json.Message(wire, shape);
    }

    /// <summary>Adds a well-formed encoded message whose fields are in the order of their numbers.</summary>
    public static JsonText Message(this JsonText json, ReadOnlySpan<byte> wire, MessageShape shape)
    {
        _ = shape.Wrapper is { } wrapper ? json.Raw($"{{\"{wrapper}\":{{") : json.Raw("{"u8);
        FieldShape? last = null;
        for (var reader = new ProtoReader(wire); reader.Next();)
        {
            if (shape.Find(reader.Field) is not { } field)
            {
                reader.Skip();
                continue;
            }

            if (last is { IsRepeated: true } && last.Number == field.Number)
            {
                json.Raw(","u8);
            }
            else
            {
                // The opening starts with the comma that the first field does not need.
                (last is { IsRepeated: true } ? json.Raw("]"u8) : json).Raw(field.Opening.AsSpan(last is null ? 1 : 0));
            }

            AppendValue(json, ref reader, field);
            last = field;
        }

        return (last is { IsRepeated: true } ? json.Raw("]"u8) : json).Raw(shape.Wrapper is null ? "}"u8 : "}}"u8);
    }

    private static void AppendValue(JsonText json, ref ProtoReader reader, FieldShape field)
    {
        switch (field.Kind)
        {
            case FieldKind.Signed: json.Number(reader.Int64()); break;
            case FieldKind.Unsigned: json.Number(reader.Varint()); break;
            case FieldKind.Bool: json.Bool(reader.Bool()); break;
            case FieldKind.Text: json.Text(Encoding.UTF8.GetString(reader.Bytes())); break;
            case FieldKind.Bytes: json.Bytes(reader.Bytes()); break;
            case FieldKind.Message: json.Message(reader.Bytes(), field.Message!); break;
        }
    }
}
