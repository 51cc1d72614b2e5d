using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;
using Google.Protobuf;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;

namespace Netcd.Etcdctl.Output;

/// <summary>Prints differences of keys piece by piece, so that a large result needs no memory.</summary>
internal sealed class ChangePrinter(TextOutput output, OutputFormat format, string command)
{
    /// <summary>The start of a JSON document with changes.</summary>
    public const string Start = "{\"changes\":[";

    private readonly bool _isJson = IsJson(format, command);
    private readonly ArrayBufferWriter<byte> _encoded = new();

    /// <summary>Shows Kubernetes objects. By default, it masks Secrets.</summary>
    public ObjectText Objects { get; init; } = new(reveals: false);

    public bool HasPrinted { get; private set; }

    /// <exception cref="CommandException">The format is neither JSON nor the simple one.</exception>
    public static bool IsJson(OutputFormat format, string command) => format is OutputFormat.Simple or OutputFormat.Json
        ? format == OutputFormat.Json
        : throw new CommandException(
            ExitCode.BadFeature, $"{command} supports only the output formats simple and json");

    public void Print(string kind, ByteString key, EtcdEntry? before, EtcdEntry? after)
    {
        if (_isJson)
        {
            JsonText json = new JsonText().Raw(HasPrinted ? "," : Start).Raw("{\"kind\":").Text(kind);
            json.Raw(",\"key\":").Bytes(key.Span);
            AddSide(json, "before", before);
            AddSide(json, "after", after);
            output.Write(json.Raw("}").Utf8);
        }
        else
        {
            output.Line($"{kind} {TerminalText.Printable(TextOf(key))}");
            if (Objects.Compare(before?.Value.Bytes, after?.Value.Bytes) is { } lines)
            {
                output.Write(string.Concat(lines.Select(static line => line + "\n")));
            }
            else
            {
                WriteLines('-', before);
                WriteLines('+', after);
            }
        }

        HasPrinted = true;
    }

    /// <summary>Completes the JSON document, with the totals as further fields.</summary>
    public void End(params IEnumerable<KeyValuePair<string, long>> totals)
    {
        if (_isJson)
        {
            string fields = string.Concat(totals.Select(static total => $",\"{total.Key}\":{total.Value}"));
            output.Line($"{(HasPrinted ? "" : Start)}]{fields}}}");
        }
    }

    private static void AddSide(JsonText json, string name, EtcdEntry? entry)
    {
        if (entry is not null)
        {
            json.Raw($",\"{name}\":{{\"mod_revision\":").Number(entry.Revision);
            json.Raw(",\"value\":").Bytes(entry.Value.Bytes.Span).Raw("}");
        }
    }

    /// <summary>Decoding invalid UTF-8 would make different values look the same.</summary>
    private static string TextOf(ByteString bytes) =>
        Utf8.IsValid(bytes.Span) ? Encoding.UTF8.GetString(bytes.Span) : "base64:" + bytes.ToBase64();

    private void WriteLines(char sign, EtcdEntry? entry)
    {
        if (entry?.Value.Bytes is not { } value)
        {
            return;
        }

        string[]? yaml = Objects.LinesOf(value);
        if (yaml is null && !Utf8.IsValid(value.Span))
        {
            // A diff of a whole backup would spend most of its time on turning these bytes into strings.
            Span<byte> encoded = _encoded.GetSpan(Base64.GetMaxEncodedToUtf8Length(value.Length));
            Base64.EncodeToUtf8(value.Span, encoded, out _, out int length);
            output.Write($"{sign} base64:");
            output.Line(encoded[..length]);
            return;
        }

        foreach (string line in yaml ?? value.ToStringUtf8().Split('\n'))
        {
            output.Line($"{sign} {TerminalText.Printable(line)}");
        }
    }
}
