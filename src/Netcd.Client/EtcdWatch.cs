namespace Netcd.Client;

/// <summary>
/// A stream of changes that resumes after connection failures without missing or repeating a change. Read it with
/// <c>await foreach</c>, from one reader at a time. A later reader continues where the previous one stopped. Disposing
/// ends the watch and the enumeration.
/// </summary>
/// <param name="batches">See <see cref="Batches"/>.</param>
/// <param name="revision">See <see cref="Revision"/>.</param>
/// <param name="end">Runs when the watch is disposed, or is null.</param>
public sealed class EtcdWatch(IAsyncEnumerable<IReadOnlyList<EtcdChange>> batches, long revision, Func<ValueTask>? end = null) : IAsyncEnumerable<EtcdChange>, IAsyncDisposable
{
    private readonly IAsyncEnumerator<IReadOnlyList<EtcdChange>> _batches = batches.GetAsyncEnumerator(CancellationToken.None);
    private int _isRead;
    private int _isEnded;

    // What a reader has not taken any more: the answer that it waited for, and the rest of the last batch.
    private Task<bool>? _next;
    private ArraySegment<EtcdChange> _rest = [];

    /// <summary>
    /// The first revision whose changes the watch delivers. A read at the previous revision gives the starting state.
    /// </summary>
    public long Revision { get; } = revision;

    /// <summary>
    /// When a member last responded while it served this watch. It advances about twice a second, even if no key
    /// changes, and stops while the watch is disconnected. For a watch that you construct yourself, it is the current
    /// time.
    /// </summary>
    public DateTimeOffset LastContact => Contact?.Invoke() ?? DateTimeOffset.UtcNow;

    internal Func<DateTimeOffset>? Contact { get; init; }

    /// <summary>
    /// The changes in the batches in which they arrive. A transaction is never split over two batches.
    /// </summary>
    public IAsyncEnumerable<IReadOnlyList<EtcdChange>> Batches => new Groups(this);

    /// <summary>Reads the changes one by one.</summary>
    /// <exception cref="InvalidOperationException">Another reader is active.</exception>
    public async IAsyncEnumerator<EtcdChange> GetAsyncEnumerator(CancellationToken cancellationToken = default)
    {
        Enter();
        try
        {
            while (await HasMoreAsync(cancellationToken).ConfigureAwait(false))
            {
                EtcdChange change = _rest[0];
                _rest = _rest[1..];
                yield return change;
            }
        }
        finally
        {
            await LeaveAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Ends the watch.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isEnded, 1) == 0)
        {
            await (end?.Invoke() ?? default).ConfigureAwait(false);
            await TryCloseAsync().ConfigureAwait(false);
        }
    }

    private void Enter()
    {
        if (Interlocked.Exchange(ref _isRead, 1) != 0)
        {
            throw new InvalidOperationException("This watch already has a reader. Start another watch instead.");
        }
    }

    /// <summary>The reader stops. If the watch was ended meanwhile, nobody comes after it.</summary>
    private async ValueTask LeaveAsync()
    {
        Interlocked.Exchange(ref _isRead, 0);
        if (Volatile.Read(ref _isEnded) != 0)
        {
            await TryCloseAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Lets go of the server's watch, unless somebody reads, who does it when leaving.</summary>
    private async ValueTask TryCloseAsync()
    {
        // Without a way to end it, nobody can say when its next batch comes.
        bool isStuck = end is null && _next is { IsCompleted: false };
        if (!isStuck && Interlocked.Exchange(ref _isRead, 1) == 0)
        {
            await ((Task?)_next ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _batches.DisposeAsync().ConfigureAwait(false);
            Interlocked.Exchange(ref _isRead, 0);
        }
    }

    private async ValueTask<bool> HasMoreAsync(CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        while (_rest.Count == 0)
        {
            _next ??= _batches.MoveNextAsync().AsTask();
            try
            {
                if (!await _next.WaitAsync(cancellation).ConfigureAwait(false))
                {
                    return false;
                }
            }
            catch (OperationCanceledException) when (Volatile.Read(ref _isEnded) != 0 && !cancellation.IsCancellationRequested)
            {
                return false;
            }

            _next = null;
            _rest = _batches.Current.ToArray();
        }

        return true;
    }

    private sealed class Groups(EtcdWatch watch) : IAsyncEnumerable<IReadOnlyList<EtcdChange>>
    {
        public async IAsyncEnumerator<IReadOnlyList<EtcdChange>> GetAsyncEnumerator(CancellationToken cancellationToken = default)
        {
            watch.Enter();
            try
            {
                while (await watch.HasMoreAsync(cancellationToken).ConfigureAwait(false))
                {
                    ArraySegment<EtcdChange> group = watch._rest;
                    watch._rest = [];
                    yield return group;
                }
            }
            finally
            {
                await watch.LeaveAsync().ConfigureAwait(false);
            }
        }
    }
}
