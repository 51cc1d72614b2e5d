using System.Text.RegularExpressions;
using Netcd.Etcd.Flags;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Configuration;

/// <summary>
/// Adds the configuration keys to each warning or error that names flags, because a member with a configuration file
/// ignores flags. The text itself stays as it is, since tools look for it.
/// </summary>
internal sealed partial class ConfigKeyLog(ILog inner, string path) : ILog
{
    /// <summary>The fields that hold advice. Other fields can hold a client's text.</summary>
    private static readonly string[] AdviceFields = ["error", "remedy", "if-lost-for-good"];

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel level) => inner.IsEnabled(level);

    /// <inheritdoc/>
    public bool TrySkip(LogLevel level, string message) => inner.TrySkip(level, message);

    /// <inheritdoc/>
    public void Write(LogLevel level, string message, ReadOnlySpan<LogField> fields, string caller)
    {
        if (level >= LogLevel.Warn && KeysIn(message, fields) is { Length: > 0 } keys)
        {
            inner.Write(level, message, [.. fields, ("instead-of-flags", $"use {keys} in {path}")], caller);
        }
        else
        {
            inner.Write(level, message, fields, caller);
        }
    }

    private static string KeysIn(string text, ReadOnlySpan<LogField> fields)
    {
        foreach (LogField field in fields)
        {
            text += field.Value is string advice && AdviceFields.Contains(field.Key) ? " " + advice : "";
        }

        return string.Join(", ", CommandOrFlag().Matches(text).Select(KeyOf).OfType<string>().Distinct());
    }

    private static string? KeyOf(Match flag) => (FlagTable.Find(flag.Groups[1].Value), flag.Groups[2].Value) switch
    {
        (null or { ConfigKey: "" }, _) => null,
        ({ IsBool: true } spec, "") => $"`{spec.ConfigKey}: true`",
        ({ } spec, "") => $"`{spec.ConfigKey}`",

        // YAML would read a member ID or a version as a number.
        ({ } spec, var value) when value.All(char.IsAsciiLetter) || uint.TryParse(value, out _) =>
            $"`{spec.ConfigKey}: {value}`",
        ({ } spec, var value) => $"`{spec.ConfigKey}: \"{value}\"`",
    };

    // The flags in a quoted command belong to that command.
    [GeneratedRegex(@"`[^`]*`|--([a-z0-9-]+)(?:=(\S*\w))?")]
    private static partial Regex CommandOrFlag();
}
