namespace Netcd.Stress.Probes;

/// <summary>
/// A shared number that exposes missing fences. Even on x64, a read may take effect before an earlier write of the same
/// thread, unless a fence separates them. The processor does that only for nanoseconds, so this cell emulates it for
/// the whole length of a pause. It knows only the fences that are pause points.
/// </summary>
internal static class ReorderedCell
{
    [ThreadStatic]
    private static long? _unwritten;

    [ThreadStatic]
    private static long? _readEarly;

    private static long _value;

    /// <summary>Writes a number that becomes visible only at this thread's next fence or volatile write.</summary>
    public static void WriteLate(long value) => _unwritten = value;

    /// <summary>Reads the number as it was before this thread's volatile write, if one directly precedes it.</summary>
    public static long ReadEarly() => _readEarly ?? Volatile.Read(ref _value);

    /// <summary>Makes this thread's write visible, and its next read current.</summary>
    public static void OnFence()
    {
        if (_unwritten is { } value)
        {
            Volatile.Write(ref _value, value);
        }

        (_unwritten, _readEarly) = (null, null);
    }

    /// <summary>Precedes a volatile write. Earlier writes stay before it, but a later read may pass it.</summary>
    public static void OnWrite()
    {
        OnFence();
        _readEarly = Volatile.Read(ref _value);
    }

    /// <summary>Precedes a volatile read, which no later read may pass.</summary>
    public static void OnRead() => _readEarly = null;
}
