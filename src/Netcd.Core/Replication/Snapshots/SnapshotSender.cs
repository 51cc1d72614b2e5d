using System.Collections.Concurrent;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.V2;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Snapshots;

/// <summary>
/// Makes the snapshots that the leader sends to members that lag: v2 tree, configuration and database of one applied index.
/// While the database's image is opened (one commit) the apply loop takes no entry; the sending itself holds up nothing. Raft's
/// log is kept whole while a snapshot is on its way and 30 s longer, so that what follows it can still be sent.
/// </summary>
internal sealed class SnapshotSender(MvccStore store, V2Store v2, IPeerTransport peers, TimeProvider clock, ILog log)
{
    /// <summary>Requests that wait or are on their way; one more is refused, and raft tries again.</summary>
    private const int MaxInFlight = 16;

    private static readonly TimeSpan KeptAfterwards = TimeSpan.FromSeconds(30);

    private readonly ConcurrentQueue<Message> _requests = new();
    private int _inFlight;

    // These do not count toward the limit, or a few quick transfers would stall every further one.
    private int _recentlyArrived;
    private bool _isOpening;
    private BackendImage? _image;
    private byte[] _tree = [];

    /// <summary>Whether raft's log must not be compacted now. Thread-safe.</summary>
    public bool IsInFlight => Volatile.Read(ref _inFlight) > 0 || Volatile.Read(ref _recentlyArrived) > 0;

    /// <summary>The owner of the background tasks.</summary>
    public required MemberTasks Tasks { get; init; }

    /// <summary>Takes raft's request to send a snapshot; its content is replaced by a newer one. Raft loop; the apply loop continues in <see cref="Holds"/>.</summary>
    /// <returns>False when there are too many on their way.</returns>
    public bool TryAdd(in Message message)
    {
        if (Interlocked.Increment(ref _inFlight) > MaxInFlight)
        {
            Interlocked.Decrement(ref _inFlight);
            return false;
        }

        _requests.Enqueue(message);
        return true;
    }

    /// <summary>A snapshot arrived or failed: after a failure raft may compact at once. Thread-safe.</summary>
    public void OnReported(bool succeeded)
    {
        if (succeeded)
        {
            Interlocked.Increment(ref _recentlyArrived);
            Tasks.Run("log retention after a snapshot", async stopping =>
            {
                await clock.DelayAsync(KeptAfterwards, stopping);
                Interlocked.Decrement(ref _recentlyArrived);
            });
        }

        Interlocked.Decrement(ref _inFlight);
    }

    /// <summary>Continues with what was requested. Apply loop, between entries.</summary>
    /// <param name="index">Last applied index.</param>
    /// <param name="term">Its term.</param>
    /// <param name="confState">Configuration there.</param>
    /// <param name="applyLoop">Woken when the hold can end.</param>
    /// <returns>True while no entry may be applied.</returns>
    internal bool Holds(ulong index, ulong term, ConfState confState, ILoop applyLoop)
    {
        if (!_isOpening)
        {
            if (_requests.IsEmpty)
            {
                return false;
            }

            _isOpening = true;
            _tree = v2.Save();
            OpenImage(applyLoop);
        }

        if (Interlocked.Exchange(ref _image, null) is not { } image)
        {
            return true;
        }

        _isOpening = false;
        Invariant.That(_requests.TryDequeue(out Message request),
            "a database image was opened without a pending snapshot request");
        Send(request, image, index, term, confState);
        return !_requests.IsEmpty && Holds(index, term, confState, applyLoop);
    }

    /// <summary>Fails only when the backend failed or stops; the member ends then, so the apply loop may stay where it is.</summary>
    private void OpenImage(ILoop applyLoop) => Tasks.RunVital("open snapshot", async _ =>
    {
        Volatile.Write(ref _image, await store.Backend.OpenImageAsync());
        applyLoop.Wake();
    });

    private void Send(in Message request, BackendImage image, ulong index, ulong term, ConfState confState)
    {
        var metadata = new SnapshotMetadata { Index = index, Term = term, ConfState = confState };
        Message message = request with { Snapshot = new Snapshot { Data = _tree, Metadata = metadata } };
        log.Info("sending merged snapshot", [
            ("from", MemberIds.ToText(message.From)),
            ("to", MemberIds.ToText(message.To)),
            ("bytes", image.Size + _tree.Length)]);
        image.Transfer.HoldsLog = true;
        DiskWait.HandOver();
        peers.SendSnapshot(new OutgoingSnapshot(message, image) { KeyIndex = image.Read.Stamp == 0 ? null : store.TryOpenCheckpoint() });
    }
}
