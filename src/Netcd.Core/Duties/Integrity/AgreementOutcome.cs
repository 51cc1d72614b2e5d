using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>Holds the verdict of <see cref="AgreementCheck"/>, reports it, and sets the status. One writer.</summary>
internal sealed class AgreementOutcome
{
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromMinutes(1);

    private readonly DivergentMembers _divergent;
    private readonly MemberState _state;
    private readonly bool _onlyReports;
    private readonly IWorld _world;
    private readonly ILog _log;
    private volatile AgreementVerdict _verdict;
    private volatile ulong[] _compared = [];
    private volatile TaskCompletionSource _round = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long? _loggedAt;

    /// <summary>Starts from the stored verdict, so that no snapshot replaces the data of a divergent member.</summary>
    public AgreementOutcome(
        ulong self, DivergentMembers divergent, MemberState state, bool onlyReports, IWorld world, ILog log)
    {
        (_divergent, _state, _onlyReports, _world, _log) = (divergent, state, onlyReports, world, log);
        _verdict = new AgreementVerdict(self, divergent.Differences);
        SetStatus(coversAll: false);
    }

    /// <summary>The current verdict. Thread-safe.</summary>
    public AgreementVerdict Verdict => _verdict;

    /// <summary>The other members that the last round could compare. Thread-safe.</summary>
    public IReadOnlyList<ulong> Compared => _compared;

    /// <summary>Completes when the next round has found or kept a difference, and has stored it. Thread-safe.</summary>
    public Task NextDifference => _round.Task;

    /// <summary>
    /// Is awaited in each round in which the member refuses its keys, before the verdict is stored. It must not throw.
    /// </summary>
    public required Func<Difference, Task> BeforeStoring { get; init; }

    /// <summary>Takes the result of a round.</summary>
    /// <param name="verdict">The verdict.</param>
    /// <param name="compared">The other members that were compared.</param>
    /// <param name="coversAll">Whether all members have fingerprints, which then overrule the hashes.</param>
    public async Task UpdateAsync(AgreementVerdict verdict, ulong[] compared, bool coversAll = false)
    {
        bool hasChanged = !verdict.Differences.SequenceEqual(_verdict.Differences);
        (_verdict, _compared) = (verdict, compared);
        SetStatus(coversAll);
        if (verdict.Differences.IsEmpty)
        {
            if (hasChanged)
            {
                _log.Info("the keys of the members no longer differ");
            }
        }
        else if (hasChanged || _loggedAt is not { } at || _world.Clock.GetElapsedTime(at) >= ReminderInterval)
        {
            _loggedAt = _world.Clock.GetTimestamp();
            foreach (Difference difference in verdict.Differences)
            {
                Log(difference);
            }
        }

        if (_state.Status == MemberStatus.Divergent && verdict.Cause is { } cause)
        {
            await BeforeStoring(cause);
        }

        if (hasChanged)
        {
            await _world.RunAsync("save divergent members", () => _divergent.Update(verdict.Differences));
        }

        if (!verdict.Differences.IsEmpty)
        {
            TaskCompletionSource ended = _round;
            _round = new(TaskCreationOptions.RunContinuationsAsynchronously);
            ended.SetResult();
        }
    }

    private void SetStatus(bool coversAll)
    {
        if (_state.HasDatabase)
        {
            bool refuses = _verdict.Refuses || (!coversAll && _divergent.IsOutvotedByHash(_verdict.Self));
            _state.SetDivergent(refuses && !_onlyReports);
        }
    }

    private void Log(Difference difference) => _log.Error(
        difference.IsOutvoted
            ? "a member has different keys than the majority; run `etcdctl doctor` for the next steps"
            : "the members have different keys, and no majority agrees; run `etcdctl doctor` for the next steps",
        [
            (difference.IsOutvoted ? "divergent-member-ids" : "other-member-id", MemberIds.ToText(difference.Member)),
            ("began", difference.Period),
            ("local-member-id", MemberIds.ToText(_verdict.Self)),
            ("refuses-keys", _state.Status == MemberStatus.Divergent),
        ]);
}
