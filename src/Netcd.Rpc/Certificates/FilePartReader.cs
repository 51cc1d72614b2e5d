using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Rpc.Certificates;

/// <summary>
/// Splits a file into its PEM blocks or its DER values. Only comments are skipped: anything else is returned as a part
/// with a problem.
/// </summary>
internal static class FilePartReader
{
    private const string Begin = "-----BEGIN ";
    private const string Undecodable = "is not text in the file's encoding; save the whole file as PEM in UTF-8";

    /// <summary>Returns the parts in the order of the file.</summary>
    public static IReadOnlyList<FilePart> Read(byte[] content) =>
        content is [0x30, ..] && content.Take(16).Any(static b => b <= '\b') ? [.. Der(content)] : [.. Pem(content)];

    private static IEnumerable<FilePart> Der(ReadOnlyMemory<byte> rest)
    {
        while (AsnDecoder.TryReadEncodedValue(rest.Span, AsnEncodingRules.DER, out _, out _, out _, out int length))
        {
            yield return new(1, null, rest[..length].ToArray());
            rest = rest[length..].TrimStart("\r\n"u8);
        }

        if (!rest.IsEmpty)
        {
            yield return new(1, null, [], "begins as DER, but is cut short or continues in another format");
        }
    }

    private static IEnumerable<FilePart> Pem(byte[] content)
    {
        // Joined files each bring their byte order mark, and some programs end a text with a zero.
        using var reader = new StreamReader(new MemoryStream(content));
        string[] pieces = reader.ReadToEnd().Replace('\uFEFF', ' ').TrimEnd('\0').Split(Begin);
        int line = 1;
        for (int i = 0; i < pieces.Length; line += pieces[i++].AsSpan().Count('\n'))
        {
            // TryFind would pass over a damaged block, so it gets each one alone.
            string rest = pieces[i];
            if (i > 0 && pieces[i - 1].Split('\n')[^1].Trim() is [_, ..] prefix && prefix.All(static c => c == '#'))
            {
                rest = string.Join('\n', rest.Split('\n').Where(static text => !text.TrimStart().StartsWith('#')));
            }
            else if (i > 0)
            {
                yield return Block(line, ref rest);
            }

            // Other bytes that were appended to UTF-16 decode as East Asian characters.
            bool isWide = reader.CurrentEncoding is not UTF8Encoding;
            string? problem = rest.Any(c => c <= '\b' || (isWide && c >= '\u0800')) ? Undecodable
                : rest.Contains("-----END ", StringComparison.Ordinal) ? "has an END line without a BEGIN line"
                : i == pieces.Length - 1 && rest.Split('\n')[^1].Trim() is [_, ..] last
                    && Begin.StartsWith(last, StringComparison.Ordinal) ? "is cut short"
                : null;
            if (problem is not null)
            {
                int lines = pieces[i].AsSpan().Count('\n') - rest.TrimStart().AsSpan().Count('\n');
                yield return new(line + lines, null, [], problem);
            }
        }
    }

    /// <summary>Takes a block from a text that starts with its label.</summary>
    private static FilePart Block(int line, ref string rest)
    {
        string[] lines = rest.Split('\n');
        string label = lines[0].Split("-----")[0];

        // Go reads a block that has headers, which RFC 7468 does not allow.
        string[] headers = [.. lines.Skip(1).TakeWhile(static text => text.Contains(':'))];
        string block = Begin + string.Join('\n', lines.Skip(1 + headers.Length).Prepend(lines[0]));
        bool isFound = PemEncoding.TryFind(block, out PemFields fields);
        rest = isFound ? block[fields.Location.End..] : "";
        return headers.Prepend(label).Any(static text => text.Contains("ENCRYPTED", StringComparison.Ordinal))
            ? new(line, label, [], FilePart.HasPassword)
            : isFound ? new(line, label, Convert.FromBase64String(block[fields.Base64Data]))
            : new(line, label, [], "is cut short, or is not valid base64 between its BEGIN and END lines");
    }
}
