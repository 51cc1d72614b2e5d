namespace Netcd.Storage;

/// <summary>
/// A scope in which this thread reads only the database pages that are in memory. Any other page causes a
/// <see cref="PageNotCachedException"/>, and the caller repeats its read on a thread that may wait.
/// </summary>
internal readonly ref struct CachedReads
{
    [ThreadStatic]
    private static bool _areRequired;

    /// <summary>Whether this thread is in such a scope.</summary>
    public static bool AreRequired => _areRequired;

    /// <summary>Begins the scope. Scopes must not be nested.</summary>
    public static CachedReads Require()
    {
        _areRequired = true;
        return default;
    }

    /// <summary>Ends the scope.</summary>
    public void Dispose() => _areRequired = false;
}
