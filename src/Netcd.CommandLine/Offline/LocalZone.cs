using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.CommandLine.Commands;
using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Offline;

/// <summary>Converts local times as <c>TZ</c> says. .NET alone reads a POSIX rule or an unknown zone as UTC.</summary>
internal static partial class LocalZone
{
    private const string Name = "(?:[A-Za-z]{3,}|<[-+A-Za-z0-9]+>)";
    private const string Hours = "[-+]?[0-9]{1,3}(?::[0-9]{1,2}){0,2}";
    private const string Change = $@"M(?<month>[1-9]|1[0-2])\.(?<week>[1-5])\.(?<day>[0-6])(?<at>/{Hours}|)";

    /// <summary>Returns the moment at which clocks show a local time.</summary>
    /// <param name="local">The local time.</param>
    /// <param name="zone">The value of <c>TZ</c>, or null if it is not set.</param>
    /// <exception cref="CommandException">The zone is unknown, or clocks show that time twice or never.</exception>
    public static DateTimeOffset Resolve(DateTime local, string? zone)
    {
        Func<DateTimeOffset, TimeSpan> offsetAt = OffsetsOf(zone);
        var shown = new DateTimeOffset(local, TimeSpan.Zero);
        DateTimeOffset[] moments =
        [
            .. new[] { offsetAt(shown.AddDays(-1)), offsetAt(shown.AddDays(1)) }.Distinct()
                .Where(offset => offsetAt(shown - offset) == offset).Select(offset => shown - offset),
        ];
        return moments switch
        {
            [var single] => single,
            [] => throw CommandException.BadArguments(
                $"--at {local:s} does not exist in the local time zone, because clocks skipped it: use UTC"),
            _ => throw CommandException.BadArguments(
                $"--at {local:s} occurs twice in the local time zone: "
                + $"write {moments[0].UtcDateTime:s}Z or {moments[1].UtcDateTime:s}Z"),
        };
    }

    /// <summary>Returns whether an abbreviation such as CET belongs to the local zone.</summary>
    /// <param name="abbreviation">The abbreviation.</param>
    /// <param name="zone">The value of <c>TZ</c>, or null if it is not set.</param>
    public static bool IsCalled(string abbreviation, string? zone)
    {
        string name = zone?.TrimStart(':') ?? "/";
        if (PosixRule().IsMatch(name))
        {
            return name.Split("+-:,/<>0123456789".ToCharArray()).Contains(abbreviation);
        }

        TimeZoneInfo? known = name.StartsWith('/') ? TimeZoneInfo.Local
            : TimeZoneInfo.TryFindSystemTimeZoneById(name, out TimeZoneInfo? found) ? found
            : null;
        return abbreviation == known?.StandardName || abbreviation == known?.DaylightName;
    }

    [GeneratedRegex($"^{Name}(?<standard>{Hours})(?:{Name}(?<summer>{Hours})?,{Change},{Change})?$")]
    private static partial Regex PosixRule();

    private static Func<DateTimeOffset, TimeSpan> OffsetsOf(string? zone)
    {
        string? name = zone?.TrimStart(':');
        if (name is null || (name.StartsWith('/') && File.Exists(name)))
        {
            return TimeZoneInfo.Local.GetUtcOffset;
        }

        if (name is "" or "UTC" or "GMT")
        {
            return static _ => TimeSpan.Zero;
        }

        if (PosixRule().Match(name) is { Success: true } rule)
        {
            return moment => OffsetAt(rule.Groups, moment.UtcDateTime);
        }

        return TimeZoneInfo.TryFindSystemTimeZoneById(name, out TimeZoneInfo? known)
            ? known.GetUtcOffset
            : throw CommandException.BadArguments(
                $"TZ={GoQuote.Quote(name)} is not a known time zone: give --at an offset, such as +01:00");
    }

    private static TimeSpan OffsetAt(GroupCollection rule, DateTime utc)
    {
        // POSIX counts hours west of Greenwich, so JST-9 is UTC+9.
        TimeSpan standard = -SpanOf(rule["standard"].Value);
        if (!rule["month"].Success)
        {
            return standard;
        }

        TimeSpan summer = rule["summer"].Success ? -SpanOf(rule["summer"].Value) : standard + TimeSpan.FromHours(1);
        DateTime start = ChangeIn(utc.Year, rule, 0) - standard;
        DateTime end = ChangeIn(utc.Year, rule, 1) - summer;
        return (start < end ? start <= utc && utc < end : start <= utc || utc < end) ? summer : standard;
    }

    /// <summary>The local time at which summer time starts (0) or ends (1). Week 5 is the last of the month.</summary>
    private static DateTime ChangeIn(int year, GroupCollection rule, int which)
    {
        var first = new DateTime(year, Number("month"), 1);
        DateTime day = first.AddDays(((Number("day") - (int)first.DayOfWeek + 7) % 7) + (7 * (Number("week") - 1)));
        string at = rule["at"].Captures[which].Value;
        return (day.Month == first.Month ? day : day.AddDays(-7)) + SpanOf(at.Length > 0 ? at[1..] : "2");

        int Number(string name) => int.Parse(rule[name].Captures[which].Value, CultureInfo.InvariantCulture);
    }

    private static TimeSpan SpanOf(string text)
    {
        int[] parts = [.. text.TrimStart('-', '+').Split(':').Select(int.Parse), 0, 0];
        return new TimeSpan(parts[0], parts[1], parts[2]) * (text[0] == '-' ? -1 : 1);
    }
}
