using System.Globalization;
using Netcd.Primitives.GoText;

namespace Netcd.Diagnosis.Answers;

/// <summary>Amounts as people say them.</summary>
internal static class Amounts
{
    private static readonly (double Seconds, string Unit)[] Units = [(86400, "day"), (3600, "hour"), (60, "minute")];

    /// <summary>A time, for example <c>40 s</c>, <c>5 minutes</c> or <c>2 days</c>.</summary>
    public static string Of(TimeSpan time)
    {
        foreach ((double seconds, string unit) in Units)
        {
            if (time.TotalSeconds >= seconds * 1.5 || (time.TotalSeconds >= seconds && unit == "day"))
            {
                return Count((long)(time.TotalSeconds / seconds), unit);
            }
        }

        return $"{(long)Math.Max(0, time.TotalSeconds)} s";
    }

    /// <summary>Bytes, for example <c>1.5 GB</c>.</summary>
    public static string OfBytes(double bytes) => HumanBytes.Format((ulong)Math.Round(Math.Max(bytes, 0)));

    /// <summary>A number of things, for example <c>1 member</c> or <c>3 members</c>.</summary>
    public static string Count(long number, string thing) => number == 1 ? $"1 {thing}" : $"{number.ToString("N0", CultureInfo.InvariantCulture)} {thing}s";

    /// <summary>Names in a row, for example <c>a, b and c</c>.</summary>
    public static string List(IReadOnlyList<string> names, string last = "and") =>
        names.Count < 2 ? string.Concat(names) : $"{string.Join(", ", names.SkipLast(1))} {last} {names[^1]}";
}
