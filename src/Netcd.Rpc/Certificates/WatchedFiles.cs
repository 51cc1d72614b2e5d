using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Certificates;

/// <summary>
/// An object made from files, and made again when their content has changed. They are read at every access: neither times nor links show changes
/// reliably, and a handshake costs far more. A change that cannot be used is logged once, and what was there stays. Thread-safe.
/// </summary>
/// <typeparam name="T">The object.</typeparam>
internal sealed class WatchedFiles<T>
    where T : class
{
    // Files that belong together may be exchanged between two reads.
    private const int Attempts = 3;

    private readonly string[] _paths;
    private readonly Func<PemFile[], T> _make;
    private readonly ILog _log;
    private readonly Lock _gate = new();
    private PemFile[] _used;
    private Change? _change;
    private string _problem = "";
    private T _current;

    /// <summary>Makes it for the first time.</summary>
    /// <param name="paths">The files.</param>
    /// <param name="make">Makes the object from the contents, in the order of the paths. Its exceptions say which file is wrong and why.</param>
    /// <param name="log">Gets a line for each change.</param>
    /// <exception cref="InvalidDataException">A file is missing or broken.</exception>
    public WatchedFiles(string[] paths, Func<PemFile[], T> make, ILog log)
    {
        (_paths, _make, _log) = (paths, make, log);
        _used = Read();
        _current = make(_used);
    }

    /// <summary>What the files say now.</summary>
    public T Current
    {
        get
        {
            // The last attempt always has a result.
            for (int attempt = 1; ; attempt++)
            {
                if (TryRenew(isLast: attempt == Attempts) is { } current)
                {
                    return current;
                }
            }
        }
    }

    private static bool AreSame(PemFile[]? some, PemFile[] others) =>
        some is not null && some.Zip(others).All(static pair => pair.First.Content.SequenceEqual(pair.Second.Content));

    private PemFile[] Read() => Array.ConvertAll(_paths, PemFile.Read);

    /// <returns>Null if another attempt may find files that belong together.</returns>
    private T? TryRenew(bool isLast)
    {
        Change change;
        lock (_gate)
        {
            try
            {
                NoteChange(Read());
            }
            catch (InvalidDataException e)
            {
                bool isNews = e.Message != _problem;
                _problem = isLast ? e.Message : _problem;
                return isLast ? Keep(e, isNews) : null;
            }

            if (_change is not { IsRefused: false })
            {
                return _current;
            }

            change = _change;
        }

        // Making the object can take long. Callers that find the same content share the result, and others do not wait.
        try
        {
            return Adopt(change, change.Made);
        }
        catch (InvalidDataException e)
        {
            lock (_gate)
            {
                bool isNews = !change.IsRefused;
                change.IsRefused |= isLast;
                return isLast ? Keep(e, isNews) : null;
            }
        }
    }

    private void NoteChange(PemFile[] files)
    {
        _problem = "";
        _change = AreSame(_used, files) ? null
            : AreSame(_change?.Files, files) ? _change
            : new Change(files, new Lazy<object>(() => _make(files)));
    }

    private T Adopt(Change change, T made)
    {
        lock (_gate)
        {
            if (_change == change)
            {
                (_used, _current, _change) = (change.Files, made, null);
                _log.Info("TLS files have changed; new connections use them", [("files", _paths)]);
            }
        }

        return made;
    }

    private T Keep(InvalidDataException failure, bool isNews)
    {
        if (isNews)
        {
            _log.Warn(
                "failed to read changed TLS files; what was read before stays in force",
                [("files", _paths), ("error", failure.Message)]);
        }

        return _current;
    }

    /// <summary>The latest content of the files, if it is not the one in use.</summary>
    private sealed class Change(PemFile[] files, Lazy<object> made)
    {
        public PemFile[] Files => files;

        public T Made => (T)made.Value;

        public bool IsRefused { get; set; }
    }
}
