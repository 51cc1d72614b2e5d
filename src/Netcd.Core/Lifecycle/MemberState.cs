using Netcd.Primitives;

namespace Netcd.Core.Lifecycle;

/// <summary>Holds the status of a member, and is the only place where it changes. Thread-safe.</summary>
/// <remarks>
/// Each transition asserts its source, and returns whether the status has changed. The end of a run can overtake any
/// transition, so one that would lead back from that end is ignored.
/// </remarks>
/// <param name="hasDatabase">False if the member runs on a placeholder until its next start.</param>
internal sealed class MemberState(bool hasDatabase)
{
    private readonly Lock _gate = new();
    private volatile StatusRules _rules = StatusRules.Of(hasDatabase ? MemberStatus.Starting : MemberStatus.Repairing);
    private volatile bool _hasPublished;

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
        !hasDatabase ? MemberStatus.Repairing : _hasPublished ? MemberStatus.Serving : MemberStatus.Starting;

    /// <summary>Keeps a member without history out of Raft, because it may have run before under its ID.</summary>
    public bool Hold() => Move(() => (MemberStatus.Unconfirmed, Status == Usual && !_hasPublished));

    /// <summary>Lets a held member take part, because the other members have confirmed its first start.</summary>
    public bool Confirm() => Move(() => (Usual, Status == MemberStatus.Unconfirmed));

    /// <summary>Notes that the member has applied the entry with its attributes, and so has caught up.</summary>
    public bool Publish() => Move(() =>
    {
        _hasPublished = true;
        return (Status == MemberStatus.Starting ? Usual : Status, hasDatabase && Status != MemberStatus.Unconfirmed);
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
