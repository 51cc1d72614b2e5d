using Netcd.Core.Bootstrap;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host;

/// <summary>How a member configures raft.</summary>
internal static class RaftSettings
{
    private const ulong MaxMessageBytes = 512 << 10;
    private const int MaxInflightMessages = 4096 / 8;
    private const ulong MaxBatchToApply = 4 << 20;

    /// <summary>What a leader takes before its log or the other members have caught up; more is refused at once.</summary>
    private const ulong SmallUncommitted = 4 << 10;

    public static RaftConfig Of(MemberOptions options, BootstrappedMember files, IWorld world, ILog log)
    {
        RaftConfig config = Usual(options, files, world, log);
        return world.Buggify(BuggifyPoint.SmallRaftBatches)
            ? config with { MaxSizePerMsg = 0, MaxInflightMsgs = 1, MaxCommittedSizePerReady = 1, MaxUncommittedEntriesSize = SmallUncommitted }
            : config;
    }

    private static RaftConfig Usual(MemberOptions options, BootstrappedMember files, IWorld world, ILog log) => new()
    {
        Id = files.MemberId,
        ElectionTick = options.ElectionTicks,
        HeartbeatTick = 1,
        Storage = files.Log,
        Random = world.Random,
        Applied = files.AppliedIndex,
        AsyncStorageWrites = true,
        CoalesceMessages = true,
        MaxSizePerMsg = MaxMessageBytes,
        MaxInflightMsgs = MaxInflightMessages,
        MaxInflightBytes = Math.Max(MaxMessageBytes, (ulong)world.BytesOf(MemoryPlan.Proposals)),
        MaxCommittedSizePerReady = MaxBatchToApply,
        MaxUncommittedEntriesSize = (ulong)world.BytesOf(MemoryPlan.UnappliedEntries),
        CheckQuorum = true,
        PreVote = options.PreVote,

        // Clients such as Patroni reject a term that is lower than one they have seen.
        MinTerm = options.ForceNewCluster || (files.IsRestored && files.HasNoHistory)
            ? RevisionClock.ReadTerm(world.Clock)
            : 0,
        Logger = new RaftLog(log),
    };
}
