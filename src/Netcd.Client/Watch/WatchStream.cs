using Netcd.Client.Connection;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Watch;

/// <summary>The stream that all watches of a client share. Thread-safe.</summary>
internal sealed class WatchStream(CallRunner calls) : SharedStream<WatchRequest, WatchResponse>(calls, "/etcdserverpb.Watch/Watch", WatchResponse.Parser)
{
    private const long AllWatches = -1;

    private readonly HashSet<WatchSubscription> _all = [];
    private readonly Dictionary<long, WatchSubscription> _byId = [];
    private readonly WatchCreations _creations = new();
    private readonly WatchHeartbeat _heartbeat = new();
    private readonly bool _isPaced = calls.PacesWatches;

    /// <summary>The watches that wait for the next progress request. An earlier one may be outdated.</summary>
    private readonly HashSet<WatchSubscription> _asking = [];

    private bool _awaitsProgress;

    /// <summary>The number of progress requests sent so far.</summary>
    private long _round;

    /// <inheritdoc/>
    protected override bool IsUsed => _all.Count > 0;

    /// <summary>Starts a watch.</summary>
    /// <param name="wanted">What to watch; belongs to the watch from now on.</param>
    /// <param name="wantsCreated">Whether the first answer of the server shall be read too.</param>
    /// <param name="wantsResumed">Whether the response to each later re-creation is delivered too.</param>
    public WatchSubscription Add(WatchCreateRequest wanted, bool wantsCreated, bool wantsResumed)
    {
        var watch = new WatchSubscription(this, wanted, wantsCreated) { WantsResumed = wantsResumed };
        lock (Gate)
        {
            _all.Add(watch);
            ClientMetrics.AddWatches(1);
            _creations.Enqueue(watch);
            Adjust();
            CreateNext();
        }

        return watch;
    }

    /// <summary>Nobody reads a watch any more.</summary>
    public void Remove(WatchSubscription watch)
    {
        lock (Gate)
        {
            if (Forget(watch))
            {
                Cancel(watch);
                Adjust();
            }
        }
    }

    /// <summary>The reader of a watch has caught up.</summary>
    public void Drained(WatchSubscription watch)
    {
        if (!watch.IsPaused)
        {
            return;
        }

        lock (Gate)
        {
            if (watch.IsPaused && _all.Contains(watch))
            {
                watch.Restart();
                _creations.Enqueue(watch);
                CreateNext();
            }
        }
    }

    /// <summary>Asks how far the server is; the watch gets the answer after all events before it. Does nothing while there is no connection.</summary>
    public void AskForProgress(WatchSubscription watch)
    {
        lock (Gate)
        {
            if (IsOpen && _asking.Add(watch) && !_awaitsProgress)
            {
                RequestProgress();
            }
        }
    }

    /// <inheritdoc/>
    protected override void OnOpened()
    {
        _heartbeat.Opened();
        _awaitsProgress = false;
        _asking.Clear();
        _creations.Reset();
        _byId.Clear();
        foreach (WatchSubscription watch in _all.Where(static watch => !watch.IsPaused))
        {
            // IDs belong to one stream. Canceling an old ID would end the watch that has that ID on the new stream.
            watch.Id = null;
            _creations.Enqueue(watch);
        }

        CreateNext();
    }

    /// <inheritdoc/>
    protected override async Task MonitorAsync(
        MemberStream<WatchRequest, WatchResponse> stream, CancellationToken closed)
    {
        Task<bool>? probe = null;
        while (!closed.IsCancellationRequested)
        {
            await Task.Delay(WatchHeartbeat.Interval, Clock, closed)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            bool hasResponded = probe is { IsCompleted: true } && await probe.ConfigureAwait(false);
            probe = probe is { IsCompleted: true } ? null : probe;
            if (Beat(hasResponded, closed))
            {
                probe ??= stream.ProbeAsync();
            }
        }
    }

    /// <inheritdoc/>
    protected override RpcException? OnReceived(WatchResponse response)
    {
        _heartbeat.Received();
        if (response.Created)
        {
            return OnCreated(response);
        }

        if (response.WatchId == AllWatches && !response.Canceled)
        {
            _heartbeat.ReceivedProgress();
            DateTimeOffset now = Clock.GetUtcNow();
            foreach (WatchSubscription watch in _byId.Values)
            {
                watch.LastContact = now;
                watch.ReceiveProgress(response, _round);
            }

            _awaitsProgress = false;
            if (_asking.Count > 0)
            {
                RequestProgress();
            }
        }
        else if (_byId.TryGetValue(response.WatchId, out WatchSubscription? watch))
        {
            if (response.Canceled)
            {
                return OnCanceled(watch, response);
            }

            watch.LastContact = Clock.GetUtcNow();
            WatchCreations.Renumber(response);
            watch.Receive(response);
            if (watch.IsPaused)
            {
                Cancel(watch);
            }
            else if (_isPaced)
            {
                ReadyForNext = watch.WaitForReaderAsync(Clock);
            }
        }

        return null;
    }

    /// <inheritdoc/>
    protected override void OnFailed(Exception reason)
    {
        foreach (WatchSubscription watch in _all)
        {
            watch.End(reason);
        }

        ClientMetrics.AddWatches(-_all.Count);
        _all.Clear();
    }

    /// <summary>Does the work of one heartbeat interval, and returns whether the member should be probed.</summary>
    private bool Beat(bool hasAnsweredProbe, CancellationToken closed)
    {
        lock (Gate)
        {
            if (closed.IsCancellationRequested || !IsOpen)
            {
                return false;
            }

            if (hasAnsweredProbe)
            {
                _heartbeat.ReceivedProbe();
                DateTimeOffset now = Clock.GetUtcNow();
                foreach (WatchSubscription watch in _byId.Values)
                {
                    watch.LastContact = now;
                }
            }

            bool isSilent = _heartbeat.EndInterval();
            if (HasChoice && _heartbeat.TryGiveUp())
            {
                Reopen();
                return false;
            }

            // etcd's gRPC proxy logs an error for each progress request, and before 3.4.19 it crashes.
            if (_asking.Count > 0 || (_byId.Count > 0 && _creations.AcceptsIds))
            {
                RequestProgress();
            }

            return isSilent;
        }
    }

    private void RequestProgress()
    {
        foreach (WatchSubscription watch in _asking)
        {
            watch.AskForProgress();
        }

        _asking.Clear();
        _awaitsProgress = true;
        _round++;
        Send(new WatchRequest { ProgressRequest = new WatchProgressRequest() });
    }

    private bool Forget(WatchSubscription watch)
    {
        bool wasKnown = _all.Remove(watch);
        ClientMetrics.AddWatches(wasKnown ? -1 : 0);
        return wasKnown;
    }

    private RpcException? OnCreated(WatchResponse response)
    {
        if (_creations.Match(response) is not { } watch)
        {
            CreateNext();
            return null;
        }

        if (response.Canceled)
        {
            return OnCanceled(watch, response);
        }

        watch.Established(response.WatchId, _round, Clock);
        if (_all.Contains(watch))
        {
            _byId[response.WatchId] = watch;
            WatchCreations.Renumber(response);
            watch.Receive(response);
        }
        else
        {
            Cancel(watch);
        }

        CreateNext();
        return null;
    }

    /// <summary>The server ends a watch. When it no longer accepts the client's token, the stream has to be opened with a new one.</summary>
    private RpcException? OnCanceled(WatchSubscription watch, WatchResponse response)
    {
        RpcException? refusal = response.CompactRevision != 0 ? null : AuthTokenSource.FromReason(response.CancelReason, watch.MayBeAboutToken);
        if (refusal is not null && !IsFinal(refusal))
        {
            return refusal;
        }

        // A watch that is refused at its creation has no ID, whatever the response contains.
        if (watch.Id is { } id)
        {
            _byId.Remove(id);
        }

        if (response.CompactRevision != 0 && watch.TrySkipTo(response.CompactRevision))
        {
            watch.Id = null;
            _creations.Enqueue(watch);
        }
        else if (Forget(watch))
        {
            WatchCreations.Renumber(response);
            watch.End(response.CompactRevision != 0
                ? new WatchCompactedException(response)
                : new WatchCanceledException(response, response.CancelReason.Length > 0 ? response.CancelReason : "etcdserver: mvcc: required revision is a future revision"));
            Adjust();
        }

        CreateNext();
        return null;
    }

    private void CreateNext()
    {
        while (IsOpen && _creations.Next(_all) is { } request)
        {
            Send(new WatchRequest { CreateRequest = request });
        }
    }

    private void Cancel(WatchSubscription watch)
    {
        if (watch.Id is { } id)
        {
            _byId.Remove(id);
            watch.Id = null;
            Send(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = id } });
        }
    }
}
