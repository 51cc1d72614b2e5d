using Netcd.Core.State.Membership;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Transfers leadership when the leader's WAL is much slower than its followers'. Raft loop only.</summary>
/// <remarks>
/// One entry at a time is timed: how many ticks pass until a majority has it on disk without the leader, and how many
/// until the leader has. Comparing the two means that equally slow disks cause no transfer. Counting ticks means that a
/// paused process does not look like a slow disk.
/// </remarks>
internal sealed class SlowDiskHandover(RawNode node, RaftLoopOptions options, ILog log)
{
    private const int SlowFactor = 3;
    private const int SlowSamples = 4;
    private const int HungFactor = 4;
    private const int HungTicks = 10;

    // If every member is slow while it leads, leadership must not go round in circles.
    private static readonly TimeSpan CoolDown = TimeSpan.FromMinutes(5);

    private ulong _term;
    private ulong _lastIndex;
    private ulong _sample;
    private int _ticks;
    private int _followerTicks;
    private int _slowSamples;
    private int _attempts;
    private TimeSpan _retryAt;
    private TimeSpan _coolDownEnd;

    /// <summary>Advances the measurement by one tick, and starts a transfer if it is due.</summary>
    public void OnTick(TimeSpan now)
    {
        (ulong term, ulong last) = (node.BasicStatus.HardState.Term, node.LastEntry.Index);
        if (term != _term || node.BasicStatus.SoftState.Role != RaftRole.Leader)
        {
            (_term, _sample, _slowSamples) = (term, 0, 0);
        }
        else if (_sample != 0)
        {
            Measure(now);
        }
        else if (last > _lastIndex && node.StableIndex >= last)
        {
            Count(isSlow: false);
        }
        else if (last > _lastIndex)
        {
            (_sample, _ticks, _followerTicks) = (last, 0, 0);
        }

        _lastIndex = last;
    }

    private void Count(bool isSlow) => _slowSamples = Math.Clamp(_slowSamples + (isSlow ? 1 : -1), 0, SlowSamples);

    private void Measure(TimeSpan now)
    {
        ProgressStatus[] voters = [.. node.Status().Progress.Where(static peer => !peer.IsLearner)];
        ProgressStatus[] ahead = [.. voters.Where(peer => peer.Id != options.MemberId && peer.Match >= _sample)];
        _ticks++;
        if (_followerTicks == 0 && ahead.Length > voters.Length / 2)
        {
            _followerTicks = _ticks;
        }

        bool isHung = _followerTicks > 0 && _ticks >= Math.Max(HungTicks, HungFactor * _followerTicks);
        if (node.StableIndex >= _sample)
        {
            Count(isSlow: _followerTicks > 0 && _ticks >= SlowFactor * _followerTicks);
            (_sample, isHung) = (0, false);
        }

        bool isSlow = _slowSamples >= SlowSamples && now >= _coolDownEnd;
        if ((isHung || isSlow) && now >= _retryAt && ahead.Length > 0)
        {
            // A transfer blocks proposals while it lasts, so one that fails is retried later and with another member.
            ulong target = ahead.OrderByDescending(static peer => peer.Match).ElementAt(_attempts++ % ahead.Length).Id;
            (_retryAt, _coolDownEnd) = (now + (3 * options.ElectionTimeout), now + CoolDown);
            log.Warn(
                "transferring leadership because this member syncs its WAL much more slowly than the others; "
                + "check its disk",
                [("transferee-member-id", MemberIds.ToText(target))]);
            node.TransferLeader(target);
        }
    }
}
