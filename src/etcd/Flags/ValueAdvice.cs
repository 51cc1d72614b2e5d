using System.Globalization;
using Netcd.CommandLine.Flags;
using Netcd.Server.Options.Validation;

namespace Netcd.Etcd.Flags;

/// <summary>
/// What to write instead of a value that was refused, where it is plain what was meant: sizes such as <c>2GB</c>, times in a setting that
/// counts them, URLs without a scheme. Pure.
/// </summary>
internal static class ValueAdvice
{
    private const string Multiples = "KMGT";

    /// <summary>For the command line, a variable, or a text of the configuration file that is read like one.</summary>
    /// <returns>What to write; empty when nothing can be said.</returns>
    public static string ForFlag(FlagSpec spec, string text) => spec.Kind switch
    {
        FlagKind.Urls => Urls(spec, text),
        FlagKind.Origins => "write * or the origins of the web pages, without a path, such as https://app.example",
        FlagKind.Duration when text.Length > 0 && text.All(char.IsAsciiDigit) =>
            $"add a unit, such as {text}s for seconds",
        FlagKind.Duration when text is [.. var days, 'd' or 'D'] && ushort.TryParse(days, out ushort count) => $"write days as hours: {24 * count}h",
        FlagKind.Duration => Duration(text),
        FlagKind.Choice => $"write one of {string.Join(", ", spec.Choices)}",
        _ => Number(spec, text),
    };

    /// <summary>For a duration that Go cannot read.</summary>
    /// <returns>What to write; empty when nothing can be said.</returns>
    public static string Duration(string text) =>
        InformalDuration.Parse(text) is { } time ? "write " + InformalDuration.Format(time) : "";

    /// <summary>For a value of the configuration file that has the wrong type: durations are nanoseconds there.</summary>
    /// <returns>What to write; empty when nothing can be said.</returns>
    public static string ForFile(FlagSpec spec, string text) =>
        spec.Kind switch
        {
            FlagKind.Duration when !spec.IsOwn && InformalDuration.Parse(text) is { } time =>
                $"in the file, write the number of nanoseconds: {(long)time.TotalNanoseconds}",
            FlagKind.String when text.Length > 0 => $"write it in quotes: \"{text}\"",
            FlagKind.WordList or FlagKind.WordSetList when text.Length > 0 => $"write a list: [{text}]",
            FlagKind.Urls or FlagKind.Origins or FlagKind.WordSet when text.Length == 0 =>
                "write one string with commas between the values",
            _ => Number(spec, text),
        };

    /// <summary>An error with what to write behind it.</summary>
    public static string Join(string error, string advice) => advice.Length == 0 ? error : $"{error}; {advice}";

    private static string Number(FlagSpec spec, string text)
    {
        if (spec.Unit == FlagUnit.Bytes)
        {
            return BytesOf(text) is { } bytes ? $"write the number of bytes: {bytes}" : "";
        }

        if (spec.Unit == FlagUnit.Megabytes)
        {
            return BytesOf(text) is >= 1 << 20 and var size ? $"write the number of megabytes: {size >> 20}" : "";
        }

        if (spec.Unit == FlagUnit.None || InformalDuration.Parse(text) is not { } time)
        {
            return "";
        }

        return spec.Unit == FlagUnit.Milliseconds
            ? $"write the number of milliseconds: {(long)time.TotalMilliseconds}"
            : $"write the number of seconds: {(long)time.TotalSeconds}";
    }

    // 2GB are 2147483648 bytes in etcd's own documents.
    private static long? BytesOf(string text)
    {
        string size = text.Trim().ToUpperInvariant();
        size = size.TrimEnd('B').TrimEnd('I');
        int power = size.Length == 0 ? 0 : Multiples.IndexOf(size[^1]) + 1;
        size = power == 0 ? size : size[..^1];
        return decimal.TryParse(size.Trim(), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal number) && number < 1 << 20
            ? (long)(number * (1L << (10 * power)))
            : null;
    }

    private static string Urls(FlagSpec spec, string text)
    {
        string port = spec.Name.Contains("peer", StringComparison.Ordinal) ? ":2380" : ":2379";
        string better = string.Join(',', text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(url => Complete(url, port)));
        return better != text && EtcdUrlList.TryParse(better, out _, out _) ? "write " + better : "";
    }

    private static string Complete(string url, string port)
    {
        string full = url.Trim('"', '\'', '/');
        full = full.Contains("://", StringComparison.Ordinal) ? full : "http://" + full;
        return EtcdUrlList.IsHostPort(full[(full.IndexOf("://", StringComparison.Ordinal) + 3)..]) ? full : full + port;
    }
}
