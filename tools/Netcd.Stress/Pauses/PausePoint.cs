using System.Numerics;

namespace Netcd.Stress.Pauses;

/// <summary>
/// A place in the code at which a thread may pause. stress.py replaces the calls of <see cref="Volatile"/> and
/// <see cref="Interlocked"/> with the methods of the same names, which do the same between two possible pauses.
/// </summary>
/// <param name="number">Identifies the place.</param>
internal readonly struct PausePoint(int number)
{
    /// <summary>The point for the scenarios' own pauses. stress.py numbers the others from 1.</summary>
    public static PausePoint InScenario => default;

    /// <summary>Pauses if the seed says so.</summary>
    public void Reach() => PauseSchedule.Visit(2 * number);

    /// <summary>
    /// Follows the subscription to an event. Another thread may now call an object that is still being built, but
    /// that often takes a timer, so the pause is long.
    /// </summary>
    public void Subscribed() => PauseSchedule.VisitForLong(2 * number);

    /// <summary>Precedes the use of a lock or a queue.</summary>
    public T Before<T>(T shared)
        where T : class?
    {
        Fence();
        return shared;
    }

    public T Read<T>(ref readonly T location)
    {
        Reach();
        ReorderedCell.OnRead();
        T value = location;
        Volatile.ReadBarrier();
        return Leave(value);
    }

    public void Write<T>(ref T location, T value)
    {
        ReorderedCell.OnWrite();
        Reach();
        Volatile.WriteBarrier();
        location = value;
        Leave(value);
    }

    public void MemoryBarrier()
    {
        Fence();
        Interlocked.MemoryBarrier();
    }

    public T Exchange<T>(ref T location, T value)
    {
        Fence();
        return Leave(Interlocked.Exchange(ref location, value));
    }

    public T CompareExchange<T>(ref T location, T value, T comparand)
    {
        Fence();
        return Leave(Interlocked.CompareExchange(ref location, value, comparand));
    }

    public T Add<T>(ref T location, T amount)
        where T : IBinaryInteger<T>
    {
        Fence();
        T seen = location;
        while (Interlocked.CompareExchange(ref location, seen + amount, seen) is var found && found != seen)
        {
            seen = found;
        }

        return Leave(seen + amount);
    }

    public T Increment<T>(ref T location)
        where T : IBinaryInteger<T> => Add(ref location, T.One);

    public T Decrement<T>(ref T location)
        where T : IBinaryInteger<T> => Add(ref location, -T.One);

    private void Fence()
    {
        Reach();
        ReorderedCell.OnFence();
    }

    private T Leave<T>(T result)
    {
        PauseSchedule.Visit((2 * number) + 1);
        return result;
    }
}
