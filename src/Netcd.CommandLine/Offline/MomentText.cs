using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Offline;

/// <summary>Reads the time of <c>--at</c>.</summary>
internal static partial class MomentText
{
    private const string Month = "(?<month>JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)";
    private const string Day = "(?<day>[0-9]{1,2})";
    private const string Year = "(?<year>[0-9]{4})";
    private const string Time = "(?<time>[0-9]{1,2}:[0-9]{2}(?::[0-9]{2})?(?: [AP]M)?)";
    private const string Zone = "(?: (?<zone>[A-Z]{3,5}|[-+][0-9:]{2,5}))?";

    /// <summary>
    /// Reads an age, seconds since 1970, the output of <c>date</c>, or a date with an optional time. As in GNU date, a
    /// time without a zone is local, a date alone means its start, and "yesterday" means 24 hours ago.
    /// </summary>
    /// <param name="text">The value of the flag.</param>
    /// <param name="now">The present time.</param>
    /// <param name="zone">The value of <c>TZ</c>, or null if it is not set.</param>
    /// <param name="flag">The name of the flag, for errors.</param>
    /// <exception cref="CommandException">It is none of these, or it is not one moment in the local zone.</exception>
    public static DateTimeOffset Parse(string text, DateTimeOffset now, string? zone = null, string flag = "at")
    {
        string[] words = text.ToUpperInvariant().Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        TimeSpan? age = words switch
        {
            ["YESTERDAY"] => TimeSpan.FromDays(1),
            [.. var amount, "AGO"] => InformalDuration.Parse(string.Join(' ', amount)),
            _ => null,
        };
        if (age < now - DateTimeOffset.UnixEpoch)
        {
            return now - age.Value;
        }

        string date = string.Join(' ', words);
        if (Epoch().IsMatch(date))
        {
            decimal seconds = decimal.Parse(date.AsSpan(1), CultureInfo.InvariantCulture);
            return DateTimeOffset.UnixEpoch.AddTicks((long)(seconds * TimeSpan.TicksPerSecond));
        }

        // A numeric date must start with the year, because 03/04/2026 is another day in another country.
        GroupCollection parts = Date().Match(date).Groups;
        date = parts["month"].Success
            ? $"{parts["day"]} {parts["month"]} {parts["year"]} {parts["time"]}"
            : parts["numeric"].Value;
        date += OffsetOf(parts["zone"].Value, zone, flag);
        return DateTime.TryParse(date, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var time)
            && time.Year is > 1 and < 9999
            ? time.Kind == DateTimeKind.Utc ? new DateTimeOffset(time) : LocalZone.Resolve(time, zone)
            : throw CommandException.BadArguments(
                $"--{flag} {GoQuote.Quote(text)} is not a time: write \"10 minutes ago\", yesterday, 2026-03-01, "
                + "\"2026-03-01 14:30\" (local), 2026-03-01T14:30:00Z, @1772375400, or the output of date");
    }

    /// <summary>Returns a zone as a suffix that .NET can parse. It is empty for the local zone.</summary>
    private static string OffsetOf(string name, string? zone, string flag) => name switch
    {
        "" => "",
        "UTC" or "GMT" => " +00:00",
        ['+' or '-', ..] => " " + name,

        // Abbreviations are not unique (CST is used in China and in America), so only the local ones are known.
        _ => LocalZone.IsCalled(name, zone) ? "" : throw CommandException.BadArguments(
            $"--{flag} names the time zone {name}, which is not the local one: give an offset, such as +01:00"),
    };

    [GeneratedRegex(@"^@[0-9]{1,10}(\.[0-9]{1,9})?$")]
    private static partial Regex Epoch();

    [GeneratedRegex(
        $"^(?:(?<numeric>[0-9]{{4}}-[0-9]{{1,2}}-[0-9]{{1,2}}(?:[T ][0-9]+:.*?)?){Zone}"
        + $"|(?:[A-Z]{{3}},? )?(?:{Month} {Day}|{Day} {Month}) (?:{Year} {Time}{Zone}|{Time}{Zone} {Year}))$")]
    private static partial Regex Date();
}
