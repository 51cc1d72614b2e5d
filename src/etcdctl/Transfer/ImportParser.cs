using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Netcd.CommandLine.Commands;
using Netcd.Primitives.GoText;

namespace Netcd.Etcdctl.Transfer;

/// <summary>Parses an export of etcdctl or of the console, or the output of <c>get -w json</c>.</summary>
/// <param name="json">The input.</param>
/// <param name="add">Receives each key with its value, lease and line.</param>
internal sealed class ImportParser(JsonTokens json, Action<byte[], byte[], long, int> add)
{
    private const string Example = "write each key as {\"key\":\"NAME\",\"value\":\"TEXT\"}";

    private const string KeepList =
        "filter the output of `get -w json` inside its list, as in jq '.kvs |= map(select(CONDITION))'";

    private readonly List<byte[]> _prefixes = [];
    private readonly Base64Suspicion _base64 = new();
    private int? _openExport;
    private Fields? _lowest;
    private Fields? _highest;

    /// <summary>The prefixes that the input says were exported.</summary>
    public IReadOnlyList<byte[]> Prefixes => _prefixes;

    /// <summary>Whether the input itself shows that it is complete. Bare lines of keys do not.</summary>
    public bool HasEnd { get; private set; }

    /// <summary>Whether the input is the output of a <c>get</c> whose filter left keys out.</summary>
    public bool IsFiltered { get; private set; }

    /// <summary>Whether the input is the output of <c>get</c>, which does not say which range was read.</summary>
    public bool IsFromGet { get; private set; }

    /// <summary>Whether the input has only one Kubernetes namespace of its prefix.</summary>
    public bool IsOfNamespace { get; private set; }

    /// <summary>A key outside the exported prefixes, which only an edit can have put there, or null.</summary>
    public (byte[] Key, int Line)? Stray { get; private set; }

    /// <summary>Reads the whole input.</summary>
    /// <exception cref="CommandException">The input is empty, invalid or cut short.</exception>
    public void Parse()
    {
        if (json.Next() == JsonTokenType.None)
        {
            throw JsonTokens.Error(1, "the input is empty, so the command that wrote it has probably failed");
        }

        int lastLine;
        do
        {
            // Tools such as `jq -s` and ConvertTo-Json put the objects into an array.
            if (json.Type is not (JsonTokenType.StartArray or JsonTokenType.EndArray))
            {
                Accept(ReadObject(isListed: false));
            }

            lastLine = json.Line;
        }
        while (json.Next() != JsonTokenType.None);

        RequireClosed(lastLine);
        if (!HasEnd && _base64.Key is { } decoded)
        {
            throw JsonTokens.Error(
                1,
                $"all keys and values look like base64, such as the key for {GoQuote.Quote(decoded)}: {KeepList}, or "
                + "rename the fields to key_base64 and value_base64. If they are meant as text, put them between the "
                + "lines {\"export\":\"begin\"} and {\"export\":\"end\"}");
        }

        FindStray();
    }

    /// <summary>Checks the keys since the last call. They all have a prefix if the lowest and highest do.</summary>
    private void FindStray()
    {
        foreach (Fields? edge in (Fields?[])[_lowest, _highest])
        {
            if (edge?.Key is { } key && _prefixes.Count > 0 && !_prefixes.Exists(p => key.AsSpan().StartsWith(p)))
            {
                Stray ??= (key, edge.Line);
            }
        }

        (_lowest, _highest) = (null, null);
    }

    private void RequireClosed(int line)
    {
        if (_openExport is { } begin)
        {
            throw JsonTokens.Error(
                line, $"the export that begins in line {begin} is cut short, because its end mark is missing");
        }
    }

    private void Accept(Fields fields)
    {
        bool isDocument = fields.Has("header") || fields.Has("kvs") || fields.Has("keys");
        string[] known = isDocument ? ["header", "kvs", "more", "count", "keys", "prefix", "revision", "islocal"]
            : fields.Has("export") ? ["export", "prefix", "namespace"]
            : ["key", "value", "lease"];
        if (fields.Names.Find(name => !known.Contains(name)) is { } unknown)
        {
            throw fields.Error(fields.Has("create_revision") || fields.Has("mod_revision")
                ? $"this is a single entry of `get`, whose key and value are base64: {KeepList}"
                : $"unknown field {GoQuote.Quote(unknown)}: {Example}");
        }

        if (isDocument)
        {
            AcceptDocument(fields);
        }
        else if (fields.Has("export"))
        {
            AcceptMark(fields);
        }
        else
        {
            AcceptKey(fields, fields.Value ?? throw fields.Error($"the value is missing: {Example}"));
            _base64.Add(fields.Key!, fields.Value, fields.NamesEncoding);
        }
    }

    private void AcceptKey(Fields fields, byte[] value)
    {
        byte[] key = fields.Key is [_, ..] ? fields.Key : throw fields.Error($"the key is missing or empty: {Example}");
        _lowest = _lowest is null || key.AsSpan().SequenceCompareTo(_lowest.Key) < 0 ? fields : _lowest;
        _highest = _highest is null || key.AsSpan().SequenceCompareTo(_highest.Key) > 0 ? fields : _highest;
        add(key, value, fields.Lease, fields.Line);
    }

    private void AcceptMark(Fields fields)
    {
        if (fields.Mark == "begin")
        {
            RequireClosed(fields.Line);
            _openExport = fields.Line;
            _prefixes.AddRange(fields.Prefix is { } prefix ? [prefix] : []);
        }
        else if (fields.Mark == "end" && _openExport is not null)
        {
            (_openExport, HasEnd) = (null, true);
            FindStray();
        }
        else
        {
            throw fields.Error(fields.Mark == "end"
                ? "the export is cut short, because its begin mark is missing"
                : "\"export\" must be \"begin\" or \"end\"");
        }
    }

    private void AcceptDocument(Fields fields)
    {
        if (fields.HasMore)
        {
            throw fields.Error("this output of `get` is cut short by --limit: use `etcdctl export`");
        }

        // `get` omits an empty value, so only the lack of all values reveals these flags.
        if ((fields.Count > 0 || fields.ListedKeys > 0) && !fields.HasListedValue)
        {
            throw fields.Error("the input has no values, as after --keys-only or --count-only: use `etcdctl export`");
        }

        _prefixes.AddRange(fields.Prefix is { } prefix ? [FromBase64(prefix, "prefix")] : []);
        IsFiltered |= fields.Count > fields.ListedKeys;
        IsFromGet |= fields.Prefix is null;
        HasEnd = true;
        FindStray();
    }

    /// <param name="isListed">Whether the object is in a document's list, where all bytes are base64.</param>
    private Fields ReadObject(bool isListed)
    {
        const int MaxFields = 16;
        const string Encoded = "_base64";
        Fields fields = json.Type == JsonTokenType.StartObject
            ? new Fields(json.Line)
            : throw json.Error($"expected a JSON object: {Example}");
        while (json.Next() != JsonTokenType.EndObject)
        {
            string spelled = Encoding.UTF8.GetString(json.Text).ToLowerInvariant();
            bool isEncoded = spelled.EndsWith(Encoded, StringComparison.Ordinal);
            string name = isEncoded ? spelled[..^Encoded.Length] : spelled;
            if (fields.Has(name) || fields.Names.Count == MaxFields)
            {
                throw json.Error($"the field {GoQuote.Quote(spelled)} is one too many: {Example}");
            }

            fields.Names.Add(name);
            fields.NamesEncoding |= isEncoded;
            json.Next();
            switch (name)
            {
                case "key": fields.Key = ReadBytes(spelled, isListed || isEncoded); break;
                case "value": fields.Value = ReadBytes(spelled, isListed || isEncoded); break;
                case "prefix": fields.Prefix = ReadBytes(spelled, isEncoded); break;
                case "namespace": IsOfNamespace = ReadBytes(spelled, isEncoded).Length > 0; break;
                case "export": fields.Mark = Encoding.UTF8.GetString(ReadBytes(spelled, isEncoded)); break;
                case "lease": fields.Lease = ReadLease(isDecimal: fields.Has("mod_revision")); break;
                case "count" when long.TryParse(json.Text, out long count): fields.Count = count; break;
                case "more" when json.Type == JsonTokenType.True: fields.HasMore = true; break;
                case "kvs" or "keys" when !isListed: ReadList(fields); break;
                default: json.Skip(); break;
            }
        }

        return fields;
    }

    private void ReadList(Fields document)
    {
        if (json.Type != JsonTokenType.StartArray)
        {
            throw json.Error($"expected an array of keys: {Example}");
        }

        while (json.Next() != JsonTokenType.EndArray)
        {
            Fields fields = ReadObject(isListed: true);
            AcceptKey(fields, fields.Value ?? []);
            document.ListedKeys++;
            document.HasListedValue |= fields.Value is not null;
        }
    }

    private byte[] ReadBytes(string name, bool isBase64) =>
        json.Type != JsonTokenType.String ? throw json.Error($"\"{name}\" must be a string in double quotes")
        : isBase64 ? FromBase64(json.Text, name)
        : json.Text.ToArray();

    private byte[] FromBase64(Span<byte> text, string name) =>
        Base64.DecodeFromUtf8InPlace(text, out int length) == OperationStatus.Done
            ? text[..length].ToArray()
            : throw json.Error($"\"{name}\" is not valid base64: " + (name.Contains('_')
                ? $"put plain text in \"{name.Split('_')[0]}\""
                : $"this form encodes all keys and values. For plain text, {Example} on its own line"));

    private long ReadLease(bool isDecimal)
    {
        NumberStyles style = isDecimal || json.Type == JsonTokenType.Number
            ? NumberStyles.Float
            : NumberStyles.HexNumber;
        return json.Type == JsonTokenType.Null ? 0
            : long.TryParse(json.Text, style, CultureInfo.InvariantCulture, out long lease) ? lease
            : throw json.Error("\"lease\" must be a lease ID as `etcdctl lease list` shows it");
    }

    /// <summary>The fields of one object. Its kind is known only at its end, because their order is free.</summary>
    private sealed record Fields(int Line)
    {
        public List<string> Names { get; } = [];

        public byte[]? Key { get; set; }

        public byte[]? Value { get; set; }

        public byte[]? Prefix { get; set; }

        public string? Mark { get; set; }

        public long Lease { get; set; }

        public long Count { get; set; }

        public bool NamesEncoding { get; set; }

        public bool HasMore { get; set; }

        public long ListedKeys { get; set; }

        public bool HasListedValue { get; set; }

        public bool Has(string name) => Names.Contains(name);

        public CommandException Error(string problem) => JsonTokens.Error(Line, problem);
    }
}
