using System.Collections.Concurrent;

namespace Netcd.Core.World;

/// <summary>Keeps a bounded number of idle objects for reuse. Thread-safe.</summary>
internal class ObjectPool<T>(int bound)
    where T : class
{
    private readonly ConcurrentQueue<T> _idle = new();
    private int _count;

    /// <summary>Takes an idle object, or returns null if there is none.</summary>
    public T? TryRent()
    {
        if (_idle.TryDequeue(out T? item))
        {
            Interlocked.Decrement(ref _count);
        }

        return item;
    }

    /// <summary>Adds an object that nothing uses any more.</summary>
    public void Return(T item)
    {
        if (Interlocked.Increment(ref _count) <= bound)
        {
            _idle.Enqueue(item);
        }
        else
        {
            Interlocked.Decrement(ref _count);
        }
    }
}
