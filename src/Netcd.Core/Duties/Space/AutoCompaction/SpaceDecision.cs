namespace Netcd.Core.Duties.Space.AutoCompaction;

/// <summary>Chooses what a member with sound data does about the size of its database. It is pure.</summary>
internal sealed class SpaceDecision(SpaceLevels levels)
{
    public SpaceAction Decide(in SpaceFacts facts)
    {
        if (facts.MayCompact && (IsNearQuota(facts) || IsAboveLimit(facts)))
        {
            return SpaceAction.Compact;
        }

        if (!facts.HasAlarm)
        {
            // The quota counts the whole file. Large values need adjacent pages, so it grows despite its free pages.
            bool isWasteful = facts.Size > levels.LargestFile && facts.Size - facts.InUse >= facts.Size / 10;
            return facts.CompactsEarly && facts.MayDefragment && isWasteful ? SpaceAction.Defragment : SpaceAction.Wait;
        }

        bool isDataSmall = Fits(facts, facts.InUse, levels.Roomy);
        if (!facts.MayRecover || !(IsObsolete(facts) || (facts.WasAlarmNeeded && isDataSmall)))
        {
            return SpaceAction.Wait;
        }

        // Only the first member that reaches the quota raises the alarm, but the files of the others are just as full.
        return facts.MayDefragment && isDataSmall && !IsFileSmall(facts) ? SpaceAction.Defragment
            : facts.OwnsAlarm && HasRoom(facts) ? SpaceAction.ClearAlarm
            : SpaceAction.Wait;
    }

    /// <summary>Returns whether the cluster rejects writes and this member's file is a reason for that.</summary>
    public bool IsFull(in SpaceFacts facts) => facts.HasAlarm && facts.Size > levels.Roomy;

    public bool IsNearQuota(in SpaceFacts facts) =>
        facts.CompactsEarly && facts.InUse > (IsFull(facts) ? levels.Roomy : levels.NearlyFull);

    public static bool IsAboveLimit(in SpaceFacts facts) => facts.SizeLimit > 0 && facts.InUse > facts.SizeLimit;

    public bool IsFileSmall(in SpaceFacts facts) => Fits(facts, facts.Size, levels.NearlyFull);

    public bool HasRoom(in SpaceFacts facts) => IsObsolete(facts) || IsFileSmall(facts);

    // No member with this much room raises an alarm, so its quota was raised or it was defragmented while stopped.
    private bool IsObsolete(in SpaceFacts facts) => facts.IsAlarmOld && facts.Size < levels.Writable;

    // After a mass deletion, tombstones can fill much of the quota. They must not keep writes from resuming.
    private bool Fits(in SpaceFacts facts, long size, long limit) =>
        size <= limit || (size < levels.Quota && size - facts.Tombstones <= limit);
}
