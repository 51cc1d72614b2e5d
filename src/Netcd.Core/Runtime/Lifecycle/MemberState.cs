using Netcd.Primitives;

namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>Holds the status of a member, and is the only place where it changes. Thread-safe.</summary>
/// <remarks>
/// Each transition asserts its source, and returns whether the status has changed. The end of a run can overtake any
/// transition, so one that would lead back from that end is ignored.
/// </remarks>
/// <param name="hasDatabase">False if the member runs on a placeholder until its next start.</param>
/// <param name="repairsDivergence">Whether the database that it lacks had different keys than the majority's.</param>
internal sealed class MemberState(bool hasDatabase, bool repairsDivergence = false)
{
    private readonly Lock _gate = new();
    private volatile StatusRules _rules = hasDatabase ? StatusRules.Of(MemberStatus.Starting)
        : repairsDivergence ? StatusRules.RepairingDivergence
        : StatusRules.Of(MemberStatus.Repairing);

    private volatile bool _hasPublished;
    private bool _isDivergent;
    private bool _isTakingOver;

    /// <summary>Raised after each change, on the thread that made it.</summary>
    public event Action<StatusRules>? Changed;

    public MemberStatus Status => _rules.Status;

    /// <summary>The row of the current status.</summary>
    public StatusRules Rules => _rules;

    /// <summary>Whether the member has opened its database. No status changes this during a run.</summary>
    public bool HasDatabase => hasDatabase;

    /// <summary>Whether the member has caught up with its cluster at any time in this run.</summary>
    public bool HasPublished => _hasPublished;

    private MemberStatus Usual =>
        !hasDatabase ? MemberStatus.Repairing
        : _isDivergent ? MemberStatus.Divergent
        : _hasPublished ? MemberStatus.Serving
        : _isTakingOver ? MemberStatus.TakingOver
        : MemberStatus.Starting;

    /// <summary>Keeps a member without history out of Raft, because it may have run before under its ID.</summary>
    public bool Hold() => Move(() => (MemberStatus.Unconfirmed, Status == Usual && !_hasPublished));

    /// <summary>Lets a held member take part, because the other members have confirmed its first start.</summary>
    public bool Confirm() => Move(() => (Usual, Status == MemberStatus.Unconfirmed));

    /// <summary>Notes that the member has applied the entry with its attributes, and so has caught up.</summary>
    public bool Publish() => Move(() =>
    {
        bool isUsual = Status == Usual;
        _hasPublished = true;
        return (isUsual ? Usual : Status, hasDatabase && Status != MemberStatus.Unconfirmed);
    });

    /// <summary>Notes whether the member must refuse its keys, because they differ from those of others.</summary>
    public bool SetDivergent(bool isDivergent) => Move(() =>
    {
        bool isUsual = Status == Usual;
        _isDivergent = isDivergent;
        return (isUsual ? Usual : Status, hasDatabase);
    });

    /// <summary>Notes whether the member and the other survivors of a lost quorum are agreeing on a log.</summary>
    public bool SetTakingOver(bool isTakingOver) => Move(() =>
    {
        bool isUsual = Status == Usual;
        _isTakingOver = isTakingOver;
        return (isUsual ? Usual : Status, true);
    });

    /// <summary>Notes the proof that the member has run before under its ID, and has lost that data.</summary>
    public bool Condemn() => Move(() => (MemberStatus.DataLost, true));

    /// <summary>Notes that the open files are no longer in the data directory.</summary>
    public bool LoseDirectory() => Move(() => (MemberStatus.DirectoryLost, _hasPublished));

    /// <summary>Notes that the cluster no longer needs this removed member.</summary>
    public bool Remove() => Move(() => (MemberStatus.Removed, true));

    /// <summary>Notes that the host has begun to stop the member.</summary>
    public bool Stop() => Move(() => (MemberStatus.Stopping, true));

    private bool Move(Func<(MemberStatus Target, bool IsSourceValid)> choose)
    {
        StatusRules next;
        lock (_gate)
        {
            (MemberStatus target, bool isSourceValid) = choose();
            if (Status >= MemberStatus.DataLost && target <= Status)
            {
                return false;
            }

            Invariant.That(isSourceValid, $"a member cannot change from the status {Status} to {target}");
            if (target == Status)
            {
                return false;
            }

            _rules = next = StatusRules.Of(target);
        }

        Changed?.Invoke(next);
        return true;
    }
}
