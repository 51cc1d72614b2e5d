using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.CommandLine.Flags;

namespace Netcd.CommandLine.Commands;

/// <summary>What to write instead, for mistakes whose error texts, which are etcd's, do not say it. Pure.</summary>
internal static partial class Remedy
{
    /// <summary>A line for people that stands before the error; empty: the text says enough.</summary>
    /// <param name="error">The error text.</param>
    public static string For(string error)
    {
        if (UrlWithoutScheme().Match(error) is { Success: true } url)
        {
            return $"Did you mean http://{url.Groups["url"].Value} or https://{url.Groups["url"].Value}?";
        }

        if (TtlWithUnit().Match(error) is { Success: true } ttl)
        {
            return InformalDuration.Parse(ttl.Groups["text"].Value) is { } time
                ? $"A TTL is a number of seconds: did you mean {(long)time.TotalSeconds}?"
                : "";
        }

        if (UnknownUnit().Match(error) is { Success: true } unknown)
        {
            return InformalDuration.Parse(unknown.Groups["text"].Value) is { } time
                ? $"Durations use the units h, m, s and ms: did you mean {InformalDuration.Format(time)}?"
                : "Durations use the units h, m, s and ms, as in 1h30m.";
        }

        if (!error.Contains("\"--rev", StringComparison.Ordinal)
            && SizeWithUnit().Match(error) is { Success: true } size
            && long.TryParse(size.Groups["number"].ValueSpan, CultureInfo.InvariantCulture, out long number))
        {
            // 2GB are 2147483648 bytes in etcd's own documents.
            double bytes = number * Math.Pow(1024, "KMGT".IndexOf(char.ToUpperInvariant(size.Groups["unit"].Value[0])) + 1);
            return bytes <= long.MaxValue
                ? string.Create(CultureInfo.InvariantCulture, $"Sizes are given in bytes. Did you mean {bytes:0}?")
                : "";
        }

        if (DecimalId().Match(error) is { Success: true } id && ForDecimalId(id.Groups["id"].Value) is { } hint)
        {
            return hint;
        }

        if (OperationAsCondition().IsMatch(error))
        {
            return "A transaction begins with its conditions. If it has none, begin it with an empty line.";
        }

        if (error.StartsWith("expected sha256 [", StringComparison.Ordinal))
        {
            return "The snapshot is damaged, because it does not match its checksum. Use another copy.";
        }

        if (error.StartsWith("snapshot missing hash", StringComparison.Ordinal))
        {
            return "Use --skip-hash-check only for a database that was copied from a data directory. A saved snapshot "
                + "without a checksum is incomplete.";
        }

        if (error.EndsWith("unixs: ", StringComparison.Ordinal))
        {
            return "A URL is missing. Write URLs as http://host:2380, and entries of --initial-cluster as "
                + "name=http://host:2380.";
        }

        return DurationWithoutUnit().Match(error) is { Success: true } duration
            ? $"Durations need a unit. Did you mean {duration.Groups["number"].Value}s?"
            : "";
    }

    /// <summary>Returns a line with the hexadecimal form of an ID, or null if it is not a decimal number.</summary>
    public static string? ForDecimalId(string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong id)
            ? $"IDs are hexadecimal, although -w json prints them in decimal. Did you mean {id:x}?"
                + (id % 100 == 0 ? " Some JSON tools round numbers of this size, so check the last digits." : "")
            : null;

    [GeneratedRegex("""
        ^((bad\ (lease|member)\ ID|strconv\.ParseUint).*parsing\ "(?<id>[0-9]+)":\ value\ out\ of\ range
        |invalid\ txn\ compare\ request:\ lease\(.*"(?<id>[0-9]+)"$)
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex DecimalId();

    [GeneratedRegex("^malformed comparison: (put|get|del) ")]
    private static partial Regex OperationAsCondition();

    [GeneratedRegex("""(parse "(?<url>[^"/]+:[0-9]+)/?": first path segment in URL cannot contain colon|URL scheme must be http[^:]*: (?<url>[^:/ ]+:[0-9]+)$)""")]
    private static partial Regex UrlWithoutScheme();

    [GeneratedRegex("""strconv\.Parse(Ui|I)nt: parsing "(?<number>[0-9]+) ?(?<unit>[KMGTkmgt]i?[Bb]?)": invalid syntax""")]
    private static partial Regex SizeWithUnit();

    [GeneratedRegex("""^bad TTL \(.*parsing "(?<text>[^"]+)": invalid syntax""")]
    private static partial Regex TtlWithUnit();

    [GeneratedRegex("""time: unknown unit "[^"]*" in duration "(?<text>[^"]+)"$""")]
    private static partial Regex UnknownUnit();

    [GeneratedRegex("""time: missing unit in duration "(?<number>[0-9.]+)"$""")]
    private static partial Regex DurationWithoutUnit();
}
