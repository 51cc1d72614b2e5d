using Netcd.Storage;

namespace Netcd.Core.State.Backend;

/// <summary>Records the damage that readers and the scrubber have found in the database. Thread-safe.</summary>
internal sealed class DatabaseDamage
{
    private const int MaxPages = 100_000;

    private readonly HashSet<ulong> _pages = [];
    private readonly TaskCompletionSource<string> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether any damage has been found.</summary>
    public bool IsFound => _first.Task.IsCompleted;

    /// <summary>Completes with a description of the first finding.</summary>
    public Task<string> First => _first.Task;

    /// <summary>The number of damaged pages that are known, up to 100,000.</summary>
    public int Pages
    {
        get
        {
            lock (_pages)
            {
                return _pages.Count;
            }
        }
    }

    /// <summary>Records a page that failed verification.</summary>
    public void Report(InvalidDatabaseException damage)
    {
        lock (_pages)
        {
            if (_pages.Count < MaxPages)
            {
                _pages.Add(damage.DamagedPage ?? 0);
            }
        }

        _first.TrySetResult(damage.Message);
    }
}
