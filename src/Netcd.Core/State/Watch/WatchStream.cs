using Netcd.Core.Runtime.World;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.State.Watch;

/// <summary>
/// The watchers of one client stream and the responses that are queued for it.
/// <para>
/// One task reads requests (<see cref="WaitForRoomAsync"/>, <see cref="Create"/>, <see cref="Cancel"/>,
/// <see cref="RequestProgress"/>), and one task writes responses (<see cref="WaitToReadAsync"/>,
/// <see cref="TryRead"/>). The two may run concurrently, and any thread may dispose the stream.
/// </para>
/// </summary>
internal sealed partial class WatchStream : IDisposable
{
    private const long NoWatch = -1;

    private readonly WatchHub _hub;
    private readonly WatchOptions _options;
    private long _nextId;

    internal WatchStream(WatchHub hub, WatchOptions options, IWorld world, long number)
    {
        (_readable, _room) = (new StreamSignal(world), new StreamSignal(world));
        _hub = hub;
        _options = options;
        Number = number;
    }

    internal long Number { get; }

    /// <summary>The client's connection, whose streams share memory. Set it before the first watcher.</summary>
    internal string Connection { get; set; } = "";

    /// <summary>Whether the client accepts a progress notification that it has not requested.</summary>
    internal bool AcceptsUnrequestedProgress { get; set; }

    /// <summary>Called before the stream is closed because it holds scarce memory and is not read.</summary>
    internal Action? OnStalled { get; set; }

    /// <summary>The stream's lock. If the table's lock is needed too, take that one first.</summary>
    internal Lock Lock { get; } = new();

    /// <summary>
    /// The watchers by ID. Those ended by compaction stay until the client cancels them. Requires <see cref="Lock"/>.
    /// </summary>
    internal Dictionary<long, Watcher> Watchers { get; } = [];

    /// <summary>Whether the stream is closed. Written under <see cref="Lock"/>.</summary>
    internal bool IsClosed { get; private set; }

    /// <summary>Whether a progress tick is scheduled. Requires the table's lock.</summary>
    internal bool IsTicking { get; set; }

    /// <summary>
    /// Creates a watcher. The confirmation or rejection is queued before any of its events. A rejection does not close
    /// the stream.
    /// </summary>
    /// <param name="request">The watch request. The watcher keeps a reference to its bytes.</param>
    /// <param name="permission">
    /// The result of the permission check on the range that <see cref="WatchRange.Normalize"/> returns.
    /// </param>
    /// <returns>The watcher, or null if it was rejected.</returns>
    public Watcher? Create(WatchCreateRequest request, EtcdError permission)
    {
        WatchRange range = WatchRange.Normalize(request);
        string? refusal = request.StartRevision < 0 ? EtcdError.Compacted.Message()
            : permission != EtcdError.None ? PermissionText(permission)
            : range.IsEmpty ? "mvcc: watcher range is empty"
            : null;
        if (refusal is null)
        {
            return _hub.Add(this, range, request);
        }

        long revision = _hub.NewestRevision();
        lock (Lock)
        {
            Refuse(revision, refusal);
        }

        return null;
    }

    /// <summary>
    /// Cancels a watcher. None of its events follow the confirmation. An unknown ID gets no response.
    /// </summary>
    public void Cancel(long watchId) => _hub.Cancel(this, watchId);

    /// <summary>
    /// Cancels the watchers whose range the client can no longer read. None of their events follow the cancellation.
    /// </summary>
    /// <param name="permission">
    /// Returns the permission error for a range, if any. It is called without locks held.
    /// </param>
    public void Revoke(Func<WatchRange, EtcdError> permission)
    {
        (long Id, WatchRange Range)[] watchers;
        lock (Lock)
        {
            watchers = [.. Watchers.Select(static pair => (pair.Key, pair.Value.Range))];
        }

        foreach ((long id, WatchRange range) in watchers)
        {
            EtcdError error = permission(range);
            if (error != EtcdError.None)
            {
                _hub.Cancel(this, id, PermissionText(error));
            }
        }
    }

    /// <summary>
    /// Requests a progress notification, which is queued after all events up to its revision. If any watcher of the
    /// stream is not synced, there is no response and the client must ask again.
    /// </summary>
    public void RequestProgress() => _hub.ReportProgress(this);

    /// <summary>
    /// Closes the stream. This removes its watchers, drops queued responses and completes pending waits with false.
    /// </summary>
    public void Dispose()
    {
        lock (Lock)
        {
            if (IsClosed)
            {
                return;
            }

            IsClosed = true;
            DropOutput();
        }

        _hub.Remove(this);
    }

    /// <summary>Registers a watcher and queues the confirmation. Requires both locks.</summary>
    /// <returns>Null if the stream is closed, or if the ID is in use, in which case a rejection is queued.</returns>
    internal Watcher? Register(WatchRange range, WatchCreateRequest request, long revision)
    {
        if (IsClosed)
        {
            return null;
        }

        long id = request.WatchId;
        if (id == 0)
        {
            while (Watchers.ContainsKey(_nextId))
            {
                _nextId++;
            }

            id = _nextId++;
        }
        else if (Watchers.ContainsKey(id))
        {
            Refuse(revision, "mvcc: duplicate watch ID provided on the WatchStream");
            return null;
        }

        var watcher = new Watcher(this, id, range, request);
        Watchers.Add(id, watcher);
        Answer(new WatchMessage(WatchMessageKind.Answer | WatchMessageKind.Created, id, revision));
        return watcher;
    }

    /// <summary>Queues the cancellation of a watcher, with an optional reason. Requires both locks.</summary>
    internal void AnswerCancel(long watchId, long revision, string? reason) =>
        Answer(new WatchMessage(WatchMessageKind.Answer | WatchMessageKind.Canceled, watchId, revision, cancelReason: reason));

    /// <summary>Queues the end of a watcher whose history is missing. Requires both locks.</summary>
    internal void AnswerCompacted(long watchId, long compacted) =>
        Answer(new WatchMessage(WatchMessageKind.Answer | WatchMessageKind.Canceled, watchId, revision: 0, compacted));

    /// <summary>Queues the response to a progress request. Requires both locks.</summary>
    internal void AnswerProgress(long revision) => Answer(new WatchMessage(WatchMessageKind.Answer, NoWatch, revision));

    // Clients compare this string, so it must match the way that grpc-go formats an error.
    private static string PermissionText(EtcdError permission)
    {
        string code = permission.Code() switch
        {
            3 => "InvalidArgument",
            16 => "Unauthenticated",
            _ => "PermissionDenied",
        };
        EtcdError shown = code == "PermissionDenied" ? EtcdError.PermissionDenied : permission;
        return $"rpc error: code = {code} desc = {shown.Message()}";
    }

    private void Refuse(long revision, string reason) =>
        Answer(new WatchMessage(WatchMessageKind.Answer | WatchMessageKind.Created | WatchMessageKind.Canceled, NoWatch, revision, cancelReason: reason));
}
