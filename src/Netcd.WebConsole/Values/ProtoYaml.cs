using System.Globalization;
using System.Text;
using Netcd.Primitives.Protobuf;

namespace Netcd.WebConsole.Values;

/// <summary>Writes a protobuf message as YAML: fields by their names where these are known, else by their numbers.</summary>
internal sealed class ProtoYaml(YamlWriter yaml)
{
    private const int Deepest = 40;

    /// <summary>Whether to hide the values of the maps that can hold a Secret's data.</summary>
    public bool IsMasked { get; init; }

    /// <summary>Whether to leave out the <c>managedFields</c> of the object's metadata.</summary>
    public bool HidesManagedFields { get; init; }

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

    /// <summary>Kubernetes accepts a time with microseconds only if it has all six digits.</summary>
    private static string TimeOf(ReadOnlySpan<byte> value, bool hasMicroseconds)
    {
        long seconds = (long)ProtoReader.NumberIn(value, 1);
        ulong nanoseconds = ProtoReader.NumberIn(value, 2);
        return seconds is < -62135596800 or > 253402300799
            ? seconds.ToString(CultureInfo.InvariantCulture)
            : DateTimeOffset.FromUnixTimeSeconds(seconds).ToString("s", CultureInfo.InvariantCulture)
                + (hasMicroseconds ? $".{nanoseconds / 1000:D6}Z" : "Z");
    }

    /// <summary>Kubernetes encodes most unset fields as zero or empty, and leaves them out of its own YAML.</summary>
    private static bool IsUnset(ReadOnlySpan<byte> value, Field field, bool isNumber) =>
        field is { Shape: FieldShape.OmittedIfZero, Form: not (FieldForm.Guessed or FieldForm.Message) }
        && (isNumber ? value is [0] : value.IsEmpty);

    private void WriteField(ReadOnlySpan<byte> message, Field field, List<Range> parts, bool isNumber, int depth)
    {
        if (field.Form == FieldForm.Inline && !isNumber && parts is [var embedded]
            && Write(message[embedded], field.Inner, depth))
        {
            return;
        }

        if ((parts is [var only] && IsUnset(message[only], field, isNumber))
            || (HidesManagedFields && depth == 1 && field.Name == KubernetesFields.ManagedFields))
        {
            return;
        }

        yaml.BeginField(field.Name, depth);
        if (field.Shape is not (FieldShape.List or FieldShape.Map) && parts.Count == 1)
        {
            WriteValue(message[parts[0]], field, isNumber, depth, isItem: false);
            return;
        }

        yaml.BeginBlock(isItem: false);
        foreach (Range part in parts)
        {
            if (field.Shape == FieldShape.Map)
            {
                WritePair(message[part], field, depth + 1);
            }
            else
            {
                yaml.BeginItem(depth);
                WriteValue(message[part], field, isNumber, depth, isItem: true);
            }
        }
    }

    private void WritePair(ReadOnlySpan<byte> pair, Field map, int depth)
    {
        ReadOnlySpan<byte> value = ProtoReader.BytesIn(pair, 2);
        yaml.BeginField(TextIn(pair, 1), depth);

        // Annotations count too, because kubectl apply copies the whole Secret into one.
        if (IsMasked && map.Name != "labels")
        {
            yaml.WriteText(Hidden(value.Length), depth);
        }
        else
        {
            WriteValue(value, map, isNumber: false, depth, isItem: false);
        }
    }

    private void WriteValue(ReadOnlySpan<byte> value, Field field, bool isNumber, int depth, bool isItem)
    {
        switch (field.Form)
        {
            case FieldForm.Flag when isNumber:
                yaml.WriteLiteral(NumberOf(value) == "0" ? "false" : "true");
                break;
            case var _ when isNumber:
                yaml.WriteLiteral(NumberOf(value));
                break;
            case FieldForm.Time or FieldForm.MicroTime or FieldForm.Json when value.IsEmpty:
                yaml.WriteLiteral("null");
                break;
            case FieldForm.Time or FieldForm.MicroTime:
                yaml.WriteText(TimeOf(value, field.Form == FieldForm.MicroTime), depth);
                break;
            case FieldForm.IntOrString when ProtoReader.NumberIn(value, 1) == 0:
                yaml.WriteLiteral(((long)ProtoReader.NumberIn(value, 2)).ToString(CultureInfo.InvariantCulture));
                break;
            case FieldForm.Quantity or FieldForm.IntOrString:
                yaml.WriteText(TextIn(value, field.Form == FieldForm.Quantity ? 1 : 3), depth);
                break;
            case FieldForm.Strings:
                WriteStrings(value, depth);
                break;
            case FieldForm.Json:
                ReadOnlySpan<byte> json = ProtoReader.BytesIn(value, 1);
                if (!new JsonYaml(yaml).TryWrite(json.ToArray(), field.Name, depth, isItem))
                {
                    WriteUnreadable(json, depth);
                }

                break;
            case FieldForm.Message:
            case FieldForm.Guessed when !IsText(value) || value is [(byte)'\n', _, ..]:
                WriteMessage(value, field, depth, isItem);
                break;
            default:
                bool isBytes = field.Form == FieldForm.Bytes;
                yaml.WriteText(isBytes ? Convert.ToBase64String(value) : Encoding.UTF8.GetString(value), depth);
                break;
        }
    }

    private void WriteStrings(ReadOnlySpan<byte> message, int depth)
    {
        int start = yaml.BeginBlock(isItem: false);
        for (var reader = new ProtoReader(message); reader.Next();)
        {
            yaml.BeginItem(depth);
            yaml.WriteText(Encoding.UTF8.GetString(reader.Bytes()), depth);
        }

        if (yaml.CancelEmptyBlock(start))
        {
            yaml.WriteLiteral("[]");
        }
    }

    private void WriteMessage(ReadOnlySpan<byte> value, Field field, int depth, bool isItem)
    {
        int start = yaml.BeginBlock(isItem);
        bool isValid = Write(value, field.Inner, depth + 1);
        if (!yaml.CancelEmptyBlock(start))
        {
            return;
        }

        if (isValid)
        {
            yaml.WriteLiteral("{}");
        }
        else
        {
            WriteUnreadable(value, depth);
        }
    }

    private void WriteUnreadable(ReadOnlySpan<byte> value, int depth) => yaml.WriteText(
        IsText(value) ? Encoding.UTF8.GetString(value) : "base64:" + Convert.ToBase64String(value), depth);
}
