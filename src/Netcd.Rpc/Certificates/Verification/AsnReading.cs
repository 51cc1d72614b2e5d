using System.Formats.Asn1;
using System.Text;
using static Netcd.Rpc.Certificates.Verification.Rule;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>Reads the ASN.1 constructs that recur in certificates.</summary>
internal static class AsnReading
{
    /// <summary>Reads the constructed value with a context-specific tag, if it comes next.</summary>
    public static AsnReader? ReadOptionalSequence(this AsnReader reader, int tag) =>
        reader.IsNext(Tag(tag, isConstructed: true)) ? reader.ReadSequence(Tag(tag, isConstructed: true)) : null;

    /// <summary>Reads the content of the primitive value with a context-specific tag, if it comes next.</summary>
    public static byte[]? ReadOptional(this AsnReader reader, int tag) =>
        reader.IsNext(Tag(tag)) ? reader.ReadOctetString(Tag(tag)) : null;

    /// <summary>Reads an integer from 0 to <see cref="int.MaxValue"/>.</summary>
    public static int ReadCount(this AsnReader reader, Asn1Tag? tag = null) =>
        reader.TryReadInt32(out int count, tag) && count >= 0 ? count : throw new AsnContentException();

    public static int? ReadOptionalCount(this AsnReader reader, Asn1Tag tag) =>
        reader.IsNext(tag) ? reader.ReadCount(tag) : null;

    /// <summary>Reads an object identifier. Outside of policies, Go refuses one with a very large number.</summary>
    public static string ReadShortId(this AsnReader reader)
    {
        string id = reader.ReadObjectIdentifier();
        Require(id.Split('.').All(static arc => int.TryParse(arc, out _)), "an object identifier is too large");
        return id;
    }

    public static byte[] ReadWholeBytes(this AsnReader reader)
    {
        byte[] bytes = reader.ReadBitString(out int unusedBits);
        return unusedBits == 0 ? bytes : throw new AsnContentException();
    }

    public static List<T> ReadList<T>(this AsnReader reader, Func<AsnReader, T> readItem)
    {
        var items = new List<T>();
        for (AsnReader sequence = reader.ReadSequence(); sequence.HasData;)
        {
            items.Add(readItem(sequence));
        }

        return items;
    }

    public static bool IsNext(this AsnReader reader, Asn1Tag tag) => reader.HasData && reader.PeekTag() == tag;

    public static Asn1Tag Tag(int number, bool isConstructed = false) =>
        new(TagClass.ContextSpecific, number, isConstructed);

    public static string AsciiText(byte[] value)
    {
        Require(Ascii.IsValid(value), "an alternative name or a name constraint is not ASCII");
        return Encoding.ASCII.GetString(value);
    }
}
