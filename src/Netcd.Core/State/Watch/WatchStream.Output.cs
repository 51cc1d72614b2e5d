using Netcd.Core.State.Mvcc;

namespace Netcd.Core.State.Watch;

/// <content>The queue of responses.</content>
internal sealed partial class WatchStream
{
    private const long NoRound = long.MinValue;

    // WaitForRoomAsync bounds the responses to requests, and Offer bounds the events.
    private readonly Queue<WatchMessage> _queue = new();
    private readonly StreamSignal _readable;
    private readonly StreamSignal _room;
    private int _answers;
    private int _responses;
    private long _bytes;
    private long _round = NoRound;
    private int _roundAllowance;
    private volatile bool _isFull;

    // The remainder of a fragmented response. Only the writing task uses it.
    private WatchMessage _rest;
    private bool _hasRest;

    // The other watchers that share the response that was read last. Only the writing task uses it.
    private WatchMessage _alike;

    // The history behind the response that was read last. It is in use until the next one is requested.
    private HistorySlice? _sending;
    private HistoryPin? _pin;

    /// <summary>
    /// Whether this stream's watchers are parked until the client has read enough. Only a rejected offer sets it.
    /// </summary>
    internal bool IsFull => _isFull;

    /// <summary>The number of queued events. It is approximate if read without the lock.</summary>
    internal int PendingEvents { get; private set; }

    /// <summary>
    /// Completes when the stream can accept another request, which throttles a client that sends requests but does not
    /// read. The result is false if the stream is closed.
    /// </summary>
    public ValueTask<bool> WaitForRoomAsync()
    {
        lock (Lock)
        {
            return IsClosed ? new(false) : _answers < _options.MaxQueuedAnswers ? new(true) : _room.Wait();
        }
    }

    /// <summary>
    /// Completes when <see cref="TryRead"/> has a response. The result is false if the stream is closed.
    /// </summary>
    public ValueTask<bool> WaitToReadAsync()
    {
        if (_hasRest || _alike.Responses > 0)
        {
            return new(true);
        }

        lock (Lock)
        {
            Sending(null);
            return IsClosed ? new(false) : _queue.Count > 0 ? new(true) : _readable.Wait();
        }
    }

    /// <summary>Whether the next response answers a request, so that taking it reads nothing from the store.</summary>
    public bool HasAnswerNext
    {
        get
        {
            lock (Lock)
            {
                return !_hasRest && _alike.Responses == 0 && _queue.TryPeek(out WatchMessage next) && next.IsAnswer;
            }
        }
    }

    /// <summary>
    /// Makes an idle writing task that gets work continue on this thread, when the result is disposed. Waking another
    /// thread for an answer would cost more than the request. The reading task must not wait in between.
    /// </summary>
    public StreamSignal.Hold AnswerHere() => new(_readable, Lock);

    /// <summary>Takes the next response, if one is queued. This may read the store to look up previous pairs.</summary>
    public bool TryRead(out WatchMessage message)
    {
        if (!TryReadAlike(out message))
        {
            return false;
        }

        _alike = message.Skip(1);
        message = message.Take(1);
        return true;
    }

    /// <summary>
    /// Takes the next response together with all that differ from it only in the watch ID.
    /// <see cref="WatchMessage.Responses"/> gives their number.
    /// </summary>
    public bool TryReadAlike(out WatchMessage message)
    {
        if (_alike.Responses > 0)
        {
            message = _alike.WithIds(_hub.HeaderIds);
            _alike = default;
            return true;
        }

        if (_hasRest)
        {
            _hasRest = false;
            message = _rest.WithIds(_hub.HeaderIds);
        }
        else if (!TryDequeueIntact(out message))
        {
            return false;
        }

        if (message.MaySplit && message.TrySplit(_options.FragmentBytes, out WatchMessage part, out _rest))
        {
            message = part;
            _hasRest = true;
        }

        return true;
    }

    /// <summary>Queues events for a watcher. Requires <see cref="Lock"/>.</summary>
    /// <param name="watcher">The watcher that the events are for.</param>
    /// <param name="message">The response.</param>
    /// <param name="round">
    /// Identifies a group of offers. The queue limit is checked only for the first offer of a round, so a round is
    /// accepted or rejected as a whole.
    /// </param>
    /// <returns>False if the queue is full, in which case the caller must park the watcher.</returns>
    internal bool Offer(Watcher watcher, in WatchMessage message, long round)
    {
        if (IsClosed || watcher.State == WatcherState.Canceled)
        {
            return true;
        }

        if (!TakesRound(round))
        {
            return false;
        }

        watcher.IsIdle = false;
        QueueEvents(message);
        return true;
    }

    /// <summary>
    /// Queues events for a run of synced watchers (see <see cref="Watcher.IsPlain"/>). Requires <see cref="Lock"/>.
    /// </summary>
    /// <returns>False if the queue is full, in which case the caller must park all of them.</returns>
    internal bool Offer(in WatchMessage message, long round)
    {
        if (IsClosed)
        {
            return true;
        }

        if (!TakesRound(round))
        {
            return false;
        }

        QueueEvents(message);
        return true;
    }

    /// <summary>Queues a response without events unless the queue is full. Requires <see cref="Lock"/>.</summary>
    internal bool OfferNotice(in WatchMessage message, long round)
    {
        if (IsClosed || !TakesRound(round))
        {
            return IsClosed;
        }

        _responses++;
        Queue(message);
        return true;
    }

    // A full queue accepts nothing until the client has read half of it. The parked watchers are then served first, in
    // order, so that a busy watcher cannot starve a quiet one on the same stream.
    private bool TakesRound(long round)
    {
        if (_isFull)
        {
            return false;
        }

        if (round == _round)
        {
            return true;
        }

        _isFull = _responses >= _options.MaxQueuedResponses || _bytes >= _options.MaxQueuedBytes;
        _round = _isFull ? NoRound : round;
        _roundAllowance = _options.MaxQueuedBytes / 2;
        return !_isFull;
    }

    private void QueueEvents(in WatchMessage message)
    {
        // One large revision, such as a mass deletion, must not park a watcher that has kept up, because a compaction
        // often follows and would cancel it. All streams share those events.
        int weight = message.Slice is null ? Math.Min(message.EventBytes, _roundAllowance) : message.EventBytes;
        _roundAllowance = Math.Max(0, _roundAllowance - weight);
        _responses++;
        _bytes += weight;
        if (message.Slice is { } slice)
        {
            _hub.Memory.Hold(this, slice);
        }

        PendingEvents += message.EventCount * message.Responses;
        Queue(message with { Weight = weight });
    }

    private void Answer(in WatchMessage message)
    {
        if (!IsClosed)
        {
            _answers++;
            Queue(message);
        }
    }

    private void Queue(in WatchMessage message)
    {
        _queue.Enqueue(message);
        _readable.Set(true);
    }

    private bool TryDequeue(out WatchMessage message)
    {
        bool hasDrained = false;
        lock (Lock)
        {
            bool isTaken = _queue.TryDequeue(out message);
            Sending(message.Slice);
            if (!isTaken)
            {
                return false;
            }

            if (message.IsAnswer)
            {
                _answers--;
                if (_answers <= _options.MaxQueuedAnswers / 2)
                {
                    _room.Set(true);
                }
            }
            else
            {
                _responses--;
                PendingEvents -= message.EventCount * message.Responses;
                _bytes -= message.Weight;
                hasDrained = _isFull && _responses <= _options.MaxQueuedResponses / 2 && _bytes <= _options.MaxQueuedBytes / 2;
                _isFull &= !hasDrained;
            }
        }

        if (hasDrained)
        {
            _hub.WakeCatchUp();
        }

        message = _hub.Complete(message);
        if (message.Pin is { } pin)
        {
            lock (Lock)
            {
                _pin = pin;
                if (IsClosed)
                {
                    Sending(null);
                }
            }
        }

        return true;
    }

    private void Sending(HistorySlice? slice)
    {
        if (_sending is not null)
        {
            _hub.Memory.Release(this, _sending);
        }

        _pin?.Dispose();
        (_sending, _pin) = (slice, null);
    }

    private void DropOutput()
    {
        while (_queue.TryDequeue(out WatchMessage message))
        {
            Sending(message.Slice);
        }

        Sending(null);
        PendingEvents = 0;
        _readable.Set(false);
        _room.Set(false);
    }
}
