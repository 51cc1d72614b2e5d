namespace Netcd.Rpc.Http2;

/// <summary>
/// Flow control of what the client sends on a connection or a stream (RFC 9113, section 5.2). Used bytes are given back in few, large
/// WINDOW_UPDATEs. Under the connection's lock.
/// </summary>
/// <param name="size">What the client may send at first.</param>
/// <param name="updateAt">So many used bytes are worth an update.</param>
internal struct ReceiveWindow(int size, int updateAt)
{
    /// <summary>The size that the protocol begins with.</summary>
    public const int DefaultSize = 65535;

    private int _available = size;
    private int _used;
    private int _growth;

    /// <summary>Creates a stream's window, which starts small and reaches its size with the first update.</summary>
    /// <remarks>
    /// A large request is held back by withholding that update, because withholding the connection's window would block
    /// small calls. The window cannot start large and shrink on demand, because a client may have used it by then.
    /// </remarks>
    public static ReceiveWindow OfStream(int size) =>
        new(DefaultSize, DefaultSize / 2) { _growth = Math.Max(0, size - DefaultSize) };

    /// <summary>The client has sent so many bytes.</summary>
    /// <returns>False when it may not have.</returns>
    public bool TryReceive(int count)
    {
        _available -= count;
        return _available >= 0;
    }

    /// <summary>So many received bytes are used: the client may send as many again, once it is told by <see cref="TakeUpdate"/>.</summary>
    public void Return(int count) => _used += count;

    /// <summary>The increment for a WINDOW_UPDATE to send now; 0 while it is not worth one.</summary>
    public int TakeUpdate()
    {
        if (_used < updateAt)
        {
            return 0;
        }

        int more = _used + _growth;
        updateAt += _growth / 2;
        _growth = 0;
        _available += more;
        _used = 0;
        return more;
    }
}
