using Netcd.Primitives.GoText;
using SharpYaml;
using SharpYaml.Events;

namespace Netcd.CommandLine.Settings;

/// <summary>
/// Reads the first document of a YAML (or JSON) text into <see cref="YamlNode"/>s, with the types that etcd's YAML library gives to plain
/// scalars. Later keys replace equal ones, merge keys and aliases work. Works on parser events, so it needs no reflection.
/// </summary>
internal sealed class YamlReader
{
    private const int MaxNodes = 100_000;
    private const int MaxLiteralNodes = 2_000_000;
    private const int MaxDepth = 100;

    private readonly EventReader _parser;
    private readonly bool _isLiteral;
    private readonly Dictionary<string, YamlNode> _anchors = new(StringComparer.Ordinal);
    private readonly Stack<int> _open = new();
    private int _nodes;

    private YamlReader(IParser parser, bool isLiteral) => (_parser, _isLiteral) = (new EventReader(parser), isLiteral);

    /// <summary>Line of the innermost bracket or brace that is open; 0 for none.</summary>
    private int OpenBracket => _open.TryPeek(out int line) ? line : 0;

    /// <summary>Reads a text; an empty one is null.</summary>
    /// <exception cref="SettingsFileException">The text is no YAML, or holds more than 100,000 nodes.</exception>
    public static YamlNode Read(string text) => Read(text, isLiteral: false);

    /// <summary>
    /// Reads YAML with names and keys. Every scalar except null is a string as it was written, and nothing is dropped:
    /// a repeated key, an unknown tag and a second document are errors.
    /// </summary>
    /// <exception cref="SettingsFileException">The text is not such YAML, or is too large.</exception>
    public static YamlNode ReadLiteral(string text) => Read(text, isLiteral: true);

    private static YamlNode Read(string text, bool isLiteral)
    {
        // This parser descends from libyaml, as etcd's does, so it accepts the same departures from the standard.
        var reader = new YamlReader(Parser.CreateParser(new StringReader(text), 2 * MaxDepth), isLiteral);
        try
        {
            reader._parser.Expect<StreamStart>();
            YamlNode root = reader._parser.Allow<DocumentStart>() is not null ? reader.ReadNode(0) : YamlNode.Null;
            while (isLiteral && reader._parser.Allow<DocumentEnd>() is not null
                && reader._parser.Allow<DocumentStart>() is { } next)
            {
                if (reader.ReadNode(0).Kind != YamlKind.Null)
                {
                    throw YamlMistake.At(next.Start.Line + 1, "a second document begins here; merge it with the first");
                }
            }

            return root;
        }
        catch (YamlException e)
        {
            throw YamlMistake.Of(e, text, reader.OpenBracket);
        }
    }

    private YamlNode ReadNode(int depth)
    {
        if (++_nodes > (_isLiteral ? MaxLiteralNodes : MaxNodes) || depth > MaxDepth)
        {
            throw new SettingsFileException("error converting YAML to JSON: yaml: document is too large or too deep");
        }

        if (_parser.Allow<AnchorAlias>() is { } alias)
        {
            return _anchors.TryGetValue(alias.Value, out YamlNode? target)
                ? target
                : throw YamlMistake.At(alias.Start.Line + 1, $"unknown anchor '{alias.Value}' referenced");
        }

        if (_parser.Allow<Scalar>() is { } scalar)
        {
            return Keep(scalar, _isLiteral ? YamlScalar.Literal(scalar) : YamlScalar.Resolve(scalar));
        }

        if (_parser.Allow<SequenceStart>() is { } sequence)
        {
            var items = new List<YamlNode>();
            Open(sequence.Style == YamlStyle.Flow, sequence);
            while (_parser.Allow<SequenceEnd>() is null)
            {
                int line = _parser.Peek<ParsingEvent>()!.Start.Line + 1;
                items.Add(ReadNode(depth + 1) with { Line = line });
            }

            Close(sequence.Style == YamlStyle.Flow);
            return Keep(sequence, new YamlNode(YamlKind.Array, "") { Items = items });
        }

        return ReadMapping(depth);
    }

    private YamlNode ReadMapping(int depth)
    {
        MappingStart start = _parser.Expect<MappingStart>();
        var members = new SortedDictionary<string, YamlNode>(StringComparer.Ordinal);
        var merged = new List<YamlNode>();
        Open(start.Style == YamlStyle.Flow, start);
        while (_parser.Allow<MappingEnd>() is null)
        {
            bool isMerge = _parser.Peek<Scalar>() is { IsPlainImplicit: true, Value: "<<" };
            int line = _parser.Peek<ParsingEvent>()!.Start.Line + 1;
            YamlNode key = ReadNode(depth + 1);
            YamlNode value = ReadNode(depth + 1);
            if (isMerge)
            {
                merged.AddRange(value.Kind == YamlKind.Array ? value.Items : [value]);
                continue;
            }

            if (key.Kind is YamlKind.Array or YamlKind.Object or YamlKind.Null)
            {
                throw new SettingsFileException("error converting YAML to JSON: unsupported map key of type: " + key.KindName, line);
            }

            if (_isLiteral && members.TryGetValue(key.Text, out YamlNode? first))
            {
                throw YamlMistake.At(line, $"{GoQuote.Quote(key.Text)} appears twice; merge it with line {first.Line}");
            }

            members[key.Text] = value with { Line = line };
        }

        Close(start.Style == YamlStyle.Flow);
        foreach ((string key, YamlNode value) in merged.SelectMany(m => m.Members))
        {
            members.TryAdd(key, value);
        }

        return Keep(start, new YamlNode(YamlKind.Object, "") { Members = members });
    }

    private void Open(bool isFlow, NodeEvent start)
    {
        if (isFlow)
        {
            _open.Push(start.Start.Line + 1);
        }
    }

    private void Close(bool isFlow)
    {
        if (isFlow)
        {
            _open.Pop();
        }
    }

    private YamlNode Keep(NodeEvent start, YamlNode node)
    {
        if (start.Anchor is not null)
        {
            _anchors[start.Anchor] = node;
        }

        return node;
    }
}
