namespace Netcd.Rpc.Http2;

/// <summary>
/// Collects the output of calls on this thread between <see cref="Begin"/> and <see cref="End"/>, so that many small
/// responses on one connection share a write. The code in between must call <see cref="HandOver"/> before it blocks.
/// </summary>
internal static class SendBatch
{
    private const int MaxDeferredBytes = 64 << 10;

    [ThreadStatic]
    private static List<Http2Connection>? _connections;

    [ThreadStatic]
    private static bool _isOpen;

    [ThreadStatic]
    private static bool _hasOverflowed;

    /// <summary>Whether a connection has had too much output to wait for the end of this thread's batch.</summary>
    public static bool HasOverflowed => _hasOverflowed;

    /// <summary>Begins to collect.</summary>
    public static void Begin()
    {
        _connections ??= [];
        _isOpen = true;
        _hasOverflowed = false;
    }

    /// <summary>Sends what was collected.</summary>
    public static void End()
    {
        _isOpen = false;
        foreach (Http2Connection connection in _connections!)
        {
            connection.Execute();
        }

        _connections!.Clear();
    }

    /// <summary>Lets the thread pool send what was collected, because this thread is about to wait.</summary>
    internal static void HandOver()
    {
        if (_isOpen)
        {
            _connections!.ForEach(static waiting => ThreadPool.UnsafeQueueUserWorkItem(waiting, preferLocal: false));
            _connections.Clear();
        }
    }

    /// <summary>
    /// Returns true if a connection with this much output must be written to before the batch ends. Waiting longer
    /// would save hardly any system calls, but it would keep the client idle and all the responses in memory.
    /// </summary>
    internal static bool TryOverflow(int bytes)
    {
        if (bytes < MaxDeferredBytes || !_isOpen)
        {
            return false;
        }

        _hasOverflowed = true;
        return true;
    }

    /// <summary>Puts a connection off until the end.</summary>
    /// <returns>False when nothing is collected on this thread.</returns>
    internal static bool TryAdd(Http2Connection connection)
    {
        if (_isOpen)
        {
            _connections!.Add(connection);
        }

        return _isOpen;
    }
}
