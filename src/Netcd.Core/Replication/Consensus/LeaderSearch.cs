using Netcd.Core.Runtime.World;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Tells an election from a lasting lack of a leader. <see cref="OnTurn"/> is for the Raft loop only, and the other
/// members are thread-safe.
/// </summary>
/// <remarks>
/// A member without a leader cannot know whether it is cut off or the quorum is lost, but in both cases no election
/// gets under way. With pre-vote, the term rises only if a majority takes part, so each new term restarts the time.
/// </remarks>
internal sealed class LeaderSearch(RaftLoopOptions options, TimeProvider clock)
{
    private const long Never = long.MinValue;

    private volatile TaskCompletionSource _found = NewSignal();
    private long _beganAt = Never;
    private long _contactAt = Never;
    private ulong _term;

    /// <summary>Whether the member has been without a leader and without an election for too long.</summary>
    public bool HasFailed => Volatile.Read(ref _beganAt) is not Never and var at && clock.GetElapsedTime(at) >= Limit;

    /// <summary>The time since the last contact with a leader, or zero if the member is not searching.</summary>
    public TimeSpan WithoutLeader =>
        Volatile.Read(ref _contactAt) is not Never and var at ? clock.GetElapsedTime(at) : TimeSpan.Zero;

    // Raft's timers start an election within this time, also after a split vote.
    private TimeSpan Limit => 2 * options.ElectionTimeout;

    /// <summary>Takes the state after a turn, once other threads can see it.</summary>
    /// <param name="view">The leader and the term.</param>
    /// <param name="needsOthers">False for a sole voter and for a member that may not take part in Raft.</param>
    /// <param name="silence">The time since the last message from a leader.</param>
    public void OnTurn(RaftView view, bool needsOthers, TimeSpan silence)
    {
        bool isSearching = view.Leader == RaftId.None && needsOthers;
        if (isSearching && _beganAt == Never)
        {
            // A leader gets no such messages, and steps down after about an election timeout without a quorum.
            double seconds = Math.Min(silence.TotalSeconds, options.ElectionTimeout.TotalSeconds);
            Volatile.Write(ref _contactAt, clock.GetTimestamp() - (long)(seconds * clock.TimestampFrequency));
        }

        if (isSearching && (_beganAt == Never || (options.PreVote && view.Term != _term)))
        {
            Volatile.Write(ref _beganAt, clock.GetTimestamp());
        }
        else if (!isSearching && _beganAt != Never)
        {
            TaskCompletionSource found = _found;
            Volatile.Write(ref _beganAt, Never);
            Volatile.Write(ref _contactAt, Never);
            _found = NewSignal();
            found.SetResult();
        }

        _term = view.Term;
    }

    /// <summary>Waits until the search succeeds or fails, but at most for the time limit of a request.</summary>
    /// <returns>False if the member is still without a leader.</returns>
    public async ValueTask<bool> WaitAsync()
    {
        long started = clock.GetTimestamp();
        while (true)
        {
            // The signal is read first, so that it belongs to this search or to an earlier one that has ended.
            Task found = _found.Task;
            long began = Volatile.Read(ref _beganAt);
            if (began == Never)
            {
                return true;
            }

            TimeSpan left = Limit - clock.GetElapsedTime(began);
            if (left <= TimeSpan.Zero || clock.GetElapsedTime(started) >= options.RequestTimeLimit)
            {
                return false;
            }

            // Timers count whole milliseconds, so a shorter wait would end too early.
            await found.WaitAtMostAsync(left + TimeSpan.FromMilliseconds(1), clock);
        }
    }

    /// <summary>Waits for a leader for the time limit of a request, also if the search has failed.</summary>
    /// <returns>False if the member is still without a leader.</returns>
    public async ValueTask<bool> WaitForLeaderAsync()
    {
        Task found = _found.Task;
        if (Volatile.Read(ref _beganAt) == Never)
        {
            return true;
        }

        await found.WaitAtMostAsync(options.RequestTimeLimit, clock);
        return found.IsCompleted;
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
