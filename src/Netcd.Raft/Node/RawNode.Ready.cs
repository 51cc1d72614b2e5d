namespace Netcd.Raft;

public sealed partial class RawNode
{
    /// <summary>
    /// The messages that <see cref="Advance"/> steps into the state machine. They are prepared when the Ready is taken.
    /// </summary>
    private readonly HandoverList<Message> _stepsOnAdvance = new();

    private HardState _savedHardState;
    private SoftState _knownSoftState;
    private bool _isAdvanceDue;

    /// <summary>Whether <see cref="Ready"/> would return any work.</summary>
    public bool HasReady =>
        _raft.Messages.Count > 0
        || _raft.IsBroadcastDue
        || _raft.MessagesAfterAppend.Count > 0
        || _raft.Log.Unstable.HasNextEntries
        || _raft.Log.HasNextCommitted(AllowUnstable)
        || _raft.ReadStates.Count > 0
        || _raft.SoftState != _knownSoftState
        || (!_raft.HardState.IsEmpty && _raft.HardState != _savedHardState)
        || _raft.Log.Unstable.NextSnapshot is not null;

    /// <summary>
    /// Whether committed entries are handed out before local storage has them, although writes are asynchronous. It may
    /// change at any time. The application must not make their effects durable before the entries themselves.
    /// </summary>
    public bool AppliesUnstableEntries { get; set; }

    /// <summary>
    /// Whether entries may be handed out for applying before they are on local storage. With synchronous writes this is
    /// safe, because the application saves a Ready before it applies it. With asynchronous writes, it must opt in.
    /// </summary>
    private bool AllowUnstable => !_config.AsyncStorageWrites || AppliesUnstableEntries;

    /// <summary>
    /// Returns the pending work and marks it as taken. The caller must do all of it. Unless writes are asynchronous,
    /// the caller must then call <see cref="Advance"/>.
    /// </summary>
    /// <exception cref="RaftContractException"><see cref="Advance"/> was not called for the previous Ready.</exception>
    public Ready Ready()
    {
        if (_isAdvanceDue)
        {
            RaftContract.Broken(_config.Logger, "two accepted Ready structs without call to Advance");
        }

        _raft.BroadcastIfDue();
        var hard = _raft.HardState;
        var soft = _raft.SoftState;
        var entries = _raft.Log.Unstable.NextEntries;
        var committed = _raft.Log.NextCommitted(AllowUnstable);
        var snapshot = _raft.Log.Unstable.NextSnapshot;
        HardState? newHard = hard != _savedHardState ? hard : null;
        if (_config.AsyncStorageWrites)
        {
            AddStorageMessages(newHard, entries, snapshot, committed);
        }
        else
        {
            AddMessagesAfterAppend(snapshot, committed);
            _isAdvanceDue = true;
        }

        var ready = new Ready
        {
            SoftState = soft != _knownSoftState ? soft : null,
            HardState = newHard,
            ReadStates = _raft.ReadStates.HandOver(),
            Entries = entries,
            Snapshot = snapshot,
            CommittedEntries = committed,
            Messages = _raft.Messages.HandOver(),
            MustSync = !entries.IsEmpty || hard.Vote != _savedHardState.Vote || hard.Term != _savedHardState.Term,
        };
        (_savedHardState, _knownSoftState) = (hard, soft);
        _raft.MessagesAfterAppend.Clear();
        _raft.Log.Unstable.AcceptInProgress();
        if (!committed.IsEmpty)
        {
            _raft.Log.AcceptApplying(committed.Span[^1].Index, EntrySizes.Encoded(committed.Span), AllowUnstable);
        }

        return ready;
    }

    /// <summary>
    /// Reports that all work in the last <see cref="Ready"/> is done. Do not call it with asynchronous writes, where
    /// the storage responses replace it.
    /// </summary>
    /// <exception cref="RaftContractException">There is no Ready to advance, or writes are asynchronous.</exception>
    public void Advance()
    {
        if (_config.AsyncStorageWrites)
        {
            RaftContract.Broken(_config.Logger, "Advance must not be called when using AsyncStorageWrites");
        }

        if (!_isAdvanceDue)
        {
            RaftContract.Broken(_config.Logger, "Advance without a Ready before it");
        }

        _isAdvanceDue = false;
        foreach (ref readonly var step in _stepsOnAdvance.HandOver().Span)
        {
            _raft.Step(step);
        }
    }

    /// <summary>
    /// The application sends a Ready's messages only after saving it, so messages to peers can go into the Ready.
    /// Messages to this member are held until <see cref="Advance"/>.
    /// </summary>
    private void AddMessagesAfterAppend(Snapshot? snapshot, ReadOnlyMemory<Entry> committed)
    {
        foreach (ref readonly var message in _raft.MessagesAfterAppend.Span)
        {
            var list = message.To == _raft.Id ? _stepsOnAdvance : _raft.Messages;
            list.Add(message);
        }

        if (NeedsAppendResponse(snapshot))
        {
            _stepsOnAdvance.Add(AppendResponse(snapshot));
        }

        if (!committed.IsEmpty)
        {
            _stepsOnAdvance.Add(ApplyResponse(committed));
        }
    }

    private void AddStorageMessages(HardState? hard, ReadOnlyMemory<Entry> entries, Snapshot? snapshot, ReadOnlyMemory<Entry> committed)
    {
        if (!entries.IsEmpty || hard is not null || snapshot is not null || _raft.MessagesAfterAppend.Count > 0)
        {
            var state = hard ?? default;
            _raft.Messages.Add(new Message
            {
                Type = MessageType.MsgStorageAppend,
                To = RaftId.AppendThread,
                From = _raft.Id,
                Term = state.Term,
                Vote = state.Vote,
                Commit = state.Commit,
                Entries = entries,
                Snapshot = snapshot,
                OwnedResponses = ResponsesAfterAppend(snapshot),
            });
        }

        if (!committed.IsEmpty)
        {
            _raft.Messages.Add(new Message
            {
                Type = MessageType.MsgStorageApply,
                To = RaftId.ApplyThread,
                From = _raft.Id,
                Entries = committed,
                OwnedResponses = [ApplyResponse(committed)],
            });
        }
    }

    /// <summary>
    /// The member's own acknowledgments precede the response that truncates the unstable log, because they are
    /// processed faster while their entries are still in it.
    /// </summary>
    private Message[]? ResponsesAfterAppend(Snapshot? snapshot)
    {
        var waiting = _raft.MessagesAfterAppend.Span;
        var needsResponse = NeedsAppendResponse(snapshot);
        if (waiting.IsEmpty && !needsResponse)
        {
            return null;
        }

        var responses = new Message[waiting.Length + (needsResponse ? 1 : 0)];
        waiting.CopyTo(responses);
        if (needsResponse)
        {
            responses[^1] = AppendResponse(snapshot);
        }

        return responses;
    }

    private bool NeedsAppendResponse(Snapshot? snapshot) => _raft.Log.Unstable.Count > 0 || snapshot is not null;

    /// <summary>
    /// Builds the response that marks the log as stable up to its end. It is sent even if this Ready has no entries,
    /// because an earlier response is ignored if the term changed while it was in flight.
    /// <para>
    /// The term prevents an ABA problem. An entry can be overwritten and then reappear with the same index and term
    /// while its first write is still in progress. That cannot happen within one term.
    /// </para>
    /// </summary>
    private Message AppendResponse(Snapshot? snapshot)
    {
        var last = _raft.Log.Unstable.Count > 0 ? _raft.Log.LastEntryId : default;
        return new Message
        {
            Type = MessageType.MsgStorageAppendResp,
            To = _raft.Id,
            From = RaftId.AppendThread,
            Term = _raft.Term,
            Index = last.Index,
            LogTerm = last.Term,
            Snapshot = snapshot,
        };
    }

    private Message ApplyResponse(ReadOnlyMemory<Entry> committed) => new()
    {
        Type = MessageType.MsgStorageApplyResp,
        To = _raft.Id,
        From = RaftId.ApplyThread,
        Entries = committed,
    };
}
