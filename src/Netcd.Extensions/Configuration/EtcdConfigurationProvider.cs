using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Extensions.Clients;

namespace Netcd.Extensions.Configuration;

/// <summary>Provides settings from etcd and follows their changes. Thread-safe.</summary>
/// <remarks>
/// Each <see cref="Load"/> starts a new mirror and cancels the previous one. A new mirror includes every write that has
/// completed, and a canceled one applies nothing, so the settings never return to an older state after a reload.
/// </remarks>
internal sealed class EtcdConfigurationProvider : ConfigurationProvider, IDisposable
{
    /// <summary>How long a host that does not report its start must survive before its settings are saved.</summary>
    private static readonly TimeSpan TrialPeriod = TimeSpan.FromSeconds(10);

    private readonly EtcdConfigurationSource _source;
    private readonly EtcdConfigurationOptions _options;
    private readonly LastGoodCopy? _copy;
    private readonly Lock _gate = new();
    private IEtcdClient? _etcd;
    private IReadOnlyDictionary<string, string>? _current;
    private CancellationTokenSource? _following;

    /// <summary>Shared by concurrent calls of <see cref="Load"/>. The newest mirror completes it.</summary>
    private TaskCompletionSource? _loaded;

    /// <summary>Runs while the settings from startup wait for <see cref="Confirm"/>.</summary>
    private Timer? _trial;

    private Func<EtcdClientOptions, EtcdClientOptions> _credentials = static options => options;
    private bool _isDisposed;
    private volatile string _lastFailure = "";

    public EtcdConfigurationProvider(EtcdConfigurationSource source)
    {
        _source = source;
        _options = source.Options;
        _copy = _options.LastGoodCopy is { } path ? new LastGoodCopy(path) : null;
        Problems = new ProblemReports(_options.OnProblem);
    }

    /// <summary>The problems that did not stop the application.</summary>
    public ProblemReports Problems { get; }

    /// <summary>The reason why the settings do not follow the cluster, or null.</summary>
    public string? Failure { get; private set; }

    /// <summary>The source that this provider reads.</summary>
    public EtcdConfigurationSource Source => _source;

    private string Subject => $"The configuration \"{_source.Key}\"";

    /// <summary>Reads the current settings, or their fallback, before it returns.</summary>
    /// <exception cref="InvalidDataException">The settings cannot be read, and there is no fallback.</exception>
    public override void Load()
    {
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
            if (_following is { IsCancellationRequested: false })
            {
                Restart(isAwaited: false);
            }

            _ = previous is null ? null : CloseAsync(previous);
        }
    }

    /// <summary>Saves the settings from startup, if the running application accepts them.</summary>
    public void Confirm()
    {
        IReadOnlyDictionary<string, string>? entries;
        lock (_gate)
        {
            entries = _trial is null ? null : _current;
            EndTrial();
        }

        if (entries is not null)
        {
            Save(entries, Announce());
        }
    }

    /// <summary>Stops following the cluster. The last good copy is not written after this returns.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            EndTrial();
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
        }

        Problems.Add(problem);
    }

    private bool TryUseCopy(ref string problem)
    {
        try
        {
            if (_copy?.Read() is not { } entries)
            {
                return false;
            }

            Data = Convert(entries);
            DateTime written = File.GetLastWriteTimeUtc(_copy.FilePath);
            problem += $" The application starts with the copy {_copy.FilePath} from {written:u}.";
            return true;
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or JsonException or InvalidDataException)
        {
            problem += $" Its copy {_copy!.FilePath} cannot be read either: {e.Message}";
            return false;
        }
    }

    private Task FollowAsync(IEtcdClient etcd, TaskCompletionSource loaded, CancellationTokenSource stop)
    {
        KeyRange range = _source.IsFile ? _source.Key : EtcdKeys.Prefix(_source.Key);
        IReadOnlyDictionary<string, string>? seen = null;
        return RangeFollower.FollowAsync(
            etcd, range, static entry => entry.Value.ToString(), TakeOver, Fail, stop.Token);

        void TakeOver(EtcdMirror<string> mirror)
        {
            IReadOnlyDictionary<string, string> entries = mirror.Current;
            Failure = null;
            try
            {
                if (!ReferenceEquals(entries, seen) && Apply(entries, isFirst: seen is null, stop.Token))
                {
                    loaded.TrySetResult();
                }
            }
            catch (InvalidDataException e) when (loaded.Task.IsCompleted)
            {
                Problems.Add($"{Subject} has a change that is ignored: {e.Message}");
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

            string failure = Failure = $"{Subject} is not being updated: {e.Message}";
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

    /// <summary>Makes the entries the current settings. Returns false if their mirror has been replaced.</summary>
    /// <exception cref="InvalidDataException">The entries are not valid settings.</exception>
    private bool Apply(IReadOnlyDictionary<string, string> entries, bool isFirst, CancellationToken stop)
    {
        bool isStartup;
        lock (_gate)
        {
            if (stop.IsCancellationRequested)
            {
                return false;
            }

            if (isFirst && _current?.Count == entries.Count && !entries.Except(_current).Any())
            {
                return true;
            }

            Data = Convert(entries);
            isStartup = _current is null;
            _current = entries;
            EndTrial();
        }

        bool isAccepted = Announce();
        if (isAccepted && isStartup && _copy?.DiffersFrom(entries) == true)
        {
            SaveFromStartup(_copy, entries);
        }
        else
        {
            Save(entries, isAccepted);
        }

        return true;
    }

    /// <summary>At startup, no listener exists yet that could have rejected the settings.</summary>
    private void SaveFromStartup(LastGoodCopy copy, IReadOnlyDictionary<string, string> entries)
    {
        if (copy.IsRejected(entries))
        {
            Problems.Add(
                $"{Subject} still has a change that the application rejected, so {copy.FilePath} is not updated. "
                + $"Correct the value in etcd. If it is valid now, delete {copy.RejectedPath} and restart.");
        }
        else if (_source.IsOfHost)
        {
            lock (_gate)
            {
                _trial = _isDisposed ? null : new Timer(_ => Confirm(), null, TrialPeriod, Timeout.InfiniteTimeSpan);
            }
        }
        else
        {
            Save(entries, isAccepted: true);
        }
    }

    private void EndTrial()
    {
        _trial?.Dispose();
        _trial = null;
    }

    /// <summary>Notifies the listeners, and returns whether all of them accept the current settings.</summary>
    private bool Announce()
    {
        try
        {
            OnReload();
            return true;
        }
        catch (Exception e)
        {
            // A listener such as IOptionsMonitor could not bind a value. As with a JSON file, the value stays in the
            // configuration and later changes still arrive. It is not saved as the last good copy.
            Problems.Add($"{Subject} has a change that the application rejects: {e.GetBaseException().Message}");
            return false;
        }
    }

    private void Save(IReadOnlyDictionary<string, string> entries, bool isAccepted)
    {
        try
        {
            lock (_gate)
            {
                if (_isDisposed || !ReferenceEquals(entries, _current))
                {
                    return;
                }

                if (isAccepted)
                {
                    _copy?.Write(entries);
                }
                else
                {
                    _copy?.Reject(entries);
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Problems.Add($"{Subject} cannot be copied to {_copy!.FilePath}: {e.Message}");
        }
    }

    private Dictionary<string, string?> Convert(IReadOnlyDictionary<string, string> entries)
    {
        if (!_source.IsFile)
        {
            return SettingsReader.ReadKeys(entries, _source.Key);
        }

        if (!entries.TryGetValue(_source.Key, out string? json))
        {
            return _options.Optional ? [] : throw new InvalidDataException("the key does not exist");
        }

        try
        {
            return SettingsReader.ReadFile(json);
        }
        catch (Exception e) when (e is FormatException or JsonException)
        {
            throw new InvalidDataException($"its value is not a JSON object: {e.Message}", e);
        }
    }
}
