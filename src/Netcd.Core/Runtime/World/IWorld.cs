using Netcd.Storage.Disk;

namespace Netcd.Core.Runtime.World;

/// <summary>
/// Everything a member may do to the outside. Production and the simulator implement it; Core has no other way out.
/// </summary>
internal interface IWorld
{
    /// <summary>The only clock and the only source of timers.</summary>
    TimeProvider Clock { get; }

    /// <summary>
    /// Time as users count it: leases, keys with a time to live, tokens and automatic compaction follow it. The same as <see cref="Clock"/>, but in
    /// tests that move time by hand: elections, retries and limits must go on there.
    /// </summary>
    TimeProvider ExpiryClock { get; }

    /// <summary>The same time as <see cref="Clock"/>, for timers that do nothing but wake the Raft loop.</summary>
    TimeProvider TickClock { get; }

    /// <summary>The only file system.</summary>
    IDisk Disk { get; }

    /// <summary>The only source of randomness. Used from one loop at a time or under the caller's lock.</summary>
    Random Random { get; }

    /// <summary>The bytes that the heap may use. They can change. Large buffers get a share of them.</summary>
    long AvailableMemory { get; }

    /// <summary>The number of threads that can compute at the same time.</summary>
    int ProcessorCount { get; }

    /// <summary>Reports that long-lived buffers of this total size have become garbage. Thread-safe.</summary>
    void OnMemoryReleased(long bytes);

    /// <summary>Fills a buffer with bytes that nobody can guess, for tokens and salts. Thread-safe.</summary>
    void FillSecret(Span<byte> buffer);

    /// <summary>
    /// Creates a loop: <paramref name="turn"/> runs at least once after every <see cref="ILoop.Wake"/>, never concurrently with itself.
    /// An exception from a turn is fatal: it goes to <paramref name="onFault"/> and the loop does not run again.
    /// </summary>
    /// <param name="name">For thread names and traces.</param>
    /// <param name="turn">One pass over everything that waits in the loop's inbox.</param>
    /// <param name="onFault">Called once with the exception that ended the loop.</param>
    /// <param name="waits">How long a turn waits for the disk; it must not hold up other loops meanwhile.</param>
    ILoop CreateLoop(string name, Action turn, Action<Exception> onFault, LoopWaits waits = LoopWaits.Never);

    /// <summary>Delivers a completion soon, and never inside of the turn that calls this. Thread-safe.</summary>
    void Deliver(ICompletion completion);

    /// <summary>Whether to take a rare branch now, for no other reason than to test it. Never in production. Thread-safe.</summary>
    bool Buggify(BuggifyPoint point);

    /// <summary>Runs work that may take long (compaction scans, snapshot sending) away from every loop.</summary>
    void RunInBackground(string name, Action work);

    /// <summary>
    /// Blocks work that <see cref="RunInBackground"/> runs. A world in which such work takes no time returns at once.
    /// </summary>
    void PauseBackground(TimeSpan time);

    /// <summary>Returns the same time as a clock, with cheaper timers for periodic checks that never block.</summary>
    TimeProvider ForPolling(TimeProvider clock);

    /// <summary>Blocks until a task has completed, and returns false if a time limit has passed first.</summary>
    bool Block(Task task, TimeSpan limit);
}
