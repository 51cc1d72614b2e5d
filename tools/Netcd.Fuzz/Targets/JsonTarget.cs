using System.Buffers;
using System.Text;
using Google.Protobuf.Reflection;
using Netcd.Server.Gateway;

namespace Netcd.Fuzz.Targets;

/// <summary>The first byte selects a request type and the second the size of each read. The rest is the body.</summary>
internal sealed class JsonTarget : FuzzTarget
{
    private readonly MessageDescriptor[] _types =
        [.. GatewayRoutes.All.Values.Select(route => route.Request).Distinct().OrderBy(type => type.FullName)];

    public override IEnumerable<string> Words =>
    [
        "null", "true", "false", "\\u0041", "\\ud800", "\\n", "1e2", "-0.0", "18446744073709551615", "\"x\":[{}],",
        "{\"success\":[{\"request_txn\":", "}]}",
        .. _types.SelectMany(type => type.Fields.InDeclarationOrder()).Select(each => $"\"{each.JsonName}\":"),
    ];

    // Each "{}" is a message, with its own buffers.
    protected override long AllowancePerByte => 1024;

    public override IEnumerable<byte[]> Seeds() => _types.Index()
        .Where(type => type.Item.Fields.InDeclarationOrder().Count > 0)
        .Select(type => (byte[])[(byte)type.Index, 0, .. Encoding.UTF8.GetBytes(Example(type.Item, 0))]);

    protected override bool Run(byte[] input) => input.Length > 1 && Accepts<GatewayException>(() =>
    {
        MessageDescriptor type = _types[input[0] % _types.Length];
        var splitter = new JsonValueSplitter();
        for (ReadOnlySpan<byte> rest = input.AsSpan(2); !rest.IsEmpty;)
        {
            Convert(splitter.Take(rest[..Math.Min(PieceSize(input[1]), rest.Length)], out int taken), type);
            rest = rest[taken..];
        }

        Convert(splitter.Finish(), type);
    });

    private static void Convert(byte[]? json, MessageDescriptor type)
    {
        if (json is not null)
        {
            byte[] normal = Normalize(json, type);
            bool isStable = false;
            Accepts<GatewayException>(() => isStable = Normalize(normal, type).SequenceEqual(normal));
            Require(isStable, "the gateway does not read its own JSON back unchanged");
        }
    }

    private static byte[] Normalize(byte[] json, MessageDescriptor type)
    {
        var output = new ArrayBufferWriter<byte>();
        new ProtoToJson(output).Write(type, new JsonToProto(json).Encode(type));
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Returns a message with every field, and with a member of each oneof that varies.</summary>
    private static string Example(MessageDescriptor type, int choice)
    {
        IEnumerable<string> fields = type.Fields.InDeclarationOrder()
            .Where(field => field.ContainingOneof is not { } one || one.Fields[choice % one.Fields.Count] == field)
            .Select(field =>
            {
                string value = field.FieldType switch
                {
                    FieldType.Message => Example(field.MessageType, field.Index),
                    FieldType.Bytes or FieldType.String => "\"YQ==\"",
                    FieldType.Bool => "true",
                    FieldType.Enum => $"\"{field.EnumType.Values[^1].Name}\"",
                    _ => field.Index % 2 == 0 ? "12" : "\"34\"",
                };
                return $"\"{field.Name}\":{(field.IsRepeated ? $"[{value}]" : value)}";
            });
        return $"{{{string.Join(',', fields)}}}";
    }
}
