using System.Collections.Immutable;
using Netcd.Core.Host;
using Netcd.Core.Replication.Consensus;
using Netcd.Raft;

namespace Netcd.Testing;

/// <summary>
/// Elections without an election time-out: members in one process know at once that their leader is gone. They use the message with which a leader hands
/// over, so that nobody waits for the old one. Thread-safe.
/// </summary>
internal sealed class Elections(IReadOnlyList<InMemoryMember> members)
{
    // Who lacks entries or still replays its log cannot win: then the next one tries. When nobody wins, the members elect in the usual way.
    private const int Rounds = 20;
    private static readonly TimeSpan FirstPatience = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MostPatience = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _gate = new(1);

    /// <summary>The leader of the newest term; null when there is none.</summary>
    public InMemoryMember? Leader => members.Where(static member => member.IsLeader).MaxBy(static member => member.Member?.Raft.View.Term);

    /// <summary>The first election, as soon as all members know who may vote.</summary>
    public async Task FoundAsync(CancellationToken cancellation)
    {
        await Task.WhenAll(members.Select(static each => each.StartingMember).Select(member =>
        {
            var applied = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            member.AppliedIndex.WhenReached((ulong)members.Count, applied.SetResult);
            return Task.WhenAny(applied.Task, member.Faulted);
        })).WaitAsync(cancellation);

        // All logs are equal, so a slow machine is no reason to give tests another first leader.
        await RunAsync(rotates: false);
    }

    /// <summary>Waits until a restarted member has replayed its log, because only then it knows who may vote.</summary>
    public static async Task WaitForReplayAsync(EtcdMember member, Task started, CancellationToken cancellation)
    {
        var applied = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        member.Raft.Run(node => member.AppliedIndex.WhenReached(node.BasicStatus.HardState.Commit, applied.SetResult));
        await Task.WhenAny(applied.Task, started, member.Faulted).WaitAsync(cancellation);
    }

    /// <summary>Elects a leader if there is none and enough members are connected.</summary>
    /// <returns>Whether there is one.</returns>
    public async Task<bool> RunAsync(bool rotates = true)
    {
        await _gate.WaitAsync();
        try
        {
            TimeSpan patience = FirstPatience;
            ulong term = 0;
            for (int round = 0; round < Rounds; round++)
            {
                ImmutableArray<EtcdMember> voters = ConnectedVoters();
                if (voters.IsEmpty || HasLeader(voters, term))
                {
                    return !voters.IsEmpty;
                }

                term = await CampaignAsync(voters, voters[rotates ? round % voters.Length : 0], patience);
                patience = patience * 2 < MostPatience ? patience * 2 : MostPatience;
            }

            return false;
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Those who can reach each other, the longest log first; none when they are no majority.</summary>
    private ImmutableArray<EtcdMember> ConnectedVoters()
    {
        EtcdMember[] connected = [.. members.Where(static member => !member.IsIsolated).Select(static member => member.Member).OfType<EtcdMember>()];
        ImmutableArray<ulong> voters = connected.MaxBy(static member => member.AppliedIndex.Value)?.Membership.View.Voters() ?? [];
        ImmutableArray<EtcdMember> able = [.. connected.Where(member => voters.Contains(member.MemberId)).OrderByDescending(static member => member.Raft.CommitIndex)];
        return able.Length > voters.Length / 2 ? able : [];
    }

    /// <summary>Whether there is a leader whom nobody is about to replace: no voter knows of a later term, and none was told to campaign in one.</summary>
    private static bool HasLeader(ImmutableArray<EtcdMember> voters, ulong term)
    {
        RaftView[] views = [.. voters.Select(static voter => voter.Raft.View)];
        ulong latest = Math.Max(term, views.Max(static view => view.Term));
        return views.Any(view => view.IsLeader && view.Term == latest);
    }

    /// <summary>Lets a member campaign, and waits until somebody leads or the patience ends.</summary>
    /// <returns>The term in which it campaigns.</returns>
    private static async Task<ulong> CampaignAsync(ImmutableArray<EtcdMember> voters, EtcdMember candidate, TimeSpan patience)
    {
        var asked = new TaskCompletionSource<ulong>(TaskCreationOptions.RunContinuationsAsynchronously);
        var changed = new SemaphoreSlim(0);
        void OnViewChanged(RaftView view) => changed.Release();

        foreach (EtcdMember voter in voters)
        {
            voter.Raft.ViewChanged += OnViewChanged;
        }

        try
        {
            candidate.Raft.Run(node =>
            {
                node.Step(new Message { Type = MessageType.MsgTimeoutNow, From = candidate.MemberId, To = candidate.MemberId });
                asked.SetResult(node.BasicStatus.HardState.Term);
            });
            // A member that is being stopped asks nobody any more.
            await Task.WhenAny(asked.Task, Task.Delay(MostPatience));
            ulong term = asked.Task.IsCompleted ? await asked.Task : 0;
            long started = TimeProvider.System.GetTimestamp();
            while (!HasLeader(voters, term) && patience - TimeProvider.System.GetElapsedTime(started) is { Ticks: > 0 } rest)
            {
                await changed.WaitAsync(rest);
            }

            return term;
        }
        finally
        {
            foreach (EtcdMember voter in voters)
            {
                voter.Raft.ViewChanged -= OnViewChanged;
            }
        }
    }
}
