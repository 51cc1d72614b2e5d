using System.Formats.Asn1;
using System.Text;

namespace Netcd.Server.Tests.Tls.Chains;

/// <summary>Writes ASN.1 values without checking their content, so that tests can make malformed ones.</summary>
internal static class Der
{
    public static readonly byte[] Null = [5, 0], True = [1, 1, 0xFF];

    public static byte[] Value(int tag, params byte[][] parts)
    {
        var content = new List<byte>();
        Array.ForEach(parts, content.AddRange);
        int size = content.Count;
        byte[] length = size < 128 ? [(byte)size]
            : size < 256 ? [0x81, (byte)size]
            : [0x82, (byte)(size >> 8), (byte)size];
        return [(byte)tag, .. length, .. content];
    }

    public static byte[] Sequence(params byte[][] parts) => Value(0x30, parts);

    public static byte[] Text(int tag, string text) => Value(tag, Encoding.Latin1.GetBytes(text));

    public static byte[] Bits(byte[] bytes) => Value(3, [0], bytes);

    public static byte[] Integer(System.Numerics.BigInteger number, int tag = 2) =>
        Value(tag, number.ToByteArray(isBigEndian: true));

    public static byte[] Id(string id)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        writer.WriteObjectIdentifier(id);
        return writer.Encode();
    }

    public static byte[] Name(string commonName, int tag = 12) =>
        Sequence(Value(0x31, Sequence(Id("2.5.4.3"), Text(tag, commonName))));

    public static byte[] Time(DateTimeOffset time) =>
        time.Year < 2050 ? Text(23, $"{time:yyMMddHHmmss}Z") : Text(24, $"{time:yyyyMMddHHmmss}Z");

    public static T Pick<T>(this Random random, params T[] choices) => choices[random.Next(choices.Length)];

    public static bool OneIn(this Random random, int count) => random.Next(count) == 0;
}
