using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Errors;
using Netcd.Raft;

namespace Netcd.Core.Api;

/// <summary>
/// Takes requests that do not go through the log to the leader, wherever it is, and tries again while there is none or it
/// cannot be reached. Thread-safe.
/// </summary>
internal sealed class LeaderCalls(RaftLoop raft, ClusterMembership membership, TimeProvider clock, RaftLoopOptions options)
{
    private static readonly TimeSpan FirstLook = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>A slow or distant leader must still receive the waiting renewals before their leases expire.</summary>
    private static readonly TimeSpan LongestTurn = TimeSpan.FromMilliseconds(100);

    /// <summary>Timers count whole milliseconds: a wait for less ends at once, and would be repeated until the time is up.</summary>
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(1);

    /// <inheritdoc cref="RequestScheduler.Forwards"/>
    public required ResourcePool Turns { get; init; }

    /// <summary>The leader, and the member that relays to it if the direct link is broken.</summary>
    private (ulong Leader, ulong Relay) Path => (raft.View.Leader, raft.LeaderRelay);

    /// <summary>Asks the leader.</summary>
    /// <param name="local">Answers when this member leads.</param>
    /// <param name="remote">Asks another member's peer URL within a time limit.</param>
    /// <param name="isFinal">Which errors end the attempts.</param>
    /// <param name="cancellation">Ends the attempts.</param>
    /// <returns>A value or an error; never no answer.</returns>
    /// <exception cref="OperationCanceledException">The attempts were ended.</exception>
    public ValueTask<PeerResult<T>> AskAsync<T>(
        Func<ValueTask<PeerResult<T>>> local,
        Func<string, TimeSpan, Task<PeerResult<T>>> remote,
        Func<EtcdError, bool> isFinal,
        CancellationToken cancellation) =>
        AskAsync(local, remote, isFinal, isIdempotent: false, origin: default, cancellation);

    /// <summary>
    /// Waits for an attempt, but reports no response once the leader has changed. A deposed leader with a hung disk may
    /// never respond, while its successor already counts down the leases.
    /// </summary>
    internal ValueTask<PeerResult<T>> UntilLeaderChangesAsync<T>(
        ValueTask<PeerResult<T>> attempt, IDisposable? turn = null) =>
        attempt.IsCompleted ? attempt : WaitAsync(attempt.AsTask(), Path, turn);

    /// <summary>Asks the leader about a lease when it is the caller's turn. The time limit includes the wait.</summary>
    internal ValueTask<PeerResult<T>> AskAboutLeaseAsync<T>(
        Func<ValueTask<PeerResult<T>>> local,
        Func<string, TimeSpan, Task<PeerResult<T>>> remote,
        RequestOrigin origin,
        CancellationToken cancellation) =>
        AskAsync(local, remote, static e => e == EtcdError.LeaseNotFound, isIdempotent: true, origin, cancellation);

    /// <summary>Asks the leader. An idempotent request takes turns, and moves on when the leader changes.</summary>
    private async ValueTask<PeerResult<T>> AskAsync<T>(
        Func<ValueTask<PeerResult<T>>> local,
        Func<string, TimeSpan, Task<PeerResult<T>>> remote,
        Func<EtcdError, bool> isFinal,
        bool isIdempotent,
        RequestOrigin origin,
        CancellationToken cancellation)
    {
        long started = clock.GetTimestamp();
        while (true)
        {
            using ResourcePool.Reservation? turn =
                isIdempotent && raft.View is { IsLeader: false, Leader: not RaftId.None }
                    ? await Turns.ReserveAsync(origin, origin.FlowOf(), 1)
                    : null;
            RaftView view = raft.View;
            TimeSpan left = options.RequestTimeLimit - clock.GetElapsedTime(started);
            (ulong Leader, ulong Relay) path = (view.Leader, raft.LeaderRelay);
            Member? leader = membership.View.Find(isIdempotent && path.Relay != RaftId.None ? path.Relay : view.Leader);
            if (left < ShortestWait)
            {
                return PeerResult<T>.Failed(leader is null ? EtcdError.NoLeader : EtcdError.Timeout);
            }

            ValueTask<PeerResult<T>> attempt = view.IsLeader ? local()
                : leader is null ? new(PeerResult<T>.NoAnswer("no leader"))
                : turn is { Error: not EtcdError.None } ? new(PeerResult<T>.NoAnswer("no turn"))
                : new(PeerSurvey.AskAsync(leader, url => remote(url, left)));
            PeerResult<T> result = await (isIdempotent ? UntilLeaderChangesAsync(attempt, turn) : attempt);
            if (result.Succeeded || (result.IsAnswered && isFinal(result.Error)))
            {
                return result;
            }

            if (Path == path)
            {
                await Task.Delay(leader is null ? NextLook(started) : Pause, clock, cancellation);
            }
        }
    }

    /// <summary>
    /// Serves a request of another member. A follower that relays between the leader and other members passes it on.
    /// Requests cannot go in circles, because each hop knows a leader of a later term than the one before.
    /// </summary>
    internal ValueTask<PeerResult<T>> ServeOrRelayAsync<T>(
        Func<ValueTask<PeerResult<T>>> local, Func<string, TimeSpan, Task<PeerResult<T>>> remote) =>
        raft is { RelaysForOthers: true, View: { IsLeader: false } view }
        && membership.View.Find(view.Leader) is { } leader
            ? new(PeerSurvey.AskAsync(leader, url => remote(url, options.RequestTimeLimit)))
            : local();

    /// <summary>Waits until an election that has just begun has a winner or has taken an election timeout.</summary>
    internal async ValueTask WaitForElectionAsync()
    {
        long started = clock.GetTimestamp();
        while (raft.IsBetweenLeaders)
        {
            await Task.Delay(NextLook(started), clock);
        }
    }

    private async ValueTask<PeerResult<T>> WaitAsync<T>(
        Task<PeerResult<T>> attempt, (ulong, ulong) path, IDisposable? turn)
    {
        long started = clock.GetTimestamp();

        // Forwarded renewals are too frequent for a change of threads.
        while (!await attempt.WaitAtMostAsync(NextLook(started), clock, isInline: true))
        {
            if (clock.GetElapsedTime(started) >= LongestTurn)
            {
                turn?.Dispose();
            }

            // A member that has only lost contact has nobody else to ask, so it keeps waiting.
            if (Path is { Leader: not RaftId.None } current && current != path)
            {
                return PeerResult<T>.NoAnswer("leader changed");
            }
        }

        return await attempt;
    }

    /// <summary>Most elections take milliseconds, so a waiting call looks often at first and less often later.</summary>
    private TimeSpan NextLook(long started) =>
        Min(FirstLook + (clock.GetElapsedTime(started) / 4), options.TickInterval);

    private static TimeSpan Min(TimeSpan x, TimeSpan y) => x < y ? x : y;
}
