using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Recovery;

/// <summary>
/// Keeps an initial member whose log holds only the bootstrap entries out of Raft until <see cref="FirstStartRule"/>
/// permits it, and stops the member if its cluster knew it before. The hold follows from the log alone, so no number of
/// restarts ends it. Thread-safe.
/// </summary>
/// <remarks>
/// A member publishes its attributes only after its WAL holds an entry from a leader. If the cluster knows the
/// attributes of a member without such an entry, the member has therefore lost its data.
/// </remarks>
internal sealed class LostDataCheck
{
    private const int MaxCallerUrls = 8;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _passed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private readonly MemberEnvironment _environment;
    private readonly RaftLoop _raft;
    private readonly AppliedIndex _applied;
    private readonly BootstrapGuard _bootstrap;
    private readonly bool _isSoleInitialMember;
    private long _lastStrangerCall;
    private bool _isCallingBack;
    private bool _mayHaveVoted = true;

    /// <summary>Holds Raft if necessary. Create the check before the member starts.</summary>
    public LostDataCheck(MemberEnvironment environment, RaftLoop raft, AppliedIndex applied, BootstrapGuard bootstrap)
    {
        (_environment, _raft, _applied, _bootstrap) = (environment, raft, applied, bootstrap);
        _isSoleInitialMember = Files.ClusterId == MemberIds.ComputeCluster([Files.MemberId]);

        // A member that joins has passed the rule before it created its WAL, which is still empty.
        if (Files.HasNoHistory && Files.CommitIndex > 0 && !Options.TrustsFirstStart && !Options.ForceNewCluster
            && (!_isSoleInitialMember || (bootstrap.BeganEmpty && Options.SoleBootstrapDelay > TimeSpan.Zero)))
        {
            _mayHaveVoted = !State.Hold();
        }
    }

    /// <inheritdoc cref="PeerMembers.Origin"/>
    public required ulong? Origin { get; init; }

    /// <summary>Completes when the member takes part in Raft.</summary>
    public Task Released => _released.Task;

    /// <summary>Completes when the member may publish its attributes.</summary>
    public Task Passed => _passed.Task;

    /// <summary>How far the member list of this member can be trusted.</summary>
    /// <remarks>A member that is leaving vouches for nothing, because its status hides whether it was held.</remarks>
    public PeerStanding Standing =>
        !IsReplayed || State.Status >= MemberStatus.Removed ? PeerStanding.Replaying
        : !State.Rules.Votes || (Files.CommitIndex == 0 && !HasPublished) ? PeerStanding.Empty
        : PeerStanding.Settled;

    private MemberState State => _environment.State;

    private bool IsHeld => State.Status == MemberStatus.Unconfirmed;

    private CancellationToken Stopping => _environment.Tasks.Stopping;

    private BootstrappedMember Files => _environment.Files;

    private MemberOptions Options => _environment.Options;

    private TimeSpan ResponseTimeout => PeerSurvey.TimeoutFor(Options.ElectionTimeout);

    private TimeProvider Clock => _environment.Clock;

    private MembershipView View => Files.Membership.View;

    private bool IsReplayed => _applied.Value >= Files.CommitIndex;

    private bool HasPublished => View.Find(Files.MemberId) is { } self && FirstStartRule.HasPublished(self);

    /// <summary>
    /// Returns whether a sender cannot be a member, because this member has always been alone. Nobody can join such a
    /// cluster without this member's knowledge, so the sender is from a cluster that an earlier bootstrap grew into.
    /// </summary>
    public bool IsStranger(ulong from) =>
        _isSoleInitialMember && from != Files.MemberId && IsReplayed && View.Joined == 1;

    /// <summary>Asks a stranger whether its cluster knows this member, and stops the member if so.</summary>
    public void OnStrangerCall(IReadOnlyList<string> urls)
    {
        lock (_lock)
        {
            // An operator restores a snapshot on purpose, so a leftover member of the old cluster must not stop it.
            _lastStrangerCall = Clock.GetTimestamp();
            if (_isCallingBack || State.Status == MemberStatus.DataLost || !_bootstrap.BeganEmpty)
            {
                return;
            }

            _isCallingBack = true;
        }

        var stranger = new Member { Id = 0, PeerUrls = [.. urls.Take(MaxCallerUrls)] };
        _environment.Tasks.RunVital("stranger check", _ => CallBackAsync(stranger));
    }

    /// <summary>Runs the check. A failure stops the member.</summary>
    public async Task RunAsync()
    {
        if (IsHeld)
        {
            var replayed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _applied.WhenReached(Files.CommitIndex, replayed.SetResult);
            await replayed.Task.WaitOrCancelAsync(Stopping);
            if (_isSoleInitialMember)
            {
                await ListenAsync();
            }
            else if (View.Find(Files.MemberId) is not null && !HasPublished)
            {
                await SurveyAsync();
            }
        }

        Release();
        await _bootstrap.HasHistory.WaitOrCancelAsync(Stopping);
        _passed.SetResult();
    }

    private async Task ListenAsync()
    {
        while (true)
        {
            long began = Clock.GetTimestamp();
            await Task.Delay(Options.SoleBootstrapDelay, Clock, Stopping);
            lock (_lock)
            {
                if (!_isCallingBack && _lastStrangerCall <= began)
                {
                    Release();
                    return;
                }
            }
        }
    }

    /// <summary>Continues after the release, because a member with old data may start during the election.</summary>
    private async Task SurveyAsync()
    {
        var rule = new FirstStartRule(Files.ClusterId, Files.MemberId, View.Members)
        {
            NeedsAllToBootstrap = Options.AutoJoin,
            Origin = Origin,
        };
        var survey = new PeerSurvey(_environment.Calls, NullLog.Instance);
        long warned = Clock.GetTimestamp();
        while (true)
        {
            bool isLast = _bootstrap.HasHistory.IsCompleted;
            PeerMembers?[] responses = await survey.MembersAsync(rule.Others, ResponseTimeout, Stopping);

            // After the release, what this member acknowledges counts as a start too.
            responses = IsHeld ? responses : [.. responses.Select(static r => r is null ? r : r with { Started = [] })];
            if (responses.FirstOrDefault(response => ProvesLoss(rule, response)) is { } proof)
            {
                throw new BootstrapException(Condemn(proof)) { Guard = "first-start" };
            }

            if (isLast)
            {
                return;
            }

            if (rule.Permits(responses))
            {
                Release();
            }
            else if (IsHeld && Clock.GetElapsedTime(warned) > WarningInterval)
            {
                warned = Clock.GetTimestamp();
                WarnOfHold(rule, responses);
            }

            await _bootstrap.HasHistory.WaitAtMostAsync(Pause, Clock);
            Stopping.ThrowIfCancellationRequested();
        }
    }

    private void WarnOfHold(FirstStartRule rule, PeerMembers?[] responses)
    {
        Member[] different = [.. rule.Others.Where((_, i) => rule.HasOtherOrigin(responses[i]))];
        IEnumerable<Member> awaited = different.Length > 0 ? different : rule.Silent(responses);
        _environment.Log.Warn(
            different.Length > 0
                ? "this member does not vote, because it and its peers began with different data, as when only some "
                  + "were restored. Restore all members from the same snapshot, or to the same --revision of a backup. "
                  + "Before you restore a member, stop it and move its data aside"
                : $"this member {(Origin > 0 ? "was restored" : "has no data")} and does not vote until other members "
                  + "confirm that it has not run before; start them, or check the network and --initial-cluster-token",
            [("waiting-for", awaited.SelectMany(static member => member.PeerUrls).ToArray())]);
    }

    // Without --auto-rejoin, a removed member stops as it does in etcd, when the others refuse its connections.
    private bool ProvesLoss(FirstStartRule rule, PeerMembers? response) =>
        rule.ProvesEarlierStart(response)
        || (Options.AutoRejoin && IsHeld && rule.ProvesRemoval(response))
        || (Options.AutoJoin && IsHeld && IsOfAnotherCluster(response));

    // A cluster that was restored, or grown from fewer members than the flags list today, has another cluster ID.
    private bool IsOfAnotherCluster(PeerMembers? response) =>
        FirstStartRule.IsRunning(response) && response.ClusterId != Files.ClusterId;

    private async Task CallBackAsync(Member stranger)
    {
        var rule = new FirstStartRule(Files.ClusterId, Files.MemberId, View.Members);
        var survey = new PeerSurvey(_environment.Calls, NullLog.Instance);
        PeerMembers? response = (await survey.MembersAsync([stranger], 2 * ResponseTimeout, Stopping))[0];

        // The stranger may have been added in the meantime. An initial member that has rejoined once has another ID.
        if (View.Joined == 1 && response is { Members.Length: > 1 }
            && (rule.ProvesEarlierStart(response) || rule.ProvesRemoval(response)))
        {
            throw new BootstrapException(Condemn(response)) { Guard = "stranger" };
        }

        lock (_lock)
        {
            _isCallingBack = false;
        }
    }

    private void Release()
    {
        lock (_lock)
        {
            if (IsHeld && State.Confirm())
            {
                _mayHaveVoted = true;
                _raft.OnConfirmed();
            }
        }

        _released.TrySetResult();
    }

    /// <summary>Stores the verdict and returns the error that stops the member.</summary>
    private string Condemn(PeerMembers proof)
    {
        bool hasActed;
        lock (_lock)
        {
            hasActed = _mayHaveVoted;
            State.Condemn();
        }

        string[] urls = [.. proof.Members.SelectMany(static member => member.PeerUrls).Except(Options.PeerUrls)];
        if (!_bootstrap.BeganEmpty && !hasActed)
        {
            // Nothing is stored, because the restored directory is valid as soon as the old members are gone.
            return $"member {MemberIds.ToText(Files.MemberId)} has already been bootstrapped: its data was restored "
                + $"from a snapshot, but members of the old cluster still run at {string.Join(',', urls)}. Restore all "
                + "members before you start any, or replace this member (`etcdctl member replace`)";
        }

        Stopping.ThrowIfCancellationRequested();
        var verdict = new LostDataVerdict(new WalMetadata(Files.MemberId, Files.ClusterId), hasActed, urls);
        Files.Markers.Write(Marker.LostData, verdict.ToLines());
        return Options.AutoJoin && !hasActed
            ? $"this member has no data, and its cluster already runs at {string.Join(',', urls)}. Start it again "
                + "and it joins as a new member"
            : verdict.Explain(Options);
    }
}
