namespace Netcd.Core.State.Mvcc;

/// <summary>Derives the revision and the term at which a cluster continues after it may have lost writes.</summary>
/// <remarks>
/// No file can tell how often it has been restored, so only the time can order the histories that begin with it. The
/// clock counts 40,000 revisions per second, which no cluster keeps up with for long. It stays below 10^14, where Lua
/// clients lose digits.
/// </remarks>
internal static class RevisionClock
{
    /// <summary>The raise that etcd's manual recommends. A thousand writes per second use it in 11 days.</summary>
    public const long Step = 1_000_000_000;

    /// <summary>The lowest reading, which the clock had in October 2020. Writes alone do not get this far.</summary>
    public const long First = 1000 * Step;

    /// <summary>The highest revision from which <see cref="After"/> cannot overflow.</summary>
    public const long HighestToPass = long.MaxValue - (2 * Step);

    private const long Last = 90_000 * Step;
    private const long TicksPerRevision = TimeSpan.TicksPerSecond / 40_000;
    private const long RevisionsPerTerm = 400;

    private static readonly DateTimeOffset Epoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Returns the revision for the current time, or 0 if the date cannot be right.</summary>
    public static long Read(TimeProvider clock) =>
        (clock.GetUtcNow() - Epoch).Ticks / TicksPerRevision is >= First and <= Last and var reading ? reading : 0;

    /// <summary>Returns the term for the current time, which grows faster than elections can happen.</summary>
    public static ulong ReadTerm(TimeProvider clock) => (ulong)(Read(clock) / RevisionsPerTerm);

    /// <summary>Returns the revision at which to continue.</summary>
    /// <param name="used">The highest revision that is known to have been used.</param>
    /// <param name="reading">The clock. If it is behind, it still makes two restores of one file differ.</param>
    public static long After(long used, long reading) => reading > used ? reading : used + Step + (reading % Step);
}
