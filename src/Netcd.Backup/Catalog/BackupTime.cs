using System.Globalization;

namespace Netcd.Backup.Catalog;

/// <summary>Times as backups write them: always in UTC.</summary>
internal static class BackupTime
{
    private const string NameFormat = "yyyyMMdd'T'HHmmss.fffffff'Z'";

    /// <summary>For people: RFC 3339 with milliseconds.</summary>
    public static string Show(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>The same for the start of a period: rounded up, so that what is shown lies inside.</summary>
    public static string ShowStart(DateTimeOffset time) => Show(time.AddTicks(TimeSpan.TicksPerMillisecond - 1));

    /// <summary>For the name of a file.</summary>
    internal static string ToName(DateTimeOffset time) => time.UtcDateTime.ToString(NameFormat, CultureInfo.InvariantCulture);

    /// <summary>Reads what <see cref="ToName"/> wrote.</summary>
    internal static bool TryParseName(string text, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(text, NameFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);
}
