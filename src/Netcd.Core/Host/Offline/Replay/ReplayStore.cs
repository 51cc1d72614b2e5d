using Netcd.Core.Membership;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Alarms;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Auth.Passwords;
using Netcd.Core.State.Auth.Tokens;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.V2;
using Netcd.Raft;
using Netcd.Storage.Bolt;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Host.Offline.Replay;

/// <summary>
/// The server's apply code on a temporary database. It has no Raft and no timers, so nothing but the given entries can
/// change the state. In particular, no lease expires.
/// </summary>
internal sealed class ReplayStore : IDisposable
{
    private const int CheapestBcryptCost = 4;

    private readonly IToolWorld _world;
    private readonly BackendStore _backend;
    private readonly MvccStore _store;
    private readonly EntryApplier _applier;
    private Exception? _fault;
    private long _compacted = long.MinValue;

    /// <param name="world">Holds the file and runs the backend's loop.</param>
    /// <param name="path">The database, which is changed.</param>
    /// <param name="electionTimeout">The member's setting, which determines the shortest TTL of a lease.</param>
    /// <param name="options">The member's other settings that affect stored state.</param>
    public ReplayStore(IToolWorld world, string path, TimeSpan electionTimeout, V3ApplierOptions options)
    {
        (_world, var metrics, ILog log) = (world, new MetricRegistry(), NullLog.Instance);
        var file = new BackendOptions { Path = path, BacklogBytes = 8 << 20, Bolt = new BoltOptions { NoSync = true } };
        _backend = BackendStore.Open(world, file, metrics, log, BackendHooks.Standalone(e => _fault = e));
        try
        {
            var tasks = new MemberTasks(log, fault => _fault = fault);
            var passwords = new PasswordHashing(world, CheapestBcryptCost, 1) { Tasks = tasks };
            var auth = new AuthStore(new NoTokens(), passwords, metrics, log);
            auth.Restore(_backend);
            var alarms = new AlarmStore(metrics, log);
            alarms.Restore(_backend);
            var leases = new LessorOptions { MinTtlSeconds = LessorOptions.MinTtlFor(electionTimeout) };
            var lessor = new Lessor(world.Clock, leases, metrics, log);
            lessor.Restore(_backend);
            var unpaced = new MvccOptions { CompactionPause = TimeSpan.Zero, CompactionBatchLimit = 10_000 };
            _store = MvccStore.Open(world, _backend, unpaced, lessor, metrics, log);

            var v2 = new V2Store();
            var membership = new ClusterMembership(0, 0, EtcdRelease.Newest, v2, log);
            if (MembershipReader.FromBackend(_backend).ClusterVersion is { } version)
            {
                membership.ApplyVersion(version, backend: null);
            }

            var guards = new ApplyGuards(alarms, new SpaceQuota(_backend, configuredBytes: -1, log));
            var timing = new ApplyMetrics(world.Clock, TimeSpan.FromHours(1), metrics, log);
            var v3 = new V3Applier(_backend, new KvExecutor(_store, lessor), lessor, alarms, guards, options, timing)
            {
                Auth = new AuthApplier(auth, lessor, _backend) { Etcd34Patch = static () => null },
                Membership = new MembershipRequests(membership, _backend),
                Store = _store,
                Switch = new RuleSwitch(_backend, _store, log),
                Raise = new RevisionRaise(_backend, _store, auth, log),
                LeaseOwners = null,
                Applied = null,

                // Without a quota, no alarm is raised here. The cluster's own alarms are entries in the WAL.
                SpaceAlarm = null!,
            };
            var pending = new PendingRequests(world) { Durations = null, Window = null };
            _applier = new EntryApplier(_backend, v3, new V2Applier(v2, membership), pending, world.Clock)
            {
                Foreign = new ForeignEntries(membership, 0),
                LastOfEarlierRuns = ulong.MaxValue,
            };
        }
        catch
        {
            _backend.Discard();
            throw;
        }
    }

    /// <summary>Returns whether a database still has records that its last compaction will remove.</summary>
    public static bool IsCompacting(IBackendReader reader) =>
        CompactionMeta.Read(reader, CompactionMeta.Finished) < CompactionMeta.Read(reader, CompactionMeta.Scheduled);

    /// <summary>Applies a normal entry. Call <see cref="CatchUp"/> afterward.</summary>
    public void Apply(WalEntry entry) =>
        _applier.Apply(new Entry { Term = entry.Term, Index = entry.Index, Data = entry.Data.ToArray() });

    /// <summary>Lets the backend commit a full buffer and finish a compaction, which bounds the memory.</summary>
    /// <param name="onTurn">Called while the backend works. It may throw to cancel.</param>
    public void CatchUp(Action onTurn)
    {
        _store.Publish();
        if (_backend.IsBacklogged || _store.CompactedRevision != _compacted)
        {
            Commit(onTurn);
        }
    }

    /// <summary>Writes everything to the file.</summary>
    /// <inheritdoc cref="CatchUp"/>
    public void Commit(Action onTurn)
    {
        _store.Publish();
        _compacted = _store.CompactedRevision;
        Task commit = _backend.ForceCommitAsync();
        _world.Run(() =>
        {
            onTurn();
            return _fault is not null || _backend.Damage.IsFound || (commit.IsCompleted && !IsCompacting(_backend));
        });
        if (_fault is not null || _backend.Damage.IsFound || !commit.IsCompletedSuccessfully)
        {
            throw new OfflineException(
                $"the temporary database failed: {(_fault ?? commit.Exception)?.Message ?? "a page is damaged"}");
        }
    }

    public void Dispose() => _backend.Stop();
}
