using System.Diagnostics.CodeAnalysis;

namespace Netcd.Rpc.Http2;

/// <summary>
/// The open streams of a connection, the handlers that still run, and the objects of ended streams, which serve the next ones. Under the
/// connection's lock, unless a member says otherwise.
/// </summary>
internal sealed class StreamTable
{
    private const int MaxFree = 128;

    // Handlers of requests that the client has reset still run for a while. This many of them are an attack (CVE-2023-44487).
    private const int MaxOrphans = 10_000;

    private readonly Dictionary<int, Http2Stream> _open = [];
    private readonly Stack<Http2Stream> _free = new();
    private int _handlers;
    private int _orphans;

    // The lowest number of free objects since the last DropUnused.
    private int _unused;

    /// <summary>Open streams. Any thread, as an estimate.</summary>
    public int Count => _open.Count;

    public Dictionary<int, Http2Stream>.ValueCollection All => _open.Values;

    /// <summary>Whether a handler runs or will run.</summary>
    public bool HasHandlers => _handlers > 0;

    /// <summary>No new streams are taken.</summary>
    public bool IsDraining { get; private set; }

    /// <summary>No new streams are taken and the last one has ended: the connection may close.</summary>
    public bool IsDrained { get; private set; }

    /// <summary>Whether the client has reset too many requests whose handlers still run. Any thread.</summary>
    public bool HasTooManyOrphans => Volatile.Read(ref _orphans) > MaxOrphans;

    public bool TryGet(int id, [NotNullWhen(true)] out Http2Stream? stream) => _open.TryGetValue(id, out stream);

    /// <summary>Takes no new streams from now on.</summary>
    /// <param name="closesWhenIdle">Whether a connection without open streams may close at once.</param>
    public void Drain(bool closesWhenIdle)
    {
        IsDraining = true;
        IsDrained |= closesWhenIdle && _open.Count == 0;
    }

    /// <summary>The object of an ended stream, to serve another one; null: there is none.</summary>
    public Http2Stream? TakeFree()
    {
        _free.TryPop(out Http2Stream? free);
        _unused = Math.Min(_unused, _free.Count);
        return free;
    }

    /// <summary>Drops the free objects that no request has needed since the last call, except for a few.</summary>
    /// <remarks>
    /// A connection with thousands of calls ends them in bursts. If their objects were dropped immediately, the new
    /// ones of the next burst would lengthen garbage collections.
    /// </remarks>
    public void DropUnused()
    {
        for (; _unused > 0 && _free.Count > MaxFree; _unused--)
        {
            _free.Pop();
        }

        _unused = _free.Count;
    }

    /// <summary>Adds a stream, whose handler will run.</summary>
    public void Add(Http2Stream stream)
    {
        _open.Add(stream.Id, stream);
        _handlers++;
    }

    /// <summary>Both sides have ended a stream, or one of them has reset it.</summary>
    public void Remove(Http2Stream stream, bool isReset)
    {
        _open.Remove(stream.Id);
        stream.IsOver = true;
        stream.Output.DropPending();
        stream.Output.Wake();
        if (stream.IsHandlerDone)
        {
            Recycle(stream);
        }
        else if (isReset)
        {
            stream.IsOrphaned = true;
            _orphans++;
        }

        IsDrained |= IsDraining && _open.Count == 0;
    }

    /// <summary>The handler of a stream has ended.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="isReusable">Whether no other thread can still hold a reference to the stream's objects.</param>
    public void HandlerEnded(Http2Stream stream, bool isReusable)
    {
        stream.IsHandlerDone = true;
        stream.IsReusable = isReusable;
        _handlers--;
        if (stream.IsOrphaned)
        {
            _orphans--;
        }
    }

    /// <summary>Neither the client nor a handler uses the stream any more.</summary>
    public void Recycle(Http2Stream stream)
    {
        stream.Output.Release();
        if (stream.IsReusable)
        {
            _free.Push(stream);
        }
    }
}
