using Netcd.Protocol.Rpc;

namespace Netcd.Client.Watch;

/// <summary>Issues the create requests of a watch stream and matches their responses. Used inside its gate.</summary>
/// <remarks>
/// Responses may arrive in any order, so only an ID that the client chose identifies the request. Members accept such
/// IDs, but etcd's proxy assigns its own. Requests are therefore sent one at a time until a chosen ID has come back,
/// and are pipelined from then on. A refusal has no ID. If one arrives while several requests are pending, those that
/// end up without a response of their own are sent again one at a time, so that each watch gets its own reason.
/// </remarks>
internal sealed class WatchCreations
{
    /// <summary>Far above the IDs that servers assign, which count up from zero.</summary>
    private const long FirstId = 1L << 40;

    private const int MaxPipelined = 512;

    private readonly Queue<WatchSubscription> _waiting = new();
    private readonly Queue<WatchSubscription> _refused = new();
    private readonly Dictionary<long, WatchSubscription> _pending = [];
    private long _nextId = FirstId;
    private int _refusals;

    /// <summary>Whether the pending request must stay the only one.</summary>
    private bool _isExclusive;

    /// <summary>Whether the server has accepted an ID that the client chose.</summary>
    public bool AcceptsIds { get; private set; }

    /// <summary>Makes the IDs that readers see count up from zero, as if the server had assigned them.</summary>
    public static void Renumber(WatchResponse response) =>
        response.WatchId -= response.WatchId >= FirstId && response.WatchId < 2 * FirstId ? FirstId : 0;

    /// <summary>Forgets everything about the previous stream.</summary>
    public void Reset()
    {
        _waiting.Clear();
        _refused.Clear();
        _pending.Clear();
        (_nextId, _refusals, AcceptsIds) = (FirstId, 0, false);
    }

    /// <summary>Adds a watch that has to be created.</summary>
    public void Enqueue(WatchSubscription watch) => _waiting.Enqueue(watch);

    /// <summary>Returns the next request that may be sent now, or null.</summary>
    /// <param name="wanted">The watches that still have a reader.</param>
    public WatchCreateRequest? Next(HashSet<WatchSubscription> wanted)
    {
        while (true)
        {
            Queue<WatchSubscription> queue = _refused.Count > 0 ? _refused : _waiting;
            if (!queue.TryPeek(out WatchSubscription? watch))
            {
                return null;
            }

            // An ID that the application chose may be a duplicate, so it does not identify the request either.
            bool isExclusive = !AcceptsIds || queue == _refused || watch.Wanted.WatchId != 0;
            if (_pending.Count > 0 && (isExclusive || _isExclusive || _refusals > 0 || _pending.Count >= MaxPipelined))
            {
                return null;
            }

            if (wanted.Contains(queue.Dequeue()))
            {
                watch.Restart();
                WatchCreateRequest request = watch.Wanted.Clone();
                request.WatchId = request.WatchId != 0 ? request.WatchId : _nextId++;
                (_pending[request.WatchId], _isExclusive) = (watch, isExclusive);
                return request;
            }
        }
    }

    /// <summary>Returns the watch that a response with the Created flag belongs to, or null if unknown.</summary>
    public WatchSubscription? Match(WatchResponse response)
    {
        if (_pending.Remove(response.WatchId, out WatchSubscription? watch))
        {
            AcceptsIds |= response.WatchId >= FirstId;
        }
        else if (_pending.Count == 1 && _refusals == 0)
        {
            watch = _pending.Values.Single();
            _pending.Clear();
        }
        else if (_pending.Count > 0)
        {
            _refusals++;
        }

        if (_refusals > 0 && _refusals == _pending.Count)
        {
            foreach (WatchSubscription refused in _pending.Values)
            {
                _refused.Enqueue(refused);
            }

            _pending.Clear();
            _refusals = 0;
        }

        return watch;
    }
}
