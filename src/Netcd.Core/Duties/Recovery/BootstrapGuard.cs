using System.Collections.Concurrent;
using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.State.Membership;
using Netcd.Raft;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Recovery;

/// <summary>
/// Learns this member's bootstrap ID (see <see cref="StoredBootstrap"/>) and recognizes members with another one. It
/// sits between Raft and the apply loop to see the first committed request. Thread-safe.
/// </summary>
internal sealed class BootstrapGuard : IApplier
{
    // Any caller that knows the cluster ID can name a member ID, so their number is bounded.
    private const int MaxPeers = 1024;

    private readonly ConcurrentDictionary<ulong, ulong> _peers = new();
    private readonly ConcurrentDictionary<ulong, bool> _reported = new();
    private readonly TaskCompletionSource _hasHistory = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IApplier _next;
    private readonly RaftLoop _raft;
    private readonly AppliedIndex _applied;
    private readonly ILog _log;
    private readonly Markers _markers;
    private readonly WalMetadata _owner;
    private volatile StoredBootstrap? _bootstrap;
    private volatile bool _hasCommitted;

    // The Raft loop owns these two. The first is true until the first request is seen or a snapshot skips it.
    private bool _awaitsFirstRequest;
    private bool _awaitsHistory;

    /// <summary>Reads the stored ID. Create the guard before the member starts.</summary>
    public BootstrapGuard(MemberEnvironment environment, IApplier next, RaftLoop raft, AppliedIndex applied)
    {
        BootstrappedMember files = environment.Files;
        (_next, _raft, _applied, _log) = (next, raft, applied, environment.Log);
        _markers = files.Markers;
        _owner = new WalMetadata(files.MemberId, files.ClusterId);
        _awaitsFirstRequest = files.AppliedTerm <= StoredBootstrap.Term;
        _hasCommitted = !_awaitsFirstRequest;
        _awaitsHistory = files.HasNoHistory;
        _bootstrap = _awaitsHistory ? null : StoredBootstrap.Read(_markers, _owner);
        BeganEmpty = files.SnapshotIndex == 0 || _bootstrap is { BeganEmpty: true };
        WasBootstrapped = BeganEmpty && files is { HasNoHistory: true, CommitIndex: > 0 };
        if (!_awaitsHistory)
        {
            _hasHistory.SetResult();
        }
    }

    /// <summary>The bootstrap ID, or 0 while it is not known.</summary>
    public ulong Id => _bootstrap?.Id ?? 0;

    /// <summary>Whether the member is known to have begun empty, rather than from a restored snapshot.</summary>
    public bool BeganEmpty { get; }

    /// <summary>Whether the member started without data as an initial member, and not by joining.</summary>
    public bool WasBootstrapped { get; }

    /// <summary>Completes once the WAL durably holds an entry from a leader.</summary>
    public Task HasHistory => _hasHistory.Task;

    /// <summary>Whether this member knows that an entry from a leader was committed.</summary>
    public bool HasCommitted => _hasCommitted;

    /// <summary>Records the bootstrap ID that another member has sent, where 0 means that it sent none.</summary>
    /// <returns>False if that member belongs to another bootstrap.</returns>
    public bool Admits(ulong from, ulong id)
    {
        if (id == 0)
        {
            _peers.TryRemove(from, out _);
        }
        else if (_peers.ContainsKey(from) || _peers.Count < MaxPeers)
        {
            _peers[from] = id;
        }

        if (!Differs(id))
        {
            return true;
        }

        if (_reported.Count < MaxPeers && _reported.TryAdd(from, true))
        {
            _log.Error(
                "refusing a member from a different bootstrap: two clusters were bootstrapped with the same flags and "
                + "hold different data. Decide which data to keep, then replace the members of the other cluster, or "
                + "use `etcdutl recover` if the members that you keep have no quorum",
                [
                    ("remote-peer-id", MemberIds.ToText(from)),
                    ("remote-bootstrap-id", MemberIds.ToText(id)),
                    ("local-bootstrap-id", MemberIds.ToText(Id)),
                ]);
        }

        return false;
    }

    /// <summary>Returns whether a member is of another bootstrap. Its stream may predate this member's ID.</summary>
    public bool IsForeign(ulong from) => _peers.TryGetValue(from, out ulong id) && Differs(id);

    /// <inheritdoc/>
    public void Apply(in Message committed)
    {
        if (_awaitsFirstRequest)
        {
            _hasCommitted = committed.Entries.Span[^1].Term > StoredBootstrap.Term;
            FindFirstRequest(committed.Entries.Span);
        }
        else if (_bootstrap is null)
        {
            AdoptFromLeader();
        }

        _next.Apply(committed);
    }

    /// <inheritdoc/>
    public void Install(Snapshot snapshot)
    {
        if (snapshot.Metadata.Term > StoredBootstrap.Term)
        {
            (_awaitsFirstRequest, _hasCommitted) = (false, true);
            OnHistory(snapshot.Metadata.Index);
            AdoptFromLeader();
        }

        _next.Install(snapshot);
    }

    /// <inheritdoc/>
    public bool TrySendSnapshot(in Message request) => _next.TrySendSnapshot(request);

    private bool Differs(ulong id) => id != 0 && _bootstrap is { } own && own.Id != id;

    private void FindFirstRequest(ReadOnlySpan<Entry> entries)
    {
        foreach (ref readonly Entry entry in entries)
        {
            if (entry.Term > StoredBootstrap.Term)
            {
                OnHistory(entry.Index);
            }

            if (StoredBootstrap.IsRequest(entry.Term, entry.Data.Span))
            {
                _awaitsFirstRequest = false;
                Store(StoredBootstrap.IdOf(entry.Data.Span));
                return;
            }
        }
    }

    private void OnHistory(ulong index)
    {
        if (_awaitsHistory)
        {
            _awaitsHistory = false;

            // With a slow disk, an entry is applied before it is durable here.
            _applied.WhenReached(index, () => _raft.Wal.WhenDurable(_hasHistory.SetResult));
        }
    }

    private void AdoptFromLeader()
    {
        if (_bootstrap is null && _peers.TryGetValue(_raft.View.Leader, out ulong id))
        {
            Store(id);
        }
    }

    private void Store(ulong id)
    {
        if (Id == id)
        {
            return;
        }

        var bootstrap = new StoredBootstrap(id, BeganEmpty);
        _bootstrap = bootstrap;
        _raft.Wal.WhenDurable(() =>
        {
            try
            {
                bootstrap.Write(_markers, _owner);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The next start finds the ID in the WAL or learns it from the leader.
                _log.Warn("failed to store the bootstrap ID", [("error", e.Message)]);
            }
        });
    }
}
