using Netcd.Core.Duties.Space.AutoCompaction;

namespace Netcd.Core.Tests.Maintenance;

public sealed class SpaceDecisionTests
{
    // With these levels, 800 is roomy, 850 is nearly full, 925 is the largest file, and 990 is still writable.
    private static readonly SpaceDecision Decision = new(new SpaceLevels(quota: 1000, maxRequestBytes: 10));

    private static readonly Dictionary<string, (SpaceFacts Facts, SpaceAction Expected)> Table = new()
    {
        ["room"] = (Leader(850, 850), SpaceAction.Wait),
        ["nearly full"] = (Leader(860, 851), SpaceAction.Compact),
        ["nearly full at a follower"] = (Leader(860, 851) with { MayCompact = false }, SpaceAction.Wait),
        ["history is kept"] = (Leader(999, 851) with { CompactsEarly = false }, SpaceAction.Wait),
        ["above the limit"] = (Leader(500, 500) with { CompactsEarly = false, SizeLimit = 499 }, SpaceAction.Compact),
        ["at the limit"] = (Leader(500, 500) with { SizeLimit = 500 }, SpaceAction.Wait),
        ["large file"] = (Leader(926, 500), SpaceAction.Defragment),
        ["largest file"] = (Leader(925, 500), SpaceAction.Wait),
        ["large file with few free pages"] = (Leader(930, 840), SpaceAction.Wait),
        ["large file after a failure"] = (Leader(926, 500) with { MayDefragment = false }, SpaceAction.Wait),
        ["alarm and history"] = (Owner(1000, 801) with { MayCompact = true }, SpaceAction.Compact),
        ["alarm and live data"] = (Owner(1000, 801), SpaceAction.Wait),
        ["alarm and free pages"] = (Owner(1000, 800), SpaceAction.Defragment),
        ["another's alarm and free pages"] = (Owner(1000, 800) with { OwnsAlarm = false }, SpaceAction.Defragment),
        ["alarm after a failure"] = (Owner(1000, 800) with { MayDefragment = false }, SpaceAction.Wait),
        ["alarm and room"] = (Owner(850, 800), SpaceAction.ClearAlarm),
        ["another's alarm and room"] = (Owner(850, 800) with { OwnsAlarm = false }, SpaceAction.Wait),
        ["alarm raised by hand"] = (Owner(100, 100) with { WasAlarmNeeded = false }, SpaceAction.Wait),
        ["alarm without recovery"] = (Owner(1000, 100) with { MayRecover = false }, SpaceAction.Wait),
        ["alarm and tombstones"] = (Owner(950, 950) with { Tombstones = 150 }, SpaceAction.ClearAlarm),
        ["tombstones fill the quota"] = (Owner(1000, 1000) with { Tombstones = 900 }, SpaceAction.Wait),
        ["raised quota"] = (Owner(989, 989) with { IsAlarmOld = true, WasAlarmNeeded = false }, SpaceAction.ClearAlarm),
        ["same quota"] = (Owner(990, 990) with { IsAlarmOld = true, WasAlarmNeeded = false }, SpaceAction.Wait),
    };

    public static TheoryData<string> Rows => [.. Table.Keys];

    [Theory]
    [MemberData(nameof(Rows))]
    public void The_facts_determine_the_action(string row) =>
        Assert.Equal(Table[row].Expected, Decision.Decide(Table[row].Facts));

    private static SpaceFacts Leader(long size, long inUse) =>
        new(size, inUse, CompactsEarly: true, MayCompact: true, MayDefragment: true);

    private static SpaceFacts Owner(long size, long inUse) => new(
        size, inUse, CompactsEarly: true, MayDefragment: true, HasAlarm: true, MayRecover: true, WasAlarmNeeded: true,
        OwnsAlarm: true);
}
