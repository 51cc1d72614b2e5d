using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Flags;

/// <summary>Reads durations in forms that Go does not accept, such as "1d", "10min" and "an hour".</summary>
internal static partial class InformalDuration
{
    private const double MaxSeconds = 200 * 365 * 86_400.0;

    /// <summary>Returns the duration, or null if the text is not a duration of up to 200 years.</summary>
    public static TimeSpan? Parse(string text)
    {
        Match match = Parts().Match(text.ToLowerInvariant());
        double seconds = match.Groups["number"].Captures
            .Zip(match.Groups["unit"].Captures, static (number, unit) => NumberOf(number.Value) * SecondsOf(unit.Value))
            .Sum();
        return match.Success && seconds <= MaxSeconds ? TimeSpan.FromSeconds(seconds) : null;
    }

    /// <summary>Returns a duration in the shortest form that Go accepts, such as "24h" or "1h30m".</summary>
    public static string Format(TimeSpan duration) => ZeroUnits().Replace(GoDuration.Format(duration), "");

    private static double NumberOf(string text) =>
        text[0] == 'a' ? 1 : double.Parse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture);

    private static double SecondsOf(string unit) => unit switch
    {
        "ns" => 1e-9,
        "us" or "µs" => 1e-6,
        "ms" => 1e-3,
        "s" or "sec" or "secs" or "second" or "seconds" => 1,
        "m" or "min" or "mins" or "minute" or "minutes" => 60,
        "h" or "hr" or "hrs" or "hour" or "hours" => 3_600,
        "d" or "day" or "days" => 86_400,
        "w" or "week" or "weeks" => 7 * 86_400,
        _ => double.NaN,
    };

    [GeneratedRegex(@"^\s*(?:(?<number>[0-9]*\.?[0-9]+|an?\s)\s*(?<unit>(?>[a-zµ]+))\s*)+$")]
    private static partial Regex Parts();

    [GeneratedRegex("(?<=h)0m0s$|(?<=[0-9]m)0s$")]
    private static partial Regex ZeroUnits();
}
