using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Netcd.CommandLine.Tests.Transfer;
using Netcd.Etcdctl.Output;
using Netcd.Primitives.Protobuf;
using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.Etcdctl.Tests;

[Collection(nameof(TransferServer))]
public sealed class ObjectYamlTests(TransferServer server)
{
    private static readonly string[] Pieces =
    [
        "\n", "\n", "\n", "\n\n", "\r\n", "\r", " ", "  ", "\t", "a", "word", "#", " #", ": ", ":", "- ", "-", "? ",
        "---", "...", "|", ">", "\"", "'", "\\", "\\n", "{", "]", ",", "&a", "*a", "!", "%", "@", "`", "<<", "=", "~",
        "null", "No", "y", "ON", "true", "0", "017", "0x1F", "1_000", "1e3", ".5", ".inf", "1:30", "2001-01-01", "_",
        "\0", "\a", "\e[31m", "\u007f", "\u0085", "\u00a0", "\u00e9", "\u200d", "\u2028", "\u202e", "\ue000", "\ufeff",
        "\ufffd", "\uffff", "\U0001f600", "\U000e0001",
    ];

    private static readonly string[] Literals =
    [
        "0", "-1", "9223372036854775807", "-9223372036854775808", "0.5", "1e3", "1E+21", "-2.5e-7", "true", "false",
        "null",
    ];

    [ExtendedFact]
    public async Task Kubectl_reads_generated_objects_as_they_were_stored()
    {
        var expected = new List<JsonNode>();
        for (int seed = 0; seed < 300; seed++)
        {
            (byte[] stored, JsonNode json) = seed % 2 == 0 ? ConfigMap(new Random(seed)) : Custom(new Random(seed));
            json["metadata"] = new JsonObject { ["name"] = "a", ["labels"] = new JsonObject { ["b"] = "c" } };
            await server.Client.PutAsync($"yaml/{seed:D3}", stored);
            expected.Add(json);
        }

        string yaml = (await server.RunAsync("get", "--prefix", "yaml/", "--decode", "--print-value-only")).Output;
        using var folder = new TempFolder();
        string file = Path.Join(folder.Path, "objects.yaml");
        await File.WriteAllTextAsync(file, yaml);
        CommandResult read = ProcessRunner.Run(
            Environment.GetEnvironmentVariable("KUBECTL") ?? "kubectl",
            ["label", "--local", "--filename", file, "b=c", "--output=jsonpath={@}{\"\\n\"}"],
            TimeSpan.FromMinutes(1));

        Assert.True(read.ExitCode == 0, read.StderrText);
        JsonNode[] actual = [.. read.StdoutText.TrimEnd().Split('\n').Select(static line => JsonNode.Parse(line)!)];
        Assert.Equal(expected.Count, actual.Length);
        Assert.All(
            expected.Zip(actual),
            static pair => Assert.True(JsonNode.DeepEquals(pair.First, pair.Second), $"{pair.First}\n{pair.Second}"));
        Assert.DoesNotMatch(@"[\p{Cc}\p{Cf}\p{Zl}-[\n]]", yaml);
    }

    [Theory]
    [InlineData("a\n  b\n", "|\n  a\n    b")]
    [InlineData("global\n\tmaxconn 100\n", "\"\\\n  global\\n\\\n  \\tmaxconn 100\\n\"")]
    [InlineData(" a\r\nb", "\"\\\n  \\ a\\r\\n\\\n  b\"")]
    [InlineData("\U0001f600", "\"\U0001f600\"")]
    public void A_string_keeps_its_lines_and_its_special_characters(string text, string yaml)
    {
        ByteString stored = Thing("{},\"a\":" + JsonValue.Create(text).ToJsonString());

        string[]? lines = new ObjectText(reveals: false).LinesOf(stored);

        Assert.Equal("a: " + yaml, string.Join('\n', lines![3..]));
    }

    [Fact]
    public void A_diff_hides_managed_fields()
    {
        static ByteString Managed(string manager, int size) =>
            Thing($$"""{"managedFields":[{"manager":"{{manager}}"}]},"spec":{"managedFields":{{size}}}""");
        var objects = new ObjectText(reveals: false);

        Assert.Equal(["  (only managedFields differ)"], objects.Compare(Managed("helm", 1), Managed("kubectl", 1)));
        Assert.Equal(
            ["-   managedFields: 1", "+   managedFields: 2"],
            objects.Compare(Managed("helm", 1), Managed("kubectl", 2))!.Where(static line => line[0] != ' '));
    }

    private static ByteString Thing(string metadataAndRest) =>
        ByteString.CopyFromUtf8($$"""{"apiVersion":"v1","kind":"Thing","metadata":{{metadataAndRest}}}""");

    private static (byte[] Stored, JsonNode Json) ConfigMap(Random random)
    {
        var data = new JsonObject();
        for (int i = 0; i < 20; i++)
        {
            data[Key(random)] = Text(random);
        }

        byte[] content =
        [
            .. Field(1, Field(1, "a")),
            .. data.SelectMany(static pair => Field(2, [.. Field(1, pair.Key), .. Field(2, (string)pair.Value!)])),
        ];
        return (
            [.. "k8s\0"u8, .. Field(1, [.. Field(1, "v1"), .. Field(2, "ConfigMap")]), .. Field(2, content)],
            new JsonObject { ["apiVersion"] = "v1", ["kind"] = "ConfigMap", ["data"] = data });
    }

    private static (byte[] Stored, JsonNode Json) Custom(Random random)
    {
        var spec = new JsonObject { ["fieldsV1"] = Value(random, depth: 2), ["rest"] = Value(random, depth: 4) };
        ByteString stored = Thing($$"""{"name":"a"},"spec":{{spec.ToJsonString()}}""");
        return (stored.ToByteArray(), JsonNode.Parse(stored.Span)!);
    }

    private static JsonNode? Value(Random random, int depth) => random.Next(depth == 0 ? 2 : 6) switch
    {
        0 => Text(random),
        1 => JsonNode.Parse(Literals[random.Next(Literals.Length)]),
        2 or 3 => new JsonArray([.. Enumerable.Range(0, random.Next(5)).Select(_ => Value(random, depth - 1))]),
        _ => new JsonObject(Enumerable.Range(0, random.Next(5)).Select(_ => Key(random)).Distinct()
            .Select(key => KeyValuePair.Create(key, Value(random, depth - 1)))),
    };

    private static string Key(Random random) => Text(random) + (random.Next(30) == 0 ? new string('k', 1100) : "");

    private static string Text(Random random) =>
        string.Concat(random.GetItems(Pieces.AsSpan(0, random.Next(2) == 0 ? 20 : Pieces.Length), random.Next(7)));

    private static byte[] Field(int number, string text) => Field(number, Encoding.UTF8.GetBytes(text));

    private static byte[] Field(int number, byte[] value)
    {
        byte[] buffer = new byte[value.Length + 8];
        var writer = new ProtoWriter(buffer);
        writer.Message(number, value);
        return writer.WrittenSpan.ToArray();
    }
}
