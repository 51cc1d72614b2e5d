using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Netcd.Primitives.GoText;
using SharpYaml.Events;

namespace Netcd.CommandLine.Settings;

/// <summary>Type and JSON text of a YAML scalar, as the YAML 1.1 rules of etcd's library have it. Pure.</summary>
internal static class YamlScalar
{
    /// <summary>Resolves a scalar; a quoted or tagged one is text unless its tag names another type.</summary>
    public static YamlNode Resolve(Scalar scalar)
    {
        string text = scalar.Value;
        string? type = scalar.Tag?.Replace("tag:yaml.org,2002:", "", StringComparison.Ordinal);
        if (type is null ? !scalar.IsPlainImplicit : type is not ("int" or "float" or "bool" or "null"))
        {
            bool isEncoded = type == "binary" && Base64.IsValid(text);
            text = isEncoded ? Encoding.UTF8.GetString(Convert.FromBase64String(text)) : text;
            return new YamlNode(YamlKind.String, text);
        }

        switch (text)
        {
            case "" or "~" or "null" or "Null" or "NULL":
                return YamlNode.Null;
            case "y" or "Y" or "yes" or "Yes" or "YES" or "true" or "True" or "TRUE" or "on" or "On" or "ON":
                return new YamlNode(YamlKind.Bool, "true");
            case "n" or "N" or "no" or "No" or "NO" or "false" or "False" or "FALSE" or "off" or "Off" or "OFF":
                return new YamlNode(YamlKind.Bool, "false");
            case ".inf" or ".Inf" or ".INF" or "+.inf" or "+.Inf" or "+.INF":
                throw Unsupported("+Inf", scalar);
            case "-.inf" or "-.Inf" or "-.INF":
                throw Unsupported("-Inf", scalar);
            case ".nan" or ".NaN" or ".NAN":
                throw Unsupported("NaN", scalar);
            default:
                return ResolveNumber(text) ?? new YamlNode(YamlKind.String, text);
        }
    }

    /// <summary>Returns a scalar as null or as a string, which for bytes is a <see cref="ByteText"/>.</summary>
    /// <exception cref="SettingsFileException">It has an unknown tag, or invalid base64.</exception>
    public static YamlNode Literal(Scalar scalar) => scalar.Tag switch
    {
        null when scalar is { IsPlainImplicit: true, Value: "" or "~" or "null" or "Null" or "NULL" } => YamlNode.Null,
        null or "tag:yaml.org,2002:str" => new YamlNode(YamlKind.String, scalar.Value),
        "tag:yaml.org,2002:binary" when scalar.Value.Length > 0 && Base64.IsValid(scalar.Value) =>
            new YamlNode(YamlKind.String, ByteText.FromBytes(Convert.FromBase64String(scalar.Value))),
        _ => throw YamlMistake.At(
            scalar.Start.Line + 1, "the only supported tag is !!binary with base64; quote a value that begins with !"),
    };

    private static YamlNode? ResolveNumber(string text)
    {
        if (text[0] is not ('+' or '-' or '.' or >= '0' and <= '9'))
        {
            return null;
        }

        string plain = text.Replace("_", "", StringComparison.Ordinal);
        GoNumber number = GoNumber.Parse(plain, allowSign: true);
        if (number.IsValid && number.Value >= long.MinValue && number.Value <= ulong.MaxValue)
        {
            return new YamlNode(YamlKind.Number, number.Value.ToString(CultureInfo.InvariantCulture));
        }

        const NumberStyles Style = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        if (!double.TryParse(plain, Style, CultureInfo.InvariantCulture, out double value) || double.IsInfinity(value))
        {
            return null;
        }

        return new YamlNode(YamlKind.Number, FormatJson(value));
    }

    private static string FormatJson(double value)
    {
        Span<byte> buffer = stackalloc byte[GoFloat.MaxUtf8LengthF];
        double size = Math.Abs(value);
        int length = size != 0 && (size < 1e-6 || size >= 1e21) ? GoFloat.FormatG(value, buffer) : GoFloat.FormatF(value, buffer);
        return Encoding.ASCII.GetString(buffer[..length]);
    }

    private static SettingsFileException Unsupported(string value, Scalar scalar) => new("error converting YAML to JSON: json: unsupported value: " + value, scalar.Start.Line + 1);
}
