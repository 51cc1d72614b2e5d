using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Google.Protobuf;
using Netcd.CommandLine.Output;
using Netcd.Protocol.Mvcc;

namespace Netcd.Etcdctl.Transfer;

/// <summary>
/// Writes an export: one line for each key, between two marks. It contains no revision, time or count, so equal keys
/// give equal files, and a person can add or remove lines.
/// </summary>
internal sealed class ExportWriter(TextOutput output, ByteString prefix)
{
    private static readonly SearchValues<byte> Binary = BytesWhere(static b => b is < 32 and not (9 or 10 or 13));
    private static readonly SearchValues<byte> Plain = BytesWhere(static b => b is > 31 and < 127 and not (34 or 92));

    /// <summary>The number of keys written.</summary>
    public long Count { get; private set; }

    /// <summary>Marks the export as complete.</summary>
    public void End()
    {
        BeginIfFirst();
        WriteMark("end");
        output.Flush();
    }

    public void Write(KeyValue pair)
    {
        BeginIfFirst();
        WriteField("{\"key"u8, pair.Key.Span);
        WriteField(",\"value"u8, pair.Value.Span);
        output.Line(pair.Lease == 0 ? "}" : $",\"lease\":\"{pair.Lease:x}\"}}");
        Count++;
    }

    private static SearchValues<byte> BytesWhere(Func<int, bool> fits) =>
        SearchValues.Create([.. Enumerable.Range(0, 256).Where(fits).Select(static b => (byte)b)]);

    private void BeginIfFirst()
    {
        if (Count == 0)
        {
            WriteMark("begin");
        }
    }

    /// <summary>Both marks name the prefix, so that a grep for keys keeps either both or none.</summary>
    private void WriteMark(string mark)
    {
        output.Write($"{{\"export\":\"{mark}\"");
        WriteField(",\"prefix"u8, prefix.Span);
        output.Line("}");
    }

    private void WriteField(ReadOnlySpan<byte> start, ReadOnlySpan<byte> bytes)
    {
        output.Write(start);
        if (bytes.ContainsAny(Binary) || !Utf8.IsValid(bytes))
        {
            output.Write("_base64\":"u8);
            new JsonText(output).Bytes(bytes);
            return;
        }

        output.Write("\":\""u8);
        while (bytes.IndexOfAnyExcept(Plain) is >= 0 and var special)
        {
            output.Write(bytes[..special]);
            Rune.DecodeFromUtf8(bytes[special..], out Rune rune, out int length);
            output.Write(Escape(rune, bytes.Slice(special, length)));
            bytes = bytes[(special + length)..];
        }

        output.Write(bytes);
        output.Write("\""u8);
    }

    /// <summary>Also escapes the invisible characters that could disturb a terminal or an editor.</summary>
    private static ReadOnlySpan<byte> Escape(Rune rune, ReadOnlySpan<byte> encoded) => rune.Value switch
    {
        '"' => "\\\""u8,
        '\\' => @"\\"u8,
        '\n' => @"\n"u8,
        '\r' => @"\r"u8,
        '\t' => @"\t"u8,
        _ when Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format
            or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator =>
            Encoding.ASCII.GetBytes(string.Concat(rune.ToString().Select(static unit => $"\\u{(int)unit:x4}"))),
        _ => encoded,
    };
}
