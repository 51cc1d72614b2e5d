using System.Collections.Concurrent;

namespace Netcd.Server.World;

/// <summary>
/// Records what one loop is doing, for the dump of a hung process. Readers take no lock, because the hung loop may hold
/// it, so they can see a state that is just changing.
/// </summary>
internal sealed class LoopActivity
{
    private static readonly ConcurrentDictionary<LoopActivity, long> Live = new();
    private static long _created;

    [ThreadStatic]
    private static string? _currentThread;

    private volatile string? _thread;
    private volatile bool _isWoken;
    private long _lastTurn = Environment.TickCount64;

    public LoopActivity(string name)
    {
        Name = name;
        Live[this] = Interlocked.Increment(ref _created);
    }

    /// <summary>The loops of this process that have not ended, oldest first.</summary>
    public static IEnumerable<LoopActivity> All => Live.OrderBy(static it => it.Value).Select(static it => it.Key);

    public string Name { get; }

    /// <summary>The system's ID of the thread in a turn: null between turns, and empty if it is not known.</summary>
    public string? Thread => _thread;

    /// <summary>Whether the loop has work and waits for a thread.</summary>
    public bool IsWoken => _isWoken;

    /// <summary>The time since the current or the last turn began.</summary>
    public TimeSpan SinceTurn => TimeSpan.FromMilliseconds(Environment.TickCount64 - Volatile.Read(ref _lastTurn));

    public void OnWoken() => _isWoken = true;

    public void Run(Action turn)
    {
        Volatile.Write(ref _lastTurn, Environment.TickCount64);
        _thread = _currentThread ??= FindCurrentThread();
        _isWoken = false;
        turn();
        _thread = null;
    }

    public void OnEnded() => Live.TryRemove(this, out _);

    private static string FindCurrentThread()
    {
        try
        {
            return Path.GetFileName(new FileInfo("/proc/thread-self").LinkTarget ?? "");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
