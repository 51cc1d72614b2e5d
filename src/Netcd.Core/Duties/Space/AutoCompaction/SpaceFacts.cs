namespace Netcd.Core.Duties.Space.AutoCompaction;

/// <summary>What <see cref="SpaceDecision"/> knows about a member. Sizes are in bytes.</summary>
/// <param name="Size">The size of the file, including its free pages.</param>
/// <param name="InUse">The part of the file that holds data.</param>
/// <param name="Tombstones">The part that a compaction had to keep, and that the next write makes removable.</param>
/// <param name="SizeLimit">The value of <c>--auto-compaction-size</c>, or 0.</param>
/// <param name="CompactsEarly">Whether the member may compact and defragment to stay below the quota.</param>
/// <param name="MayCompact">Whether compacting is up to this member, and it has not just tried.</param>
/// <param name="MayDefragment">Whether no compaction runs, and no failed attempt is recent.</param>
/// <param name="HasAlarm">Whether any member has the NOSPACE alarm.</param>
/// <param name="MayRecover">Whether the member may end alarms, and the data has not shrunk for a moment.</param>
/// <param name="IsAlarmOld">Whether the alarm was raised before this member started.</param>
/// <param name="WasAlarmNeeded">Whether the database was full, or a compaction or removal ends the alarm.</param>
/// <param name="OwnsAlarm">Whether clearing one of the alarms is up to this member.</param>
internal readonly record struct SpaceFacts(
    long Size, long InUse, long Tombstones = 0, long SizeLimit = 0, bool CompactsEarly = false, bool MayCompact = false,
    bool MayDefragment = false, bool HasAlarm = false, bool MayRecover = false, bool IsAlarmOld = false,
    bool WasAlarmNeeded = false, bool OwnsAlarm = false);
