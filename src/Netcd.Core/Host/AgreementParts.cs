using Netcd.Core.Duties;
using Netcd.Core.Duties.Integrity;
using Netcd.Core.Duties.Recovery;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Auth;

namespace Netcd.Core.Host;

/// <summary>Builds and runs the parts that compare this member's fingerprint with those of the others.</summary>
internal sealed class AgreementParts
{
    private readonly MemberEnvironment _environment;
    private readonly AppliedIndex _applied;
    private readonly TaskCompletionSource _refusing = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public AgreementParts(
        MemberEnvironment environment,
        SharedParts shared,
        AppliedIndex applied,
        AuthStore auth,
        BootstrapGuard bootstrap,
        TakeoverFence fence,
        PeerReleases releases,
        Func<Difference, Task> beforeStoring)
    {
        (_environment, _applied) = (environment, applied);
        var (options, world, files, peers, calls, _, log) = environment;
        MemberState state = environment.State;
        state.Changed += rules => _ = rules.KeepsOwnData && _refusing.TrySetResult();
        Divergent = shared.Divergent;
        Outcome = new AgreementOutcome(files.MemberId, Divergent, state, options.OnlyReportsDivergence, world, log)
        {
            BeforeStoring = beforeStoring,
        };
        TimeSpan timeout = PeerSurvey.TimeoutFor(options.ElectionTimeout);
        Exchange = new FingerprintExchange(files.Membership, shared.Fingerprints, calls, timeout)
        {
            IsSettled = () => applied.Value >= files.CommitIndex && state is { HasDatabase: true, Rules.Votes: true }
                && !fence.IsPending,
            BootstrapId = () => bootstrap.Id,
            AccessParts = () => auth.DigestParts,
            IsConfirmed = () => Outcome.Verdict is { IsConfirmed: true, Refuses: false },
        };
        Check = new AgreementCheck(files.Membership, Exchange, Outcome, world.Clock)
        {
            Connections = new PeerConnections(files.Membership, peers, world.Clock),
            Releases = releases,
            Access = new AccessDisputes(Exchange, world.Clock, log),
        };
    }

    public DivergentMembers Divergent { get; }

    public AgreementOutcome Outcome { get; }

    public FingerprintExchange Exchange { get; }

    public AgreementCheck Check { get; }

    /// <summary>Completes when the member first refuses its keys.</summary>
    public Task Refusing => _refusing.Task;

    /// <summary>Compares after the replay of the log, after each change of leader, and at an interval.</summary>
    public void Start(RaftLoop raft)
    {
        raft.ViewChanged += view =>
        {
            if (view.Leader != 0)
            {
                Check.Wake();
            }
        };
        _environment.Tasks.Run("fingerprint check", Check.RunAsync);
        _applied.WhenReached(_environment.Files.CommitIndex, Check.Wake);
    }
}
