using Netcd.Client.Connection;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Client.Watch;

/// <summary>
/// One watch on the shared stream: what to ask for when it is opened again, and what has come but was not read yet. Except for reading, called
/// inside the gate of its <see cref="WatchStream"/>.
/// </summary>
internal sealed class WatchSubscription
{
    /// <summary>Bytes that may wait for the reader. Above it the watch is ended at the server and goes on from there when all is read.</summary>
    private const long MostWaiting = 16 * 1024 * 1024;

    private const long MaxReadAhead = 256 * 1024;
    private static readonly TimeSpan MaxWaitForReader = TimeSpan.FromMilliseconds(100);

    private readonly WatchStream _stream;
    private readonly WatchInbox _received = new();

    private TaskCompletionSource? _drained;
    private long _waiting;
    private long _lastContact;
    private long _establishedInRound;

    /// <summary>The latest revision up to which the server reported that the watch has no undelivered events.</summary>
    private long _idleUntil;

    private int _delivered;
    private int _toDrop;
    private int _asked;
    private bool _wantsCreated;
    private bool _hasStood;

    public WatchSubscription(WatchStream stream, WatchCreateRequest wanted, bool wantsCreated) => (_stream, Wanted, _wantsCreated) = (stream, wanted, wantsCreated);

    /// <summary>The request; its start revision is the first that was not received whole.</summary>
    public WatchCreateRequest Wanted { get; }

    /// <summary>Whether the reader gets the server's response each time the watch is created again.</summary>
    public bool WantsResumed { get; init; }

    /// <summary>Its id on the open stream; null: not created there.</summary>
    public long? Id { get; set; }

    /// <summary>Whether it waits for its reader, and not for the server.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>When the member last responded while it served this watch. Any thread may read it.</summary>
    public DateTimeOffset LastContact
    {
        get => new(Interlocked.Read(ref _lastContact), TimeSpan.Zero);
        set => Interlocked.Exchange(ref _lastContact, value.UtcTicks);
    }

    /// <summary>Records that the server created the watch after <paramref name="round"/> progress requests.</summary>
    public void Established(long id, long round, TimeProvider clock)
    {
        (Id, _establishedInRound) = (id, round);
        if (_lastContact == 0)
        {
            LastContact = clock.GetUtcNow();
        }
        else
        {
            // A resumed watch has yet to catch up, so this is not a contact.
            ClientMetrics.WatchResumed();
        }
    }

    /// <summary>Moves the watch past a compaction, if it had no events in the compacted history.</summary>
    /// <remarks>
    /// A watch resumes after its last event and relies on reported progress only here, when that history is gone. Early
    /// releases of etcd 3.4 and 3.5 can report progress before they have sent the events that it covers, so resuming
    /// from reported progress at every reconnect could skip events.
    /// </remarks>
    public bool TrySkipTo(long compactRevision)
    {
        if (compactRevision <= Wanted.StartRevision || compactRevision > _idleUntil + 1 || _idleUntil == 0)
        {
            return false;
        }

        MoveTo(compactRevision);
        return true;
    }

    /// <summary>It will be created anew: the server sends the events of its start revision again, of which some may have been received.</summary>
    public void Restart() => (Id, _toDrop, IsPaused) = (null, _delivered, false);

    /// <summary>
    /// Whether a refusal for want of permission may be one of the token: members of 3.4 do not tell the two apart. True once each time that the
    /// watch has stood.
    /// </summary>
    public bool MayBeAboutToken()
    {
        bool may = _hasStood;
        _hasStood = false;
        return may;
    }

    /// <summary>The reader wants the next progress note that is for all watches of the stream.</summary>
    public void AskForProgress() => _asked++;

    /// <summary>A progress note that is for all watches of the stream.</summary>
    /// <param name="response">The note.</param>
    /// <param name="round">The number of progress requests sent so far.</param>
    public void ReceiveProgress(WatchResponse response, long round)
    {
        if (_asked > 0)
        {
            _asked = 0;
            Receive(response.Clone());
        }
        else if (round > _establishedInRound)
        {
            // The response to an earlier request says nothing about a watch that did not exist then.
            _idleUntil = response.Header?.Revision ?? 0;
        }
    }

    /// <summary>Takes what the server sends.</summary>
    public void Receive(WatchResponse response)
    {
        _hasStood = true;
        bool hadEvents = response.Events.Count > 0;
        _idleUntil = hadEvents ? 0 : _idleUntil;
        DropDelivered(response);
        if (hadEvents && response.Events.Count == 0)
        {
            return;
        }

        Advance(response);
        if (response.Created && !_wantsCreated && !WantsResumed)
        {
            return;
        }

        _wantsCreated &= !response.Created;
        int size = response.CalculateSize();
        IsPaused = Interlocked.Add(ref _waiting, size) > MostWaiting;
        _received.Add(response, size);
    }

    /// <summary>
    /// Gives a reader that is behind a moment to catch up. A reader that misses it is not waited for again until it has
    /// caught up, so it cannot stall the stream.
    /// </summary>
    public Task WaitForReaderAsync(TimeProvider clock)
    {
        if (Interlocked.Read(ref _waiting) <= MaxReadAhead || Volatile.Read(ref _drained) is not null)
        {
            return Task.CompletedTask;
        }

        var drained = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Interlocked.Exchange(ref _drained, drained);
        return Interlocked.Read(ref _waiting) == 0 && Interlocked.Exchange(ref _drained, null) is not null
            ? Task.CompletedTask
            : drained.Task.WaitAsync(MaxWaitForReader, clock);
    }

    /// <summary>It is over; the reader learns why after what it has not read yet.</summary>
    public void End(Exception reason) => _received.End(reason);

    /// <inheritdoc cref="WatchInbox.WakeAt"/>
    public CancellationTokenRegistration WakeAt(CancellationToken cancellation) => _received.WakeAt(cancellation);

    /// <inheritdoc cref="WatchInbox.TakeOrWait"/>
    public Task? TakeOrWait(out WatchResponse response, CancellationToken cancellation)
    {
        Task? change = _received.TakeOrWait(out (WatchResponse Response, int Size) next, cancellation);
        if (change is null && Interlocked.Add(ref _waiting, -next.Size) == 0)
        {
            Interlocked.Exchange(ref _drained, null)?.TrySetResult();
            _stream.Drained(this);
        }

        response = next.Response;
        return change;
    }

    /// <summary>Asks the server for a progress notification. Any thread may call it.</summary>
    public void RequestProgress() => _stream.AskForProgress(this);

    /// <summary>Takes off what was received before the stream broke in the middle of a revision.</summary>
    private void DropDelivered(WatchResponse response)
    {
        if (_toDrop == 0)
        {
            return;
        }

        int known = response.Events.TakeWhile(e => e.Kv.ModRevision == Wanted.StartRevision).Count();
        known = Math.Min(known, _toDrop);
        if (known > 0)
        {
            Event[] rest = [.. response.Events.Skip(known)];
            response.Events.Clear();
            response.Events.AddRange(rest);
        }

        _toDrop = response.Events.Count > 0 ? 0 : _toDrop - known;
    }

    /// <summary>What must be asked for when the stream has to be opened again.</summary>
    private void Advance(WatchResponse response)
    {
        if (response.Created ? Wanted.StartRevision == 0 : response.Events.Count == 0)
        {
            // A watch "from now on" must not miss what happens while it is opened again.
            MoveTo((response.Header?.Revision ?? 0) + 1);
        }
        else if (response.Created)
        {
            return;
        }
        else if (response.Fragment)
        {
            long last = response.Events[^1].Kv.ModRevision;
            MoveTo(last);
            _delivered += response.Events.Reverse().TakeWhile(e => e.Kv.ModRevision == last).Count();
        }
        else
        {
            MoveTo(response.Events[^1].Kv.ModRevision + 1);
        }
    }

    private void MoveTo(long revision)
    {
        if (revision > Wanted.StartRevision)
        {
            (Wanted.StartRevision, _delivered) = (revision, 0);
        }
    }
}
