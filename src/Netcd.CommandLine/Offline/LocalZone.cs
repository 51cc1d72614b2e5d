using Netcd.CommandLine.Commands;
using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Offline;

/// <summary>Converts local times as <c>TZ</c> says. It refuses POSIX rules, which .NET would read as UTC.</summary>
internal static class LocalZone
{
    /// <summary>Returns the moment at which clocks show a local time.</summary>
    /// <param name="local">The local time.</param>
    /// <param name="zone">The value of <c>TZ</c>, or null if it is not set.</param>
    /// <exception cref="CommandException">The zone is unknown, or clocks show that time twice or never.</exception>
    public static DateTimeOffset Resolve(DateTime local, string? zone)
    {
        Func<DateTimeOffset, TimeSpan> offsetAt = Find(zone) is { } known ? known.GetUtcOffset
            : throw CommandException.BadArguments(
                $"TZ={GoQuote.Quote(zone!)} is not a known time zone: give --at an offset, such as +01:00, or set TZ "
                + "to a name, such as Europe/Berlin");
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
    public static bool IsCalled(string abbreviation, string? zone) =>
        Find(zone) is { } known && (abbreviation == known.StandardName || abbreviation == known.DaylightName);

    private static TimeZoneInfo? Find(string? zone) => zone?.TrimStart(':') switch
    {
        null => TimeZoneInfo.Local,
        ['/', ..] and var path => File.Exists(path) ? TimeZoneInfo.Local : null,
        "" or "UTC" or "UTC0" or "GMT" => TimeZoneInfo.Utc,
        var name => TimeZoneInfo.TryFindSystemTimeZoneById(name, out TimeZoneInfo? known) ? known : null,
    };
}
