using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Netcd.Primitives.Protobuf;

namespace Netcd.WebConsole.Values;

/// <summary>Writes a protobuf message as YAML: fields by their names where these are known, else by their numbers.</summary>
internal sealed partial class ProtoYaml
{
    private const int Deepest = 40;

    /// <summary>Indentation can make the text many times longer than the message.</summary>
    private const int MaxLength = 16 << 20;

    private readonly StringBuilder _text = new();
    private bool _continuesLine;

    /// <summary>Whether to hide the values of the maps that can hold a Secret's data.</summary>
    public bool IsMasked { get; init; }

    /// <summary>Whether the text became too long and is incomplete.</summary>
    public bool IsTooLong => _text.Length > MaxLength;

    /// <summary>The YAML.</summary>
    public override string ToString() => _text.ToString();

    /// <summary>Adds a line with a text.</summary>
    public void Line(string name, string value) => _text.Append(name).Append(": ").Append(Scalar(value)).Append('\n');

    /// <summary>Adds the fields of a message.</summary>
    /// <returns>False if the message is malformed. Nothing is written then.</returns>
    public bool Write(ReadOnlySpan<byte> message, FieldTable? fields, int depth = 0)
    {
        // Fields that come several times need not stand together.
        var order = new List<(int Number, List<Range> Parts, bool IsNumber)>();

        // A hash table would let the author of a value choose field numbers that collide.
        var indexes = new SortedDictionary<int, int>();
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            int number = reader.Field;
            bool isNumber = reader.Wire != ProtoReader.WireType.Bytes;
            int start = reader.Position;
            if (isNumber)
            {
                reader.Skip();
            }
            else
            {
                int length = reader.Bytes().Length;
                start = reader.Position - length;
            }

            if (!indexes.TryGetValue(number, out int index))
            {
                index = indexes[number] = order.Count;
                order.Add((number, [], isNumber));
            }

            order[index].Parts.Add(start..reader.Position);
        }

        if (reader.IsMalformed || depth > Deepest)
        {
            return false;
        }

        foreach ((int number, List<Range> parts, bool isNumber) in order)
        {
            Field field = fields?.GetValueOrDefault(number) ?? new Field(number.ToString(CultureInfo.InvariantCulture), FieldForm.Guessed);
            WriteField(message, field, parts, isNumber, depth);
        }

        return true;
    }

    /// <summary>Returns a string field of a message, or an empty string if it is missing.</summary>
    public static string TextIn(ReadOnlySpan<byte> message, int field) =>
        Encoding.UTF8.GetString(ProtoReader.BytesIn(message, field));

    /// <summary>Returns the text that stands for a masked value.</summary>
    public static string Hidden(int length) => $"(hidden, {length} bytes)";

    /// <summary>Writes the name of a field. Its value must follow.</summary>
    public void BeginField(string name, int depth) => Indent(depth).Append(Scalar(name)).Append(':');

    /// <summary>Writes the dash of an item in a list. Its value must follow.</summary>
    public void BeginItem(int depth) => Indent(depth).Append('-');

    /// <summary>Begins a value of several lines. In an item, the first of them follows the dash.</summary>
    public void BeginBlock(bool isItem)
    {
        _text.Append(isItem ? ' ' : '\n');
        _continuesLine = isItem;
    }

    /// <summary>Writes a value that is already YAML.</summary>
    public void WriteLiteral(string value) => _text.Append(' ').Append(value).Append('\n');

    private static string Scalar(string text) => Plain().IsMatch(text) && !Special().IsMatch(text) ? text : Quoted(text);

    /// <summary>Every JSON string is one of YAML.</summary>
    private static string Quoted(string text) => "\"" + System.Text.Json.JsonEncodedText.Encode(text, System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping) + "\"";

    private static string NumberOf(ReadOnlySpan<byte> value)
    {
        ReadOnlySpan<byte> rest = value;
        return ProtoReader.TryVarint(ref rest, out ulong number) && rest.IsEmpty ? ((long)number).ToString(CultureInfo.InvariantCulture) : "0x" + Convert.ToHexStringLower(value);
    }

    private static bool IsText(ReadOnlySpan<byte> value)
    {
        foreach (byte b in value)
        {
            if (b is < 0x20 and not ((byte)'\n' or (byte)'\t' or (byte)'\r') or 0x7f)
            {
                return false;
            }
        }

        return System.Text.Unicode.Utf8.IsValid(value);
    }

    private static string TimeOf(ReadOnlySpan<byte> value)
    {
        long seconds = (long)ProtoReader.NumberIn(value, 1);
        long nanoseconds = (long)ProtoReader.NumberIn(value, 2);
        return seconds is < -62135596800 or > 253402300799
            ? seconds.ToString(CultureInfo.InvariantCulture)
            : DateTimeOffset.FromUnixTimeSeconds(seconds).AddTicks(nanoseconds / TimeSpan.NanosecondsPerTick).ToString(nanoseconds == 0 ? "yyyy-MM-ddTHH:mm:ssZ" : "yyyy-MM-ddTHH:mm:ss.ffffffZ", CultureInfo.InvariantCulture);
    }

    private void WriteField(ReadOnlySpan<byte> message, Field field, List<Range> parts, bool isNumber, int depth)
    {
        if (field.Form == FieldForm.Inline && !isNumber && parts is [var embedded]
            && Write(message[embedded], field.Inner, depth))
        {
            return;
        }

        // Kubernetes encodes unset strings and times as empty values, and leaves them out of its own YAML.
        if (field is { Form: FieldForm.Text or FieldForm.Time, IsList: false }
            && parts is [var only] && message[only].IsEmpty)
        {
            return;
        }

        BeginField(field.Name, depth);
        if (field.Form is FieldForm.Map or FieldForm.BytesMap or FieldForm.QuantityMap)
        {
            _text.Append('\n');
            foreach (Range part in parts)
            {
                WritePair(message[part], field, depth + 1);
            }
        }
        else if (!field.IsList && parts.Count == 1)
        {
            WriteValue(message[parts[0]], field, isNumber, depth, isItem: false);
        }
        else
        {
            _text.Append('\n');
            foreach (Range part in parts)
            {
                BeginItem(depth);
                WriteValue(message[part], field, isNumber, depth, isItem: true);
            }
        }
    }

    private void WritePair(ReadOnlySpan<byte> pair, Field map, int depth)
    {
        string key = "";
        ReadOnlySpan<byte> value = default;
        var reader = new ProtoReader(pair);
        while (reader.Next())
        {
            if (reader.Field == 1)
            {
                key = Encoding.UTF8.GetString(reader.Bytes());
            }
            else
            {
                value = reader.Bytes();
            }
        }

        BeginField(key, depth);

        // Annotations count too, because kubectl apply copies the whole Secret into one.
        string text = IsMasked && map.Name != "labels" ? Hidden(value.Length)
            : map.Form == FieldForm.BytesMap ? Convert.ToBase64String(value)
            : map.Form == FieldForm.QuantityMap ? TextIn(value, 1)
            : Encoding.UTF8.GetString(value);
        WriteText(text, depth);
    }

    private void WriteValue(ReadOnlySpan<byte> value, Field field, bool isNumber, int depth, bool isItem)
    {
        if (isNumber)
        {
            string number = NumberOf(value);
            _text.Append(' ').Append(field.Form == FieldForm.Flag ? (number == "0" ? "false" : "true") : number).Append('\n');
        }
        else if (field.Form == FieldForm.Time)
        {
            _text.Append(" \"").Append(TimeOf(value)).Append("\"\n");
        }
        else if (field.Form == FieldForm.IntOrString && ProtoReader.NumberIn(value, 1) == 0)
        {
            _text.Append(' ').Append((long)ProtoReader.NumberIn(value, 2)).Append('\n');
        }
        else if (field.Form is FieldForm.Wrapped or FieldForm.IntOrString)
        {
            WriteText(TextIn(value, field.Form == FieldForm.Wrapped ? 1 : 3), depth);
        }
        else if (field.Form == FieldForm.Message || (field.Form == FieldForm.Guessed && (!IsText(value) || value is [(byte)'\n', _, ..])))
        {
            WriteMessage(value, field, depth, isItem);
        }
        else
        {
            WriteText(field.Form == FieldForm.Bytes ? Convert.ToBase64String(value) : Encoding.UTF8.GetString(value), depth);
        }
    }

    private void WriteMessage(ReadOnlySpan<byte> value, Field field, int depth, bool isItem)
    {
        if (value.IsEmpty)
        {
            _text.Append(" {}\n");
            return;
        }

        BeginBlock(isItem);
        int start = _text.Length;
        if (!Write(value, field.Inner, depth + 1))
        {
            _text.Length--;
            _continuesLine = false;
            WriteText(IsText(value) ? Encoding.UTF8.GetString(value) : "base64:" + Convert.ToBase64String(value), depth);
        }
        else if (_text.Length == start)
        {
            _text.Length--;
            _continuesLine = false;
            _text.Append(" {}\n");
        }
    }

    /// <summary>Writes a string as a value.</summary>
    public void WriteText(string text, int depth)
    {
        // Files in configuration maps are read line by line.
        if (text.Contains('\n', StringComparison.Ordinal) && !text.Contains('\r', StringComparison.Ordinal) && !text.StartsWith(' ') && !text.StartsWith('\n') && IsText(Encoding.UTF8.GetBytes(text)))
        {
            _text.Append(text.EndsWith('\n') ? (text.EndsWith("\n\n", StringComparison.Ordinal) ? " |+\n" : " |\n") : " |-\n");
            foreach (string line in (text.EndsWith('\n') ? text[..^1] : text).Split('\n'))
            {
                (line.Length == 0 ? _text : Indent(depth + 1)).Append(line).Append('\n');
            }
        }
        else
        {
            _text.Append(' ').Append(Scalar(text)).Append('\n');
        }
    }

    private StringBuilder Indent(int depth)
    {
        // Without indentation, the rest of a text that is too long grows only in proportion to the message.
        int width = _continuesLine || IsTooLong ? 0 : depth * 2;
        _continuesLine = false;
        return _text.Append(' ', width);
    }

    [GeneratedRegex(@"^[A-Za-z_/][A-Za-z0-9_./@+-]*\z")]
    private static partial Regex Plain();

    [GeneratedRegex(@"^(true|false|yes|no|on|off|null|y|n)\z", RegexOptions.IgnoreCase)]
    private static partial Regex Special();
}
