using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Decides when a follower suspects its leader before the election timeout has passed: when the leader's port refuses
/// a connection, or when the leader is silent for longer than the <see cref="SilenceLimit"/>. Raft loop only.
/// </summary>
internal sealed class LeaderFailureDetector(RaftLoopOptions options)
{
    // Messages that a crashed leader had already sent may arrive after its port has refused a connection.
    private static readonly TimeSpan Stragglers = TimeSpan.FromMilliseconds(15);

    private readonly SilenceLimit _limit = new(options);
    private ulong _term;
    private TimeSpan _lastTick;
    private TimeSpan _resumedAt;
    private TimeSpan? _refusedAt;
    private (ulong Member, TimeSpan Since) _silent;

    /// <summary>The leader that is watched. It stays set while that leader is suspected.</summary>
    public ulong Leader { get; private set; }

    /// <summary>When the last message of <see cref="Leader"/> arrived.</summary>
    public TimeSpan HeardAt { get; private set; }

    /// <summary>Whether a refused connection, rather than silence, is the reason for the deadline.</summary>
    public bool WasRefused => _refusedAt is { } refused && HeardAt < refused + Stragglers;

    /// <summary>Starts watching a leader, unless it is already watched in this term.</summary>
    public void Watch(ulong leader, ulong term, TimeSpan now)
    {
        if (leader != Leader || term != _term)
        {
            (Leader, _term, HeardAt, _refusedAt) = (leader, term, now, null);
        }
    }

    /// <summary>Notes a message from another member.</summary>
    public void OnMessage(in Message message, bool isRelayed, TimeSpan now)
    {
        if (message.From == _silent.Member)
        {
            // It was only slow. It may have been replaced by now, but its successor could be just as slow.
            _limit.Observe(isRelayed ? TimeSpan.Zero : now - _silent.Since, now);
            _silent = default;
        }

        if (message.From != Leader || message.Term != _term
            || message.Type is not (MessageType.MsgApp or MessageType.MsgHeartbeat or MessageType.MsgSnap))
        {
            return;
        }

        if (!isRelayed && !WasRefused)
        {
            _limit.Observe(now - HeardAt, now);
        }

        HeardAt = now;
    }

    /// <summary>Notes that the leader is suspected now.</summary>
    public void OnSuspected() => _silent = WasRefused ? default : (Leader, HeardAt);

    /// <summary>Notes that a member closed its stream and then refused a new connection.</summary>
    public void OnConnectionRefused(ulong member, TimeSpan now)
    {
        if (member == Leader)
        {
            _refusedAt = now;
        }
    }

    /// <summary>Notes a Raft tick. It must come before the messages of the same turn.</summary>
    public void OnTick(TimeSpan now)
    {
        if (IsTickLate(now))
        {
            _limit.Observe(now - _lastTick - options.TickInterval, now);
            _resumedAt = now;
        }

        _lastTick = now;
    }

    /// <summary>Returns when the leader is to be suspected unless it is heard first, or null for never.</summary>
    public TimeSpan? Deadline(TimeSpan now)
    {
        if (WasRefused)
        {
            return HeardAt > _refusedAt ? HeardAt + Stragglers : _refusedAt;
        }

        // After a pause of this process, the leader's messages may still wait in the socket. So the wait starts over.
        TimeSpan since = IsTickLate(now) ? now : HeardAt > _resumedAt ? HeardAt : _resumedAt;
        return since + _limit.At(now);
    }

    private bool IsTickLate(TimeSpan now) => now - _lastTick > 1.5 * options.TickInterval;
}
