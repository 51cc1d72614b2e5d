using System.Collections.Immutable;
using Google.Protobuf;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.State.Alarms;

/// <summary>
/// The active alarms of the cluster, one per member and type, kept in bucket alarm. The apply loop changes them; questions
/// may come from any thread and see the state before or after a change, never a half.
/// </summary>
/// <remarks>
/// Not every active alarm shapes what is applied. In etcd 3.5 an alarm takes the place of the one before when the first member raises
/// it, and the end of the last one of a type ends the effect of all. <see cref="InForce"/> follows that, so that members of both makes
/// apply alike. When it is not what a restart would guess from the alarms, their records say so in their values, which etcd leaves empty
/// and does not read.
/// </remarks>
internal sealed class AlarmStore
{
    private readonly MetricFamilyOf<Gauge> _gauges;
    private readonly ILog _log;

    // Sorted by type, then member. Swapped whole, because alarms are few and read far more often than changed.
    private volatile AlarmRecord[] _alarms = [];
    private volatile int _inForce;

    /// <summary>Whether the alarm CORRUPT refuses a request.</summary>
    public static bool NeedsSoundData(InternalRequestKind kind) => kind is InternalRequestKind.Put or InternalRequestKind.Range
        or InternalRequestKind.DeleteRange or InternalRequestKind.Txn or InternalRequestKind.Compaction
        or InternalRequestKind.LeaseGrant or InternalRequestKind.LeaseRevoke;

    /// <summary>Creates a store without alarms.</summary>
    public AlarmStore(MetricRegistry metrics, ILog log)
    {
        _log = log;
        _gauges = metrics.Gauges("etcd_debugging_server_alarms", "Alarms for every member in cluster. 1 for 'server_id' label with current ID. 2 for 'alarm_type' label with type of this alarm", "server_id", "alarm_type");
    }

    /// <summary>The type of alarm whose rules hold when entries are applied, or <see cref="AlarmType.None"/>. Thread-safe.</summary>
    public AlarmType InForce => (AlarmType)_inForce;

    /// <summary>Raised on the apply loop after an alarm has become active.</summary>
    internal event Action? Raised;

    /// <summary>Whether any alarm is active. Thread-safe.</summary>
    public bool AnyActive => _alarms.Length > 0;

    /// <summary>The active alarms of a type, or all for <see cref="AlarmType.None"/>, sorted by type and member. Thread-safe.</summary>
    public ImmutableArray<AlarmRecord> Get(AlarmType type)
    {
        var found = ImmutableArray.CreateBuilder<AlarmRecord>();
        foreach (AlarmRecord alarm in _alarms)
        {
            if (type == AlarmType.None || alarm.Alarm == type)
            {
                found.Add(alarm);
            }
        }

        return found.ToImmutable();
    }

    /// <summary>Whether any member has this alarm. Thread-safe, no allocation.</summary>
    public bool IsActive(AlarmType type)
    {
        foreach (AlarmRecord alarm in _alarms)
        {
            if (alarm.Alarm == type)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Raises an alarm; raising it again changes nothing. Apply loop only.</summary>
    /// <returns>The alarm, or null for <see cref="AlarmType.None"/>, which is no alarm.</returns>
    public AlarmRecord? Activate(ulong memberId, AlarmType type, IBackendWriter writer)
    {
        if (type == AlarmType.None)
        {
            return null;
        }

        var alarm = new AlarmRecord(memberId, type);
        bool isFirst = !IsActive(type);
        if (Add(alarm))
        {
            Save(isFirst ? type : InForce, writer);
            _log.Warn("alarm raised", Fields(alarm));
        }

        return alarm;
    }

    /// <summary>Clears the alarm of exactly this member and type. Apply loop only.</summary>
    /// <returns>What was cleared, or null when it was not active.</returns>
    public AlarmRecord? Deactivate(ulong memberId, AlarmType type, IBackendWriter writer)
    {
        var alarm = new AlarmRecord(memberId, type);
        int at = Array.IndexOf(_alarms, alarm);
        if (at < 0)
        {
            return null;
        }

        _alarms = [.. _alarms[..at], .. _alarms[(at + 1)..]];
        writer.Delete(BucketId.Alarm, Encode(alarm));
        Save(IsActive(type) ? InForce : AlarmType.None, writer);
        GaugeOf(alarm).Set(0);
        _log.Warn("alarm disarmed", Fields(alarm));
        return alarm;
    }

    /// <summary>Replaces everything by what the backend holds. Apply loop, or before it runs.</summary>
    /// <exception cref="InvalidDataException">A record cannot be read.</exception>
    public void Restore(IBackendReader reader)
    {
        foreach (AlarmRecord alarm in _alarms)
        {
            GaugeOf(alarm).Set(0);
        }

        _alarms = [];
        AlarmType? inForce = null;
        reader.ForEach(BucketId.Alarm, (key, value) =>
        {
            Add(Decode(key));
            inForce = value.Length == 1 ? (AlarmType)value[0] : inForce;
            return true;
        });
        _inForce = (int)(inForce ?? Strongest);
    }

    /// <summary>What a member finds in force that knows the alarms and not their order.</summary>
    private AlarmType Strongest => IsActive(AlarmType.Corrupt) ? AlarmType.Corrupt : IsActive(AlarmType.Nospace) ? AlarmType.Nospace : AlarmType.None;

    private void Save(AlarmType inForce, IBackendWriter writer)
    {
        _inForce = (int)inForce;
        ReadOnlySpan<byte> value = inForce == Strongest ? [] : [(byte)inForce];
        foreach (AlarmRecord alarm in _alarms)
        {
            writer.Put(BucketId.Alarm, Encode(alarm), value);
        }
    }

    private static byte[] Encode(AlarmRecord alarm) => new AlarmMember { MemberID = alarm.MemberId, Alarm = alarm.Alarm }.ToByteArray();

    private static AlarmRecord Decode(ReadOnlySpan<byte> key)
    {
        try
        {
            AlarmMember member = AlarmMember.Parser.ParseFrom(key);
            return new AlarmRecord(member.MemberID, member.Alarm);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new InvalidDataException("bucket alarm holds a key that is not an AlarmMember: " + e.Message, e);
        }
    }

    private bool Add(AlarmRecord alarm)
    {
        AlarmRecord[] alarms = _alarms;
        int at = 0;
        while (at < alarms.Length && (alarms[at].Alarm, alarms[at].MemberId).CompareTo((alarm.Alarm, alarm.MemberId)) < 0)
        {
            at++;
        }

        if (at < alarms.Length && alarms[at] == alarm)
        {
            return false;
        }

        _alarms = [.. alarms[..at], alarm, .. alarms[at..]];
        GaugeOf(alarm).Set(1);
        Raised?.Invoke();
        return true;
    }

    private static string NameOf(AlarmRecord alarm) => alarm.Alarm.ToString().ToUpperInvariant();

    private static LogField[] Fields(AlarmRecord alarm) => [("alarm", NameOf(alarm)), ("from", MemberIds.ToText(alarm.MemberId))];

    private Gauge GaugeOf(AlarmRecord alarm) => _gauges.With(MemberIds.ToText(alarm.MemberId), NameOf(alarm));
}
