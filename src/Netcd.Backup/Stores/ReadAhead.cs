using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;

namespace Netcd.Backup.Stores;

/// <summary>Makes the next requests while the result of the current one is used, because most files are tiny.</summary>
internal static class ReadAhead
{
    // A day has 17,280 files of changes. At 30 ms for a request, the maximum fetches them in eight seconds, which is
    // about what two cores can process. A reader that stops early wastes its requests in advance, so their number
    // grows with the files that it has used.
    private const int MinRequests = 32;
    private const int MaxRequests = 64;
    private const int FilesPerRequest = 16;
    private const int HeadBytes = 256 << 10;

    /// <summary>Returns each file's name and first bytes, in order.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    public static IEnumerable<(string Name, byte[] Head)> Of(IBackupStore store, IEnumerable<string> names) =>
        Of(store, names, name => (name, store is S3Store ? HeadOf(store, name) : []));

    /// <summary>
    /// Returns the results of a thread-safe function, in order. A failure is thrown only when its item is reached, so
    /// files after the restored moment do not matter.
    /// </summary>
    public static IEnumerable<TResult> Of<T, TResult>(IBackupStore store, IEnumerable<T> items, Func<T, TResult> read)
    {
        // A directory gains nothing from threads, and the simulator, which uses one, must not start any.
        return store is S3Store ? Concurrently(items, read) : items.Select(read);
    }

    private static byte[] HeadOf(IBackupStore store, string name)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(HeadBytes);
        byte[] head = buffer[..store.Read(name, 0, buffer)];
        ArrayPool<byte>.Shared.Return(buffer);
        return head;
    }

    private static IEnumerable<TResult> Concurrently<T, TResult>(IEnumerable<T> items, Func<T, TResult> read)
    {
        var pending = new Queue<Fetch<TResult>>();
        var work = new BlockingCollection<Fetch<TResult>>();
        try
        {
            foreach ((int number, T item) in items.Index())
            {
                if (pending.Count == Math.Clamp(number / FilesPerRequest, MinRequests, MaxRequests))
                {
                    yield return pending.Dequeue().Wait();
                }
                else
                {
                    // The store blocks, and the thread pool would take seconds to grow to this many threads.
                    new Thread(() => Work(work)) { IsBackground = true, Name = "read-ahead" }.Start();
                }

                var fetch = new Fetch<TResult>(() => read(item));
                pending.Enqueue(fetch);
                work.Add(fetch);
            }

            while (pending.TryDequeue(out Fetch<TResult>? fetch))
            {
                yield return fetch.Wait();
            }
        }
        finally
        {
            work.CompleteAdding();
        }
    }

    private static void Work<T>(BlockingCollection<Fetch<T>> work)
    {
        foreach (Fetch<T> fetch in work.GetConsumingEnumerable())
        {
            fetch.Run();
        }
    }

    /// <summary>One request. Its failure is dropped if the reader never gets that far.</summary>
    private sealed class Fetch<T>(Func<T> read)
    {
        private readonly TaskCompletionSource<T?> _result = new();
        private ExceptionDispatchInfo? _failure;

        public void Run()
        {
            try
            {
                _result.SetResult(read());
            }
            catch (Exception e)
            {
                _failure = ExceptionDispatchInfo.Capture(e);
                _result.SetResult(default);
            }
        }

        public T Wait()
        {
            T? result = _result.Task.GetAwaiter().GetResult();
            _failure?.Throw();
            return result!;
        }
    }
}
