using System.Buffers;
using System.Collections.Immutable;
using Netcd.Core.Duties.Integrity;
using Netcd.Core.Host;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.State.Alarms;
using Netcd.Core.State.Membership;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Sharing;
using Netcd.Telemetry.Metrics;
using AlarmType = Netcd.Protocol.Rpc.AlarmType;

namespace Netcd.Server.Events;

/// <summary>Writes the changes that one member observes to an <see cref="EventJournal"/>. Thread-safe.</summary>
internal sealed class EventRecorder
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The metrics whose rise (1) or fall (-1) is an event.</summary>
    private static readonly (string Metric, int Direction, string Kind, string Text)[] StorageEvents =
    [
        ("netcd_early_compactions_total", 1, "compaction", "compacted the history early to free space"),
        ("netcd_scrub_findings_total", 1, "repair", "found damaged data"),
        ("netcd_wal_damaged", -1, "repair", "replaced a damaged WAL or snapshot file"),
    ];

    // The apply loop takes only the second lock, so it never waits for the transport or the metrics.
    private readonly Lock _polling = new();
    private readonly Lock _alarmGate = new();
    private readonly EtcdMember _member;
    private readonly EventJournal _journal;
    private readonly MetricRegistry _metrics;
    private readonly double[] _storage = new double[StorageEvents.Length];
    private readonly Dictionary<ulong, bool> _isConnected = [];
    private ImmutableArray<AlarmRecord> _alarms;
    private ImmutableArray<Difference> _differences = [];
    private ulong _ledTerm;

    public EventRecorder(EtcdMember member, EventJournal journal, MetricRegistry metrics, TimeProvider clock)
    {
        (_member, _journal, _metrics) = (member, journal, metrics);
        _alarms = member.Alarms.Get(AlarmType.None);
        (string kind, string text) = member.IsRepairing ? ("repair", "began to repair its database")
            : journal.WasRepairing ? ("repair", "repaired its database")
            : member.StartsFromRestore ? ("start", "started from a restore")
            : ("start", "started");
        Add(kind, member.MemberId, text);
        journal.WasRepairing = member.IsRepairing;
        member.Raft.ViewChanged += OnRaftChanged;
        member.Membership.Changed += OnMembersChanged;
        member.Alarms.Raised += CheckAlarms;
        member.Tasks.Monitor("event recorder", Interval, clock, Poll);
    }

    /// <summary>Until the member has caught up, it applies entries whose time it does not know.</summary>
    private bool IsCurrent => _member.State.HasPublished;

    /// <summary>Returns the events up to now.</summary>
    public RecentEvents Read()
    {
        Poll();
        CheckStorage();
        return _journal.Read();
    }

    /// <summary>Looks for early compactions and damage. Call it every few seconds.</summary>
    public void CheckStorage()
    {
        lock (_polling)
        {
            var output = new ArrayBufferWriter<byte>();
            PrometheusText.Write(_metrics, output, [.. StorageEvents.Select(static e => e.Metric)]);
            var page = new MetricsPage(output.WrittenMemory);
            foreach ((int i, (string metric, int direction, string kind, string text)) in StorageEvents.Index())
            {
                double value = page.Sum(metric) ?? 0;
                if (Math.Sign(value - _storage[i]) == direction)
                {
                    Add(kind, _member.MemberId, text);
                }

                _storage[i] = value;
            }
        }
    }

    private static string NameOf(Member? member) =>
        member is { Name.Length: > 0 } ? member.Name : member?.PeerUrls.FirstOrDefault() ?? "";

    private void Add(string kind, ulong id, string text) =>
        _journal.Add(kind, id, NameOf(_member.Membership.View.Find(id)), text);

    private void OnRaftChanged(RaftView view)
    {
        if (view.Leader != 0 && view.Term != _ledTerm)
        {
            _ledTerm = view.Term;
            Add("leader", view.Leader, $"became the leader in term {view.Term}");
        }
    }

    private void OnMembersChanged(MembershipView before, MembershipView after)
    {
        foreach (Member member in IsCurrent ? after.Members.UnionBy(before.Members, static m => m.Id) : [])
        {
            string? change = (before.Find(member.Id), after.Find(member.Id)) switch
            {
                (null, _) => member.IsLearner ? "was added as a learner" : "was added as a voter",
                (_, null) => "was removed",
                ({ IsLearner: true }, { IsLearner: false }) => "was promoted to a voter",
                ({ } old, _) when !old.PeerUrls.SequenceEqual(member.PeerUrls) =>
                    $"got the peer URL {string.Join(',', member.PeerUrls)}",
                _ => null,
            };
            if (change is not null)
            {
                _journal.Add("membership", member.Id, NameOf(member), change);
            }
        }
    }

    private void CheckAlarms()
    {
        lock (_alarmGate)
        {
            ImmutableArray<AlarmRecord> now = _member.Alarms.Get(AlarmType.None);
            foreach (AlarmRecord alarm in IsCurrent ? now.Except(_alarms).Concat(_alarms.Except(now)) : [])
            {
                string verb = now.Contains(alarm) ? "raised" : "no longer has";
                Add("alarm", alarm.MemberId, $"{verb} the alarm {alarm.Alarm.ToString().ToUpperInvariant()}");
            }

            _alarms = now;
        }
    }

    private void CheckDifferences()
    {
        ImmutableArray<Difference> now = _member.Agreement.Differences;
        foreach (Difference difference in now.Except(_differences))
        {
            string other = difference.IsOutvoted ? "the majority" : "another member";
            Add("alarm", difference.Member, $"began to have different keys than {other} {difference.Period}");
        }

        _differences = now;
    }

    private void Poll()
    {
        CheckAlarms();
        lock (_polling)
        {
            CheckDifferences();

            // A member gets an entry with its first connection, which is no event.
            MembershipView view = _member.Membership.View;
            foreach (ulong id in view.Members.Select(static member => member.Id).Union(_isConnected.Keys).ToArray())
            {
                bool isConnected = _member.Connections.IsConnected(id);
                if (view.Find(id) is null)
                {
                    _isConnected.Remove(id);
                }
                else if (_isConnected.TryGetValue(id, out bool was) && was != isConnected)
                {
                    _isConnected[id] = isConnected;
                    Add(isConnected ? "up" : "down", id, isConnected ? "returned" : "went down");
                }
                else if (isConnected)
                {
                    _isConnected[id] = true;
                }
            }
        }
    }
}
