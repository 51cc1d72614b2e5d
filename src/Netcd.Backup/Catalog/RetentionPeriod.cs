namespace Netcd.Backup.Catalog;

/// <summary>How long the files of a timeline stay. Its recorder stores this in the name of a file.</summary>
/// <param name="Keep">How far back every moment stays restorable.</param>
/// <param name="Weeks">For how many weeks the first full copy of each week stays.</param>
internal sealed record RetentionPeriod(TimeSpan Keep, int Weeks)
{
    public static readonly RetentionPeriod Default = new(TimeSpan.FromDays(7), 4);

    public static readonly RetentionPeriod Forever = new(TimeSpan.MaxValue, int.MaxValue);

    /// <summary>The name of the file.</summary>
    public string Name => $"keep-{Keep.Ticks / TimeSpan.TicksPerSecond}-{Weeks}";

    /// <summary>Reads a name, and returns null for that of another file.</summary>
    public static RetentionPeriod? Parse(string name) =>
        name.StartsWith("keep-", StringComparison.Ordinal) && name.Split('-') is [_, var time, var count]
        && long.TryParse(time, out long seconds) && seconds <= long.MaxValue / TimeSpan.TicksPerSecond
        && int.TryParse(count, out int weeks)
            ? new(TimeSpan.FromSeconds(seconds), weeks)
            : null;
}
