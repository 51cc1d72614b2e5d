using Netcd.Core.Duties;
using Netcd.Core.Duties.Integrity;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Auth.Passwords;
using Netcd.Core.State.Auth.Tokens;

namespace Netcd.Core.Host;

/// <summary>The parts of a member that need no other part, and that several steps of its construction use.</summary>
internal sealed class SharedParts
{
    public SharedParts(MemberEnvironment environment)
    {
        var (options, world, files, _, _, metrics, log) = environment;
        Tokens = options.AuthTokens ?? new SimpleTokens(world, options.SimpleTokenTtl);
        Passwords = new(world, options.BcryptCost, options.PasswordParallelism) { Tasks = environment.Tasks };
        Durations = new RequestDurations(metrics, files.Membership.Release, world.Clock);
        Ids = new RequestIdGenerator(files.MemberId, world.Clock.GetUtcNow());
        RaftMetrics = new RaftMetrics(metrics);
        Divergent = new DivergentMembers(files.Markers, log);
        Timing = new RaftLoopOptions
        {
            MemberId = files.MemberId,
            FirstReadContext = Ids.Next(),
            TickInterval = options.HeartbeatInterval,
            ElectionTimeout = options.ElectionTimeout,
            FastFailover = options.FastFailover,
            AdaptiveElectionTimeout = options.AdaptiveElectionTimeout,
            PreVote = options.PreVote,
            LeaderPriority = Math.Max(0, options.LeaderPriority),
        };
        Disk = new DiskStallMonitor(RaftMetrics, log);
        Search = new LeaderSearch(Timing, world.Clock);
        Fitness = new MemberFitness(
            files.MemberId, environment.State, new MemberConditions(environment, Divergent, Disk, Search));
    }

    public IAuthTokens Tokens { get; }

    public PasswordHashing Passwords { get; }

    public RequestDurations Durations { get; }

    public RequestIdGenerator Ids { get; }

    public RaftMetrics RaftMetrics { get; }

    public DivergentMembers Divergent { get; }

    public FingerprintHistory Fingerprints { get; } = new();

    public RaftLoopOptions Timing { get; }

    public DiskStallMonitor Disk { get; }

    public LeaderSearch Search { get; }

    public MemberFitness Fitness { get; }
}
