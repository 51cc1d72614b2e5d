using System.Text;
using Google.Protobuf;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Transfer;
using Netcd.Protocol.Mvcc;

namespace Netcd.CommandLine.Tests.Transfer;

public sealed class ExportFormatTests
{
    private static readonly ImportOptions Defaults = new(null, null, false, false, false);
    private static readonly KeyValue[] Sample = [Pair("a", "grün 🙂\r\n", lease: 0x10), Pair("b", "")];

    [Fact]
    public void Arbitrary_bytes_survive_a_round_trip()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            KeyValue[] pairs =
            [
                .. Enumerable.Range(0, random.Next(20)).Select(i => new KeyValue
                {
                    Key = ByteString.CopyFrom([(byte)('a' + i), .. Arbitrary(random, 10)]),
                    Value = ByteString.CopyFrom(Arbitrary(random, seed % 50 == 0 ? 50_000 : 30)),
                    Lease = random.Next(2) * random.NextInt64(long.MinValue, long.MaxValue),
                }),
            ];
            Assert.True(pairs.SequenceEqual(Parse(Export(pairs))), $"seed {seed}");
        }
    }

    [Fact]
    public void Text_stays_readable_and_cannot_control_a_terminal() => Assert.Equal(
        [
            """{"key":"a","value":"grün 🙂\r\n","lease":"10"}""",
            """{"key":"<\u009b>","value_base64":"Gw=="}""",
        ],
        Encoding.UTF8.GetString(Export(Sample[0], Pair("<\u009b>", "\e"))).Split('\n')[1..3]);

    [Fact]
    public void An_export_that_is_cut_at_any_byte_is_refused()
    {
        byte[] document = """{"header":{},"kvs":[{"key":"YQ==","value":"YQ=="}],"count":1}"""u8.ToArray();
        foreach (byte[] whole in (byte[][])[Export(Sample)[..^1], document, [(byte)'[', .. document, (byte)']']])
        {
            Assert.NotEmpty(Parse(whole));
            Assert.All(
                Enumerable.Range(0, whole.Length),
                length => Assert.Throws<CommandException>(() => Parse(whole[..length])));
        }
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void Byte_order_marks_line_endings_and_blank_lines_do_not_matter(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        byte[] text = encoding.GetBytes(Encoding.UTF8.GetString(Export(Sample)).Replace("\n", "\r\n \r\n"));
        Assert.Equal(Sample, Parse([.. encoding.Preamble, .. text]));
        if (name == "utf-8")
        {
            Assert.Equal(Sample, Parse(text));
        }
        else
        {
            Assert.Contains("no byte order mark", Assert.Throws<CommandException>(() => Parse(text)).Message);
        }
    }

    [Theory]
    [InlineData("""{"prefix":"","revision":3,"isLocal":false,"keys":[{"key":"YQ==","value":"Yg==","lease":"10"}]}""")]
    [InlineData("""{"header":{"revision":3},"kvs":[{"key":"YQ==","value":"Yg==","lease":16}],"count":1}""")]
    [InlineData("[{\n\"Lease\": \"10\",\n\"Value\": \"b\",\n\"Key\": \"a\"\n}]")]
    public void Other_forms_are_read(string input) =>
        Assert.Equal([Pair("a", "b", 16)], Parse(Encoding.UTF8.GetBytes(input)));

    [Theory]
    [InlineData("""{"key":"a","value":"2"}""", "also in line 1")]
    [InlineData("""{"key":"b","vaule":"2"}""", "unknown field")]
    [InlineData("""{"key":"b"}""", "value is missing")]
    [InlineData("""{"key":"","value":""}""", "key is missing")]
    [InlineData("""{"key":"b","value":2}""", "must be a string")]
    [InlineData("""{"key":"b","value":"","value_base64":""}""", "one too many")]
    [InlineData("""{"key":"b","value_base64":"!"}""", "not valid base64")]
    [InlineData("""{"key":"b","value":"\ud800"}""", "not valid Unicode")]
    [InlineData("""{"key":"b","value":"","lease":{}}""", "lease ID")]
    [InlineData("""{key:"b"}""", "invalid JSON")]
    [InlineData("""{"export":"end"}""", "begin mark is missing")]
    [InlineData("""{"kvs":[{"key":"Yg==","value":"Yg=="}],"more":true}""", "--limit")]
    [InlineData("""{"kvs":[{"key":"Yg=="}],"count":1}""", "--keys-only")]
    public void An_error_names_its_line(string line, string problem)
    {
        byte[] input = Encoding.UTF8.GetBytes($"{TransferServer.Lines("a=1")}\n{line}\n");
        Assert.Matches($"^line 3: .*{problem}", Assert.Throws<CommandException>(() => Parse(input)).Message);
    }

    private static byte[] Arbitrary(Random random, int maxLength)
    {
        string[] pieces = ["a", " ", "\"", "\\", "\n", "\r", "\t", "\x7f", "é", "🙂", "\ufeff", "\u2028", "\U000e0001"];
        byte[] bytes = new byte[random.Next(maxLength)];
        random.NextBytes(bytes);
        return random.Next(2) == 0
            ? bytes
            : Encoding.UTF8.GetBytes(string.Concat(bytes.Select(b => pieces[b % pieces.Length])));
    }

    private static KeyValue Pair(string key, string value, long lease = 0) =>
        new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value), Lease = lease };

    private static byte[] Export(params KeyValue[] pairs)
    {
        using var file = new MemoryStream();
        var writer = new ExportWriter(new TextOutput(file, isTerminal: false), ByteString.Empty);
        Array.ForEach(pairs, writer.Write);
        writer.End();
        return file.ToArray();
    }

    private static KeyValue[] Parse(byte[] input)
    {
        using var keys = new DesiredKeys(Defaults);
        keys.Load(new MemoryStream(input), isPipe: true, static _ => { });
        return
        [
            .. Enumerable.Range(0, keys.Count)
                .Select(i => new KeyValue { Key = keys.KeyAt(i), Value = keys.ValueAt(i), Lease = keys.LeaseAt(i) }),
        ];
    }
}
