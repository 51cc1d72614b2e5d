using Google.Protobuf;
using Netcd.CommandLine.Output;
using Netcd.Core.Membership;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Output;

/// <summary>Pieces that the text forms of several answers share.</summary>
internal static class TextForms
{
    private static readonly string[] Names = ["Key", "CreateRevision", "ModRevision", "Version", "Value", "Lease"];
    private static readonly string[] PreviousNames = [.. Names.Select(static name => "Prev" + name)];

    /// <summary>The key, the value: the bytes as they are stored and nothing else, on a terminal too, because scripts may have one.</summary>
    public static void Pair(this TextOutput output, in KeyValueView pair, PrintStyle style)
    {
        if (!style.ValuesOnly)
        {
            BytesLine(output, pair.Key, style.Hex);
        }

        BytesLine(output, pair.Value, style.Hex);
    }

    /// <inheritdoc cref="Pair(TextOutput, in KeyValueView, PrintStyle)"/>
    public static void Pair(this TextOutput output, KeyValue pair, PrintStyle style) =>
        output.Pair(ViewOf(pair), style);

    /// <summary>A pair as fields. Those of a previous pair have names that start with <c>Prev</c>.</summary>
    public static void PairFields(
        this TextOutput output, in KeyValueView pair, PrintStyle style, bool isPrevious = false)
    {
        string[] names = isPrevious ? PreviousNames : Names;
        output.Field(names[0], pair.Key);
        output.Field(names[1], pair.CreateRevision);
        output.Field(names[2], pair.ModRevision);
        output.Field(names[3], pair.Version);
        output.Field(names[4], pair.Value);
        output.LeaseId(names[5], pair.Lease, style);
    }

    /// <inheritdoc cref="PairFields(TextOutput, in KeyValueView, PrintStyle, bool)"/>
    public static void PairFields(this TextOutput output, KeyValue pair, PrintStyle style, bool isPrevious = false) =>
        output.PairFields(ViewOf(pair), style, isPrevious);

    /// <summary>The header as fields. Since 3.6 there is no revision where the server tells none.</summary>
    public static void Header(this TextOutput output, ResponseHeader? header, PrintStyle style)
    {
        header ??= new ResponseHeader();
        output.MemberId("ClusterID", header.ClusterId, style);
        output.MemberId("MemberID", header.MemberId, style);
        if (header.Revision > 0 || style.Release == EtcdRelease.V35)
        {
            output.Field("Revision", header.Revision);
        }

        output.Field("RaftTerm", header.RaftTerm);
    }

    /// <summary>The id of a member or cluster as a field. Since 3.6 <c>--hex</c> is heard here too.</summary>
    public static void MemberId(this TextOutput output, string name, ulong id, PrintStyle style) =>
        output.Field(name, id, HasHexIds(style) ? "x" : null);

    /// <summary>The id of a lease as a field.</summary>
    public static void LeaseId(this TextOutput output, string name, long id, PrintStyle style) =>
        output.Field(name, id, HasHexIds(style) ? "x16" : null);

    /// <summary>Bytes as field, quoted.</summary>
    public static void Field(this TextOutput output, string name, ByteString value) => output.Field(name, value.Span);

    private static bool HasHexIds(PrintStyle style) => style.Hex && style.Release != EtcdRelease.V35;

    private static KeyValueView ViewOf(KeyValue pair) => new()
    {
        Key = pair.Key.Span,
        CreateRevision = pair.CreateRevision,
        ModRevision = pair.ModRevision,
        Version = pair.Version,
        Value = pair.Value.Span,
        Lease = pair.Lease,
    };

    /// <summary>Writes a key or a value as a line, escaped in hexadecimal if that is asked for.</summary>
    public static void BytesLine(TextOutput output, ReadOnlySpan<byte> bytes, bool hex)
    {
        if (!hex)
        {
            output.Line(bytes);
            return;
        }

        Span<byte> line = output.GetSpan((4 * bytes.Length) + 1);
        int length = 0;
        foreach (byte value in bytes)
        {
            length += GoQuote.WriteByteEscape(value, line[length..]);
        }

        line[length] = (byte)'\n';
        output.Advance(length + 1);
    }
}
