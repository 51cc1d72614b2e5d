using System.Buffers.Binary;
using System.Collections.Concurrent;
using Netcd.Core.Runtime.World;
using Netcd.Protocol.Errors;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Makes reads linearizable. All reads that arrive before a round starts share that round, and continue when this
/// member has applied what the leader had committed after they began. A member that is the whole cluster sends no
/// request. <see cref="WaitAsync"/> is thread-safe, and the other members are for the Raft loop only.
/// </summary>
/// <remarks>
/// Invariant: a response confirms exactly those reads that began before its request was sent. Requests are numbered in
/// the order in which they are sent, retries included. A late response therefore confirms no newer read, and a retry
/// does not discard the response that is still on its way from a distant leader.
/// </remarks>
internal sealed class ReadIndexQueue
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(500);

    private readonly ILoop _raftLoop;
    private readonly TimeProvider _clock;
    private readonly AppliedIndex _applied;
    private readonly TimeSpan _timeLimit;
    private readonly CompletionPool<EtcdError> _pool;
    private readonly SingleMemberReadIndex _alone;
    private readonly ConcurrentQueue<Completion<EtcdError>> _waiting = new();
    private readonly Queue<ReadIndexRound> _rounds = new();
    private readonly Queue<ReadIndexRound> _confirmed = new();
    private readonly ILog _log;
    private readonly RaftMetrics _metrics;
    private ulong _lastRequest;
    private long _sentAt;
    private bool _isStopped;

    /// <summary>Creates an empty queue.</summary>
    /// <param name="raftLoop">Woken when a read waits.</param>
    /// <param name="world">Measures waits and lets readers continue.</param>
    /// <param name="applied">Says when a read may continue.</param>
    /// <param name="options">Longest wait of one read, and the first context number.</param>
    /// <param name="metrics">Takes the read-index counters.</param>
    /// <param name="log">Takes a warning when the leader's answer is late.</param>
    public ReadIndexQueue(ILoop raftLoop, IWorld world, AppliedIndex applied, RaftLoopOptions options, RaftMetrics metrics, ILog log)
    {
        _raftLoop = raftLoop;
        _log = log;
        _metrics = metrics;
        _clock = world.Clock;
        _applied = applied;
        _timeLimit = options.RequestTimeLimit;
        _lastRequest = options.FirstReadContext;
        _pool = new(world);
        _alone = new SingleMemberReadIndex(applied);
    }

    /// <summary>Whether reads wait for a round to start.</summary>
    internal bool HasWaiting => !_waiting.IsEmpty;

    /// <summary>Waits until a read of local state is linearizable.</summary>
    /// <returns>None, or why it cannot be: no answer in time, or member stopped.</returns>
    public ValueTask<EtcdError> WaitAsync()
    {
        if (_alone.Holds)
        {
            return new ValueTask<EtcdError>(EtcdError.None);
        }

        Completion<EtcdError> read = _pool.Rent();
        ValueTask<EtcdError> task = read.Task;
        _waiting.Enqueue(read);
        _raftLoop.Wake();

        // Wake is a fence, so either Stop finds this read in the queue or this thread sees the flag.
        if (Volatile.Read(ref _isStopped))
        {
            FailWaiting(EtcdError.Stopped);
        }

        return task;
    }

    /// <summary>Waits like <see cref="WaitAsync"/>, for a request whose timeout began earlier.</summary>
    internal async ValueTask<EtcdError> WaitSinceAsync(long since)
    {
        // The reads of a round time out together, so this one needs its own timer.
        TimeSpan left = _timeLimit - _clock.GetElapsedTime(since);
        Task<EtcdError> read = ReadAsync();
        bool isDone = read.IsCompleted || (left > TimeSpan.Zero && await read.WaitAtMostAsync(left, _clock));
        return isDone ? await read : EtcdError.Timeout;

        // AsTask would continue on the thread pool, which the simulator does not control.
        async Task<EtcdError> ReadAsync() => await WaitAsync();
    }

    /// <summary>Takes in what a turn has changed of configuration, term and commit index. Before messages leave.</summary>
    internal void OnRaftChanged(RawNode node) => _alone.Update(node);

    /// <summary>Starts a round with everything that waits.</summary>
    internal void StartRound(RawNode node)
    {
        var round = new ReadIndexRound { FirstRequest = _lastRequest + 1 };
        while (_waiting.TryDequeue(out Completion<EtcdError>? read))
        {
            round.Add(read);
        }

        _rounds.Enqueue(round);
        Send(node);
    }

    /// <summary>Takes the leader's responses.</summary>
    internal void OnReadStates(ReadOnlySpan<ReadState> states)
    {
        foreach (ReadState state in states)
        {
            // A higher number belongs to a request of an earlier process.
            if (state.RequestContext.Length == sizeof(ulong)
                && BinaryPrimitives.ReadUInt64BigEndian(state.RequestContext.Span) is var request
                && request <= _lastRequest)
            {
                while (_rounds.TryPeek(out ReadIndexRound? round) && round.FirstRequest <= request)
                {
                    Confirm(_rounds.Dequeue(), state);
                }
            }
        }
    }

    /// <summary>Ends reads that have waited too long, and asks again if the last request may have been lost.</summary>
    internal void OnTick(RawNode node)
    {
        long now = _clock.GetTimestamp();
        while (_rounds.TryPeek(out ReadIndexRound? round) && _clock.GetElapsedTime(round.OldestStart, now) > _timeLimit)
        {
            _metrics.SlowReadIndexes.Add();
            _rounds.Dequeue().Complete(EtcdError.Timeout);
        }

        if (_rounds.Count > 0 && _clock.GetElapsedTime(_sentAt, now) > RetryAfter)
        {
            _log.Warn(
                "waiting for ReadIndex response took too long, retrying",
                [("sent-request-id", _lastRequest), ("retry-timeout", RetryAfter)]);
            Send(node);
        }

        ExpireConfirmed(now);
        ExpireWaiting(now);
    }

    /// <summary>Ends every read, because the member stops.</summary>
    internal void Stop()
    {
        _alone.End();
        Interlocked.Exchange(ref _isStopped, true);
        FailAll(EtcdError.Stopped);
    }

    /// <summary>Asks again for the unconfirmed rounds, because the leader or the path to it has changed.</summary>
    internal void Repeat(RawNode node)
    {
        if (_rounds.Count > 0)
        {
            Send(node);
        }
    }

    /// <summary>Ends every read that waits.</summary>
    internal void FailAll(EtcdError error)
    {
        while (_confirmed.TryDequeue(out ReadIndexRound? confirmed))
        {
            confirmed.Complete(error);
        }

        while (_rounds.TryDequeue(out ReadIndexRound? round))
        {
            _metrics.ReadIndexesFailed.Add();
            round.Complete(error);
        }

        FailWaiting(error);
    }

    private void FailWaiting(EtcdError error)
    {
        while (_waiting.TryDequeue(out Completion<EtcdError>? read))
        {
            read.Complete(error);
        }
    }

    private void ExpireConfirmed(long now)
    {
        while (_confirmed.TryPeek(out ReadIndexRound? round)
            && (round.IsEnded || _clock.GetElapsedTime(round.OldestStart, now) > _timeLimit))
        {
            _confirmed.Dequeue();
            round.Complete(EtcdError.Timeout);
        }
    }

    private void ExpireWaiting(long now)
    {
        while (_waiting.TryPeek(out Completion<EtcdError>? oldest)
            && _clock.GetElapsedTime(oldest.StartedAt, now) > _timeLimit
            && _waiting.TryDequeue(out oldest))
        {
            _metrics.SlowReadIndexes.Add();
            oldest.Complete(EtcdError.Timeout);
        }
    }

    private void Confirm(ReadIndexRound round, in ReadState state)
    {
        _applied.WhenReached(state.Index, () => round.Complete(EtcdError.None));
        if (!round.IsEnded)
        {
            _confirmed.Enqueue(round);
        }
    }

    private void Send(RawNode node)
    {
        byte[] context = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(context, ++_lastRequest);
        _sentAt = _clock.GetTimestamp();
        node.ReadIndex(context);
    }
}
