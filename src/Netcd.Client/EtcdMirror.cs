using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Netcd.Client.Connection;
using Netcd.Client.Kv;
using Netcd.Client.Recipes;
using Netcd.Rpc;

namespace Netcd.Client;

/// <summary>
/// An up-to-date copy of a key range, created by <c>MirrorAsync</c>, <c>MirrorJsonAsync</c> or <c>StartMirror</c>. It
/// shows a state that the cluster had, so a transaction appears as a whole. It is thread-safe, and reading it makes no
/// call and takes no lock.
/// </summary>
/// <remarks>
/// Its keys are whole keys, including the prefix. A byte of a key that is not valid UTF-8 appears as the character
/// U+DC00 plus its value, so such keys stay apart.
/// </remarks>
/// <typeparam name="T">The type of the values.</typeparam>
public sealed class EtcdMirror<T> : IReadOnlyDictionary<string, T>, IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // Each denied attempt adds a line to the server's audit log.
    private static readonly TimeSpan LongestPauseAfterDenial = TimeSpan.FromSeconds(5);

    private readonly IEtcdClient _etcd;
    private readonly KeyRange _range;
    private readonly Func<EtcdEntry, T> _read;
    private readonly CancellationTokenSource _stop = new();
    private readonly HashSet<string> _unreadable = [];
    private volatile ImmutableDictionary<string, T> _current = ImmutableDictionary.Create<string, T>(StringComparer.Ordinal);
    private volatile EtcdWatch? _watch;
    private long _revision;
    private bool _isInHandler;

    // Identifies the entry behind each key, so that a reload can tell which keys changed. After a restore, the same
    // revision may stand for another value.
    private Dictionary<string, (long Revision, int Hash)> _versions = [];

    private EtcdMirror(IEtcdClient etcd, KeyRange range, Func<EtcdEntry, T> read) => (_etcd, _range, _read) = (etcd, range, read);

    /// <summary>
    /// Occurs after each change of the copy, in order and on one thread at a time. An exception ends the mirror.
    /// </summary>
    public event Action<EtcdMirror<T>>? Changed;

    /// <summary>
    /// Occurs after <see cref="Changed"/>, with the keys that changed. A transaction is never split over two calls.
    /// After a reconnect, the list is the difference between the old and the new copy. An exception ends the mirror.
    /// </summary>
    public event Action<IReadOnlyList<EtcdMirrorChange<T>>>? KeysChanged;

    /// <summary>
    /// Occurs when the new value of a key cannot be converted. The copy keeps the key's previous value. Without a
    /// handler, the mirror reports this to <see cref="EtcdClientOptions.OnBackgroundError"/>, without the value.
    /// </summary>
    public event Action<string, Exception>? Unreadable;

    /// <summary>
    /// Occurs each time the cluster denies the mirror access, for example because a permission was revoked. The mirror
    /// keeps its copy and tries again. An exception ends the mirror.
    /// </summary>
    public event Action<EtcdException>? Denied;

    /// <summary>
    /// Completes when the mirror is disposed. It fails if the mirror cannot continue, for example because a handler
    /// threw, and the copy then no longer changes.
    /// </summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    /// <summary>
    /// The revision of the last change that the copy includes, or of the last full read if that is later. The copy
    /// includes your write to one of its keys once this is at least the write's revision. It decreases after a restore.
    /// </summary>
    public long Revision => Interlocked.Read(ref _revision);

    /// <summary>
    /// When a member last responded while it served the mirror's watch. It advances about twice a second, even if no
    /// key changes. If it is several seconds old, the copy may be stale.
    /// </summary>
    public DateTimeOffset LastContact => _watch?.LastContact ?? DateTimeOffset.MinValue;

    /// <summary>
    /// Whether the range has been read. Only a mirror that connects in the background starts without that, and it is
    /// empty until then.
    /// </summary>
    public bool IsLoaded => _watch is not null;

    /// <summary>An immutable snapshot of the copy. Use it to read several keys consistently.</summary>
    public IReadOnlyDictionary<string, T> Current => _current;

    /// <inheritdoc/>
    public int Count => _current.Count;

    /// <inheritdoc/>
    public IEnumerable<string> Keys => _current.Keys;

    /// <inheritdoc/>
    public IEnumerable<T> Values => _current.Values;

    /// <inheritdoc/>
    public T this[string key] => _current[key];

    /// <inheritdoc/>
    public bool ContainsKey(string key) => _current.ContainsKey(key);

    /// <inheritdoc/>
    public bool TryGetValue(string key, [MaybeNullWhen(false)] out T value) => _current.TryGetValue(key, out value);

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<string, T>> GetEnumerator() => _current.GetEnumerator();

    /// <inheritdoc/>
    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Stops updating the copy and ends its watch.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        SetProblem(null);

        // The task may have ended before it began to read this watch.
        if (_watch is { } watch)
        {
            await watch.DisposeAsync().ConfigureAwait(false);
        }
    }

    internal static async Task<EtcdMirror<T>> StartAsync(IEtcdClient etcd, KeyRange range, Func<EtcdEntry, T> read, CancellationToken cancellation)
    {
        var mirror = new EtcdMirror<T>(etcd, range, read);
        await mirror.LoadAsync(isFirst: true, cancellation).ConfigureAwait(false);
        mirror.Completion = Task.Run(mirror.FollowAsync);
        return mirror;
    }

    internal static EtcdMirror<T> Start(IEtcdClient etcd, KeyRange range, Func<EtcdEntry, T> read)
    {
        var mirror = new EtcdMirror<T>(etcd, range, read);
        mirror.SetProblem($"The mirror of \"{range.Start}\" has not loaded yet.");
        mirror.Completion = Task.Run(mirror.FollowAsync);
        return mirror;
    }

    /// <summary>Reads everything as it was just before the watch begins.</summary>
    /// <returns>The changes, or null if every key is as it was.</returns>
    private async Task<List<EtcdMirrorChange<T>>?> LoadAsync(bool isFirst, CancellationToken cancellation)
    {
        // Giving up the start ends the watch too; afterwards only disposing does.
        using CancellationTokenRegistration givenUp = cancellation.UnsafeRegister(static stop => ((CancellationTokenSource)stop!).Cancel(), _stop);
        var options = new WatchOptions { FeedsMirror = true };
        EtcdWatch watch = await _etcd.WatchAsync(_range, options, _stop.Token).ConfigureAwait(false);
        try
        {
            ImmutableDictionary<string, T>.Builder loaded = _current.Clear().ToBuilder();
            var versions = new Dictionary<string, (long Revision, int Hash)>();
            var changes = new List<EtcdMirrorChange<T>>();
            bool hasChanged = false;
            await foreach (EtcdEntry entry in _etcd.ListAsync(_range, new ReadOptions { Revision = watch.Revision - 1 }, _stop.Token).ConfigureAwait(false))
            {
                string key = MirrorKey.Of(entry.Key);
                (long, int) version = versions[key] = VersionOf(entry);
                bool isNew = _versions.GetValueOrDefault(key) != version;
                hasChanged |= isNew;
                if (isNew && TryRead(key, entry, out T? value))
                {
                    loaded[key] = value;
                    if (!isFirst)
                    {
                        changes.Add(Written(_current, key, value));
                    }
                }
                else if (_current.TryGetValue(key, out value))
                {
                    loaded[key] = value;
                }
            }

            hasChanged |= versions.Count != _versions.Count;
            changes.AddRange(_current.Where(old => !versions.ContainsKey(old.Key))
                .Select(static old => new EtcdMirrorChange<T>(old.Key, EtcdChangeKind.Removed, old.Value, default)));
            (_current, _versions, _watch) = (hasChanged ? loaded.ToImmutable() : _current, versions, watch);
            ReportUnreadable();
            Interlocked.Exchange(ref _revision, watch.Revision - 1);
            return hasChanged ? changes : null;
        }
        catch
        {
            await watch.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task FollowAsync()
    {
        bool isOutdated = !IsLoaded;
        EtcdException? denial = null;
        var pauseAfterDenial = new Backoff(TimeProvider.System, LongestPauseAfterDenial);
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                if (denial is not null)
                {
                    _isInHandler = true;
                    Denied?.Invoke(denial);
                    _isInHandler = false;
                    await pauseAfterDenial.WaitAsync(_stop.Token).ConfigureAwait(false);
                }

                if (isOutdated)
                {
                    if (await LoadAsync(isFirst: false, CancellationToken.None).ConfigureAwait(false) is { } changes)
                    {
                        Notify(changes);
                    }

                    (isOutdated, denial) = (false, null);
                    pauseAfterDenial.Reset();
                }

                await FollowWatchAsync(_watch!).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (EtcdException e) when (e.Code == RpcStatusCode.OutOfRange || (isOutdated && MayRecover(e)))
            {
                // Undelivered changes were compacted, or the watch reconnected to a possibly restored cluster.
                (isOutdated, _isInHandler) = (true, false);
                await Task.Delay(Pause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (EtcdException e) when (CallReport.IsDenial(e.Code) && !_isInHandler)
            {
                if (denial is null)
                {
                    Report("is denied access. Its copy does not change until access is granted again.", e);
                }

                (isOutdated, denial) = (true, e);
            }
            catch (Exception e) when (_etcd is EtcdClient { Leases.Closed.IsCancellationRequested: false })
            {
                Report("has stopped, and its copy no longer changes.", e);
                throw;
            }
        }
    }

    private void Report(string state, Exception cause)
    {
        string problem = $"The mirror of \"{_range.Start}\" {state}";
        SetProblem(problem);
        (_etcd as EtcdClient)?.Options.OnBackgroundError?.Invoke(problem, cause);
    }

    private async Task FollowWatchAsync(EtcdWatch watch)
    {
        await using ConfiguredAsyncDisposable end = ((IAsyncDisposable)watch).ConfigureAwait(false);
        await foreach (IReadOnlyList<EtcdChange> changes in watch.Batches.ConfigureAwait(false))
        {
            // A member that lagged at the start delivers changes that the copy already has.
            if (changes is [.., var last] && last.Revision < watch.Revision)
            {
                continue;
            }

            ImmutableDictionary<string, T>.Builder next = _current.ToBuilder();
            var applied = new List<EtcdMirrorChange<T>>(changes.Count);
            foreach (EtcdChange change in changes)
            {
                string key = MirrorKey.Of(change.Key);
                if (change.Entry is null)
                {
                    if (next.Remove(key, out T? old))
                    {
                        applied.Add(new(key, EtcdChangeKind.Removed, old, default));
                    }

                    _versions.Remove(key);
                    continue;
                }

                _versions[key] = VersionOf(change.Entry);
                if (TryRead(key, change.Entry, out T? value))
                {
                    applied.Add(Written(next, key, value));
                    next[key] = value;
                }
            }

            _current = next.ToImmutable();
            ReportUnreadable();
            Interlocked.Exchange(ref _revision, changes is [.., var newest] ? newest.Revision : _revision);
            Notify(applied);
        }
    }

    private void Notify(List<EtcdMirrorChange<T>> changes)
    {
        _isInHandler = true;
        Changed?.Invoke(this);
        if (changes.Count > 0)
        {
            KeysChanged?.Invoke(changes);
        }

        _isInHandler = false;
    }

    private void ReportUnreadable()
    {
        _unreadable.RemoveWhere(key => !_versions.ContainsKey(key));
        SetProblem(_unreadable.Count == 0 ? null : CannotRead(_unreadable.First()));
    }

    private void SetProblem(string? problem)
    {
        if (_etcd is not EtcdClient client)
        {
            return;
        }

        if (problem is null)
        {
            client.MirrorProblems.TryRemove(this, out _);
        }
        else
        {
            client.MirrorProblems[this] = problem;
        }
    }

    private static string CannotRead(string key) =>
        $"A mirror lacks the latest value of \"{key}\", which it cannot read.";

    private static EtcdMirrorChange<T> Written(IReadOnlyDictionary<string, T> before, string key, T value) =>
        new(key, before.TryGetValue(key, out T? old) ? EtcdChangeKind.Updated : EtcdChangeKind.Added, old, value);

    private static (long Revision, int Hash) VersionOf(EtcdEntry entry) => (entry.Revision, entry.GetHashCode());

    /// <summary>A running mirror also outlasts a rejected certificate, because certificates get renewed.</summary>
    private static bool MayRecover(EtcdException e) => e.IsTransient || e.Code == RpcStatusCode.Unavailable;

    private bool TryRead(string key, EtcdEntry entry, [MaybeNullWhen(false)] out T value)
    {
        try
        {
            value = _read(entry);
            _unreadable.Remove(key);
            return true;
        }
        catch (Exception e)
        {
            _unreadable.Add(key);
            if (Unreadable is { } handler)
            {
                _isInHandler = true;
                handler(key, e);
                _isInHandler = false;
            }
            else
            {
                // This report is usually logged, and the message of a parser often quotes the value.
                string position = e is JsonException { LineNumber: { } line } ? $" at line {line + 1}" : "";
                var cause = new InvalidDataException($"The conversion threw {e.GetType().Name}{position}.");
                (_etcd as EtcdClient)?.Options.OnBackgroundError?.Invoke(CannotRead(key), cause);
            }

            value = default;
            return false;
        }
    }
}
