using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Raft;
using Netcd.Telemetry.Failpoints;

namespace Netcd.Core.Replication.Consensus;

/// <content>One turn: gives Raft everything that is queued, and then carries out what Raft asks for.</content>
internal sealed partial class RaftLoop
{
    private void Turn()
    {
        if (!_isRunning)
        {
            return;
        }

        if (_hasWithdrawn)
        {
            TakeCommands();
            _views.PublishNoLeader();
            Reads.Stop();
            while (_inbox.Proposals.TryTake(out _))
            {
                // Their callers have already been told that the member has stopped.
            }

            return;
        }

        _clock.BeginTurn();
        TakePersisted();
        TakeApplied();
        TakeTicks();
        _node.AppliesUnstableEntries = _backlog.WorksAhead(_clock.Now);
        TakeMessages();
        TakeCommands();
        WatchLeader();
        _proposals.TakeQueued(Disk.IsRefusing);
        _renewals.OnRaftChanged(_node);
        Reads.OnRaftChanged(_node);
        if (Reads.HasWaiting && _node.Leader != RaftId.None)
        {
            Reads.StartRound(_node);
        }

        while (_node.HasReady)
        {
            Handle(_node.Ready());
            Failpoint.Reach("raftBeforeAdvance");
        }

        _incoming.Receipts.Flush();
        WatchWal();
        PublishView();

        // Followers receive entries while the leader syncs them. Without followers, new proposals lose nothing by
        // waiting for the turn that follows the sync.
        _inbox.Proposals.EndTurn(nextIsSure: !_backlog.IsEmpty && _node.IsAlone);
    }

    private void TakePersisted()
    {
        while (_inbox.Persisted.TryDequeue(out Message append))
        {
            if (append.Snapshot is not null)
            {
                _proposals.Sent.OnSnapshot();
            }

            _storage.OnPersisted(append);
        }
    }

    private void TakeApplied()
    {
        while (_inbox.Applied.TryDequeue(out Message apply))
        {
            _storage.OnApplied(apply);
            _proposals.Sent.OnApplied(apply.Entries.Span[^1].Term, _inbox.Proposals);
        }
    }

    private void TakeTicks()
    {
        int ticks = _clock.TakeTicks();
        for (int i = 0; i < ticks && !IsHeld; i++)
        {
            _node.Tick();
        }

        if (ticks == 0)
        {
            return;
        }

        _election.Detector.OnTick(_clock.Now);
        _outgoing.Relay.OnTick(_clock.Now);
        _proposals.Sent.RemoveFinished();
        _incoming.Receipts.OnTick();
        TickDisk();
        _outgoing.Preference.OnTick(_incoming.Followers, _fitness.IsFitToLead);
        if (_repairs.OnTick(Membership.View) is { } fillers)
        {
            _proposals.Forward(fillers);
        }

        Reads.OnTick(_node);
        TimeSpan limit = _world.Buggify(BuggifyPoint.RequestsTimeOut) ? TimeSpan.Zero : _options.RequestTimeLimit;
        ExpireQueued(_options.RequestTimeLimit, _node.Leader != RaftId.None);
        _metrics.ProposalsFailed.Add(_pending.Expire(limit, TimeoutErrorOf));
        _metrics.ProposalsPending.Set(_pending.Count);
    }

    private void TickDisk()
    {
        if (_options.FastFailover)
        {
            _handover.OnTick(_clock.Now);
        }

        BasicStatus status = _node.BasicStatus;
        ulong committed = _node.LeadsAsOnlyVoter ? 0 : Math.Max(status.HardState.Commit, _incoming.LeaderCommit);
        Disk.OnTick(_backlog.StalledFor(_clock.Now), DatabaseCommitTime(), status.Applied, committed, _clock.Now);
        if (Disk.IsRefusing)
        {
            _metrics.ProposalsFailed.Add(_pending.Expire(TimeSpan.Zero, static _ => EtcdError.Timeout));
            Reads.FailAll(EtcdError.Timeout);
        }
    }

    private EtcdError TimeoutErrorOf(long startedAt)
    {
        RaftView view = View;
        if (view.LeaderSince > startedAt
            && _world.Clock.GetElapsedTime(startedAt, view.LeaderSince) < 2 * _options.ElectionTimeout)
        {
            return EtcdError.TimeoutLeaderFailure;
        }

        // A leader needs connections to a quorum for a proposal, and a follower needs one to the leader.
        DateTimeOffset started = _world.Clock.GetUtcNow() - _world.Clock.GetElapsedTime(startedAt);
        bool wasConnected = view.Leader == RaftId.None || (view.IsLeader
            ? Connections.IsConnectedToQuorumSince(started)
            : Connections.IsConnectedSince(started, view.Leader));
        return wasConnected ? EtcdError.Timeout : EtcdError.TimeoutConnectionLost;
    }

    private void TakeMessages()
    {
        _incoming.Votes.ReleaseIfDurable();
        while (_inbox.TryTakeMessage(out Message message))
        {
            _incoming.Take(message);
        }
    }

    private void TakeCommands()
    {
        while (_inbox.Commands.TryDequeue(out Action<RawNode>? command))
        {
            // A command that waited for the WAL expects Raft to know what has become durable. Likewise, Raft
            // would refuse the apply loop's campaign if it did not know that the membership changes are applied.
            TakePersisted();
            TakeApplied();
            command(_node);
        }
    }

    private void WatchLeader()
    {
        if (_options is { FastFailover: true, PreVote: true } && !IsHeld)
        {
            bool mayLead = Disk.Cause is null && _fitness.Rules.Leads;
            _clock.WakeAt(_election.Turn(Membership, mayLead, _clock.Now));
        }
    }

    /// <summary>Makes sure that a turn runs when a slow sync starts to hold up this member's clients.</summary>
    private void WatchWal()
    {
        if (!_node.AppliesUnstableEntries && !_node.LeadsAsOnlyVoter && _backlog.SlowAt > _clock.Now)
        {
            _clock.WakeAt(_backlog.SlowAt);
        }
    }

    private void Handle(in Ready ready)
    {
        if (!ready.ReadStates.IsEmpty && !_world.Buggify(BuggifyPoint.ReadAnswerLost))
        {
            Reads.OnReadStates(ready.ReadStates.Span);
        }

        if (ready.SoftState is not null)
        {
            _incoming.Votes.OnRoleChanged();
            _outgoing.Heartbeats.Reset();
            PublishView();
        }

        Failpoint.Reach(View.IsLeader ? "raftBeforeLeaderSend" : "raftBeforeFollowerSend");
        foreach (ref readonly Message message in ready.Messages.Span)
        {
            switch (message.To)
            {
                case RaftId.AppendThread:
                    _incoming.Receipts.OnWaitingForWal(message.Responses.Span);
                    _storage.Append(message);
                    break;
                case RaftId.ApplyThread:
                    _storage.Apply(message);
                    break;
                default:
                    Invariant.That(
                        message.Type is not (MessageType.MsgAppResp or MessageType.MsgVoteResp),
                        "a vote or an acknowledgment did not wait for the WAL");
                    _outgoing.Send(message);
                    break;
            }
        }
    }

    private void PublishView()
    {
        if (_views.Publish())
        {
            _incoming.Followers.Clear();

            // The proposals and reads that waited for a leader need another turn.
            _loop.Wake();
        }

        bool needsOthers = View.Leader == RaftId.None && !IsHeld && Membership.HasOtherVoters;
        Search.OnTurn(View, needsOthers, silence: _clock.Now - _election.Detector.HeardAt);
    }
}
