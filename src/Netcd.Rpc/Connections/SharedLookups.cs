using System.Net;

namespace Netcd.Rpc.Connections;

/// <summary>The lookups of this process.</summary>
internal static class SharedLookups
{
    /// <summary>Resolves a host name.</summary>
    public static SharedLookups<IPAddress[]> Addresses { get; } = new(Dns.GetHostAddresses);
}

/// <summary>Lets concurrent callers share one DNS lookup. Results are not cached. Thread-safe.</summary>
/// <remarks>
/// The runtime queues the lookups of one name, and blocks a pool thread for each. With a slow resolver, all but the
/// first connections to a peer would time out, and their retries would keep the queue full.
/// </remarks>
internal sealed class SharedLookups<T>(Func<string, T> lookUp)
{
    private readonly Dictionary<string, Task<T>> _running = [];

    /// <summary>Returns the result or the exception of the lookup. Cancellation ends only this caller's wait.</summary>
    public Task<T> GetAsync(string name, CancellationToken cancellation)
    {
        lock (_running)
        {
            if (!_running.TryGetValue(name, out Task<T>? lookup))
            {
                _running[name] = lookup = Task.Factory.StartNew(
                    () => Run(name), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

                // All callers may have left by the time that it fails.
                _ = lookup.ContinueWith(static ended => ended.Exception, TaskScheduler.Default);
            }

            return lookup.WaitAsync(cancellation);
        }
    }

    private T Run(string name)
    {
        try
        {
            return lookUp(name);
        }
        finally
        {
            lock (_running)
            {
                _running.Remove(name);
            }
        }
    }
}
