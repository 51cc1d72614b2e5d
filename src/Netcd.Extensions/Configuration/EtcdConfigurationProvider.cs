using Microsoft.Extensions.Configuration;
using Netcd.Client;
using Netcd.Extensions.Clients;

namespace Netcd.Extensions.Configuration;

/// <summary>Provides settings from etcd and follows their changes. Thread-safe.</summary>
/// <remarks>
/// Each <see cref="Load"/> starts a new mirror and cancels the previous one. A new mirror includes every write that has
/// completed, and a canceled one applies nothing, so the settings never return to an older state after a reload.
/// </remarks>
internal sealed class EtcdConfigurationProvider : ConfigurationProvider, IDisposable
{
    private readonly EtcdConfigurationSource _source;
    private readonly EtcdConfigurationOptions _options;
    private readonly LastGoodCopy? _copy;
    private readonly CopyWriter? _writer;
    private readonly SettingsValidator? _validator;
    private readonly Lock _gate = new();
    private IEtcdClient? _etcd;
    private SettingsSnapshot? _current;
    private CancellationTokenSource? _following;

    /// <summary>Shared by concurrent calls of <see cref="Load"/>. The newest mirror completes it.</summary>
    private TaskCompletionSource? _loaded;

    private Func<EtcdClientOptions, EtcdClientOptions> _credentials = static options => options;
    private bool _isDisposed;

    private volatile string _lastFailure = "";
    private volatile string? _staleness;
    private volatile string? _listenerFailure;

    public EtcdConfigurationProvider(EtcdConfigurationSource source, SettingsValidator? validator)
    {
        _source = source;
        _validator = validator;
        _options = source.Options;
        _copy = _options.LastGoodCopy is { } path ? new LastGoodCopy(path, source) : null;
        Problems = new ProblemReports(_options.OnProblem);
        _writer = _copy is null ? null : new CopyWriter(_copy, source, Problems);
    }

    /// <summary>The problems that did not stop the application.</summary>
    public ProblemReports Problems { get; }

    /// <summary>The reason why the settings do not follow the cluster, or null.</summary>
    public string? Failure => _staleness ?? _listenerFailure;

    /// <summary>The source that this provider reads.</summary>
    public EtcdConfigurationSource Source => _source;

    private string Subject => _source.Subject;

    /// <summary>Reads the current settings, or their fallback, before it returns.</summary>
    /// <exception cref="InvalidDataException">The settings cannot be read, and there is no fallback.</exception>
    public override void Load()
    {
        if (_loaded is not null)
        {
            _validator?.ReloadOthers();
        }

        try
        {
            Restart(isAwaited: true).WaitAsync(_options.StartTimeout).GetAwaiter().GetResult();
        }
        catch (TimeoutException e)
        {
            FallBack($"no response within {_options.StartTimeout.TotalSeconds:0.#} s{_lastFailure}", e);
        }
        catch (Exception e)
        {
            FallBack(e.Message, e);
        }
    }

    /// <summary>Replaces the client with one that has other credentials, without waiting for the cluster.</summary>
    public void Reconnect(Func<EtcdClientOptions, EtcdClientOptions> credentials)
    {
        lock (_gate)
        {
            (IEtcdClient? previous, _etcd, _credentials) = (_etcd, null, credentials);
            ReadAgain();
            _ = previous is null ? null : CloseAsync(previous);
        }
    }

    /// <summary>Stops following the cluster. The last good copy is not written after this returns.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _writer?.Dispose();
            _validator?.Dispose();
            _loaded?.TrySetResult();
            _following?.Cancel();
            if (_etcd is { } etcd)
            {
                _etcd = null;
                _ = CloseAsync(etcd);
            }
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"etcd \"{_source.Key}\"";

    private async Task CloseAsync(IEtcdClient etcd)
    {
        try
        {
            await Task.Run(() => etcd.DisposeAsync().AsTask()).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            Problems.Add($"{Subject} could not dispose its client: {e.Message}");
        }
    }

    /// <summary>Replaces the mirror, if the provider still follows the cluster.</summary>
    private void ReadAgain()
    {
        lock (_gate)
        {
            if (_following is { IsCancellationRequested: false })
            {
                Restart(isAwaited: false);
            }
        }
    }

    /// <summary>Starts a new mirror and returns a task that completes when its first state is applied.</summary>
    private Task Restart(bool isAwaited)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return Task.CompletedTask;
            }

            IEtcdClient etcd = _etcd ??= _source.Connect(options => _credentials(options) with
            {
                OnRetry = failed => _lastFailure = $" ({failed.Endpoint}: {failed.Status.Message})",
            });
            _copy?.Namespace = (etcd as EtcdClient)?.Options.Namespace.ToString();
            _ = _following?.CancelAsync();
            CancellationTokenSource stop = _following = new CancellationTokenSource();
            TaskCompletionSource loaded = _loaded = _loaded is not null && !(isAwaited && _loaded.Task.IsCompleted)
                ? _loaded
                : new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _ = Task.Run(() => FollowAsync(etcd, loaded, stop));
            return loaded.Task;
        }
    }

    private void FallBack(string reason, Exception cause)
    {
        string problem = $"{Subject} cannot be read from etcd: {reason.TrimEnd('.')}.";
        lock (_gate)
        {
            if (_loaded is { Task.IsCompletedSuccessfully: true })
            {
                return;
            }

            // Nobody waits any longer, so later failures have to be reported as problems.
            _loaded?.TrySetCanceled();
            bool hasFallback = _current is null ? TryUseCopy(ref problem) : _copy is not null;
            if (!hasFallback && !_options.Optional)
            {
                if (_current is null)
                {
                    // The build fails, so nothing else will dispose this provider.
                    Dispose();
                }

                throw new InvalidDataException(problem + (cause is InvalidDataException ? "" : _source.Advice), cause);
            }

            problem += _current is not null ? " The application keeps its current settings."
                : hasFallback ? ""
                : " The application starts without it.";
            _staleness = problem;
        }

        Problems.Add(problem);
    }

    private bool TryUseCopy(ref string problem)
    {
        try
        {
            if (_copy?.Read() is not { } copied)
            {
                return false;
            }

            Data = ConvertCopy(copied);
            DateTime written = File.GetLastWriteTimeUtc(_copy.FilePath);
            problem += $" The application starts with the copy {_copy.FilePath} from {written:u}.";
            return true;
        }
        catch (Exception e) when (LastGoodCopy.IsFailure(e))
        {
            problem += $" Its copy {_copy!.FilePath} cannot be used either: {SettingsReader.Describe(e)}";
            return false;
        }
    }

    /// <exception cref="InvalidDataException">This version of the application rejects the copy.</exception>
    private Dictionary<string, string?> ConvertCopy(SettingsSnapshot copied)
    {
        Dictionary<string, string?> settings = _source.Convert(copied.Entries);
        return _validator?.FindErrorAtStart(settings) is { } error
            ? throw new InvalidDataException($"Validate threw {SettingsError.Describe(error, settings, settings)}.")
            : settings;
    }

    private Task FollowAsync(IEtcdClient etcd, TaskCompletionSource loaded, CancellationTokenSource stop)
    {
        IReadOnlyDictionary<string, EtcdEntry>? seen = null;
        return RangeFollower.FollowAsync(etcd, _source.Range, static entry => entry, TakeOver, Fail, stop.Token);

        void TakeOver(EtcdMirror<EtcdEntry> mirror)
        {
            IReadOnlyDictionary<string, EtcdEntry> entries = mirror.Current;
            try
            {
                if (!ReferenceEquals(entries, seen))
                {
                    string? problem =
                        Update(etcd, SettingsSnapshot.Of(entries.Values), mirror.Revision, seen is null, stop.Token);
                    Report(problem, loaded, stop.Token);
                }
            }
            catch (InvalidDataException e) when (loaded.Task.IsCompleted)
            {
                Report($"{Subject} has a change that is ignored: {e.Message}", loaded, stop.Token);
            }

            seen = entries;
            if (!_options.ReloadOnChange)
            {
                stop.Cancel();
            }
        }

        void Fail(Exception e)
        {
            if (stop.IsCancellationRequested)
            {
                return;
            }

            string failure = _staleness = $"{Subject} is not being updated: {e.Message}";
            if (e is EtcdException { IsTransient: true } && !loaded.Task.IsCompleted)
            {
                // Load waits for StartTimeout, which may span several requests.
                _lastFailure = _lastFailure.Length > 0 ? _lastFailure : $" ({e.Message})";
            }
            else if (!loaded.TrySetException(e))
            {
                Problems.Add(failure);
            }
        }
    }

    /// <summary>Takes over the cluster's settings, unless it has lost them all.</summary>
    /// <returns>The reason why some or all of the settings differ from the cluster's keys, or null.</returns>
    /// <exception cref="InvalidDataException">The keys are not valid settings.</exception>
    private string? Update(IEtcdClient etcd, SettingsSnapshot next, long revision, bool isFirst, CancellationToken stop)
    {
        SettingsSnapshot? known = _current ?? _copy?.TryRead();
        Continuity history = known is null
            ? Continuity.Continuous
            : SettingsHistory.Check(etcd, _source.Range, known, next, revision, !isFirst, stop);
        if (history == Continuity.Broken && next.Entries.Count == 0)
        {
            lock (_gate)
            {
                Data = _current is null ? ConvertCopy(known!) : Data;
            }

            return $"{Subject} has no keys, although nothing deleted them, so the cluster may have lost its data. "
                + "The application keeps its previous settings until a key is written. To run without them, "
                + (_copy is null ? "restart it." : $"delete {_copy.FilePath} and restart it.");
        }

        Dictionary<string, string?> settings = _source.Convert(next.Entries);
        if (!(isFirst && next.Matches(_current)))
        {
            Validate(settings, known);
            if (history != Continuity.Continuous)
            {
                _writer?.SetAside();
            }

            Apply(next, settings, stop);
        }

        return next.Conflict is { } conflict ? $"{Subject} {conflict}" : null;
    }

    /// <summary>Completes a load, and sets or clears the reason why the settings are stale.</summary>
    private void Report(string? problem, TaskCompletionSource loaded, CancellationToken stop)
    {
        if (problem is not null && problem != _staleness && !stop.IsCancellationRequested)
        {
            Problems.Add(problem);
        }

        lock (_gate)
        {
            if (!stop.IsCancellationRequested)
            {
                _staleness = problem;
                loaded.TrySetResult();
            }
        }
    }

    /// <exception cref="InvalidDataException">The application rejects the settings.</exception>
    private void Validate(Dictionary<string, string?> settings, SettingsSnapshot? known)
    {
        // The retry may be called inside another source's lock, so it must not wait for this one's.
        if (_validator?.FindError(settings, () => ThreadPool.QueueUserWorkItem(_ => ReadAgain())) is { } error)
        {
            Dictionary<string, string?> good = known is { Entries.Count: > 0 } ? _source.Convert(known.Entries) : [];
            throw new InvalidDataException($"Validate threw {SettingsError.Describe(error, good, settings)}.");
        }
    }

    /// <summary>Makes the settings current, notifies the listeners and replaces the last good copy.</summary>
    private void Apply(SettingsSnapshot snapshot, Dictionary<string, string?> settings, CancellationToken stop)
    {
        IDictionary<string, string?> before;
        lock (_gate)
        {
            if (stop.IsCancellationRequested)
            {
                return;
            }

            (before, Data, _current) = (Data, settings, snapshot);
            _writer?.OnApplied(snapshot);
        }

        string? failure = null;
        bool hasUnboundValue = false;
        try
        {
            OnReload();
        }
        catch (Exception e)
        {
            // A listener such as IOptionsMonitor could not bind a value. As with a JSON file, the value stays in the
            // configuration and later changes still arrive.
            failure = $"{Subject} has changed, and a listener threw {SettingsError.Describe(e, before, settings)}.";
            hasUnboundValue = settings.Keys.Any(key => SettingsError.Names(e, key));
        }

        // A listener may also fail for its own reasons, which must not leave old settings in the copy.
        if (!hasUnboundValue)
        {
            _writer?.Save(snapshot);
        }

        _listenerFailure = failure;
        if (failure is not null)
        {
            Problems.Add(failure);
        }
    }
}
