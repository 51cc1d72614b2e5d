namespace Netcd.Storage.Wal;

/// <summary>
/// Checks that records fit their types. The WAL's checksums do not cover the type, and one flipped bit turns an entry
/// into a hard state, or a hard state into an entry that would replace a real one.
/// </summary>
internal sealed class RecordTypeCheck
{
    // In a hard state, the field that an entry uses for its term holds the vote, which is a member ID or 0.
    private const ulong ImpossibleTerm = 1UL << 48;

    private ulong _term;

    /// <summary>Checks an entry.</summary>
    /// <exception cref="WalException">It was written as something else.</exception>
    public static WalEntry Checked(WalEntry entry) =>
        entry.Data.IsEmpty && (entry.Term >= ImpossibleTerm || (entry.Term == 0 && entry.Type > 1))
            ? throw Mistyped($"entry {entry.Index} has term {entry.Term}")
            : entry;

    /// <summary>Checks the next hard state.</summary>
    /// <exception cref="WalException">It was written as something else.</exception>
    public WalHardState Checked(WalHardState state)
    {
        // In an entry, the field that a hard state uses for its term holds the entry's type, which is 0 or 1.
        if (state.Term <= 1 && state.Term < _term)
        {
            throw Mistyped($"the term falls from {_term} to {state.Term}");
        }

        _term = state.Term;
        return state;
    }

    /// <summary>Checks the next record of a scan that begins at the start of a segment.</summary>
    /// <param name="record">The record.</param>
    /// <param name="position">How many records precede it in its segment.</param>
    /// <exception cref="WalException">It was written as something else.</exception>
    public void Check(in WalRecord record, long position)
    {
        switch ((WalRecordType)record.Type, position)
        {
            case (WalRecordType.Crc, 0) or (WalRecordType.Metadata, 1) or (WalRecordType.Snapshot, > 1):
                break;
            case (WalRecordType.Entry, > 1):
                Checked(WalMessages.DecodeEntry(record.Data));
                break;
            case (WalRecordType.State, > 1):
                Checked(WalMessages.DecodeState(record.Data.Span));
                break;
            default:
                throw Mistyped($"record {position} has type {record.Type}");
        }
    }

    private static WalException Mistyped(string sign) =>
        new(WalFailure.Malformed, $"wal: the type of a record is damaged: {sign}");
}
