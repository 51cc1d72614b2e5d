using Netcd.Backup.Catalog;
using Netcd.Backup.Format;

namespace Netcd.Backup.Recording;

/// <summary>The proofs that a location records for one cluster and one key. Calls block.</summary>
/// <remarks>They are stored with the backup, so a new location or key has none, and a restart loses none.</remarks>
internal sealed class ProofLedger(RecordingContext context, BackupArchive archive, TimelineId own)
{
    // A member that has crashed during its restore keeps the others waiting for this long.
    private static readonly TimeSpan ClaimLifetime = TimeSpan.FromHours(1);
    private static readonly TimeSpan MaxClockDifference = TimeSpan.FromMinutes(5);

    private (TimelineId Timeline, ProofNote Note)[] _notes = [];

    /// <summary>When any member last restored the backup.</summary>
    public DateTimeOffset LastRestore => Newest(static (_, note) => note.Kind == ProofNote.Restored);

    /// <summary>When this member last restored or read its own files.</summary>
    public DateTimeOffset LastOwn =>
        Newest((timeline, note) => timeline.MemberId == own.MemberId && note.Kind != ProofNote.Begun);

    private DateTimeOffset Now => context.World.Clock.GetUtcNow();

    /// <summary>Lists the notes again.</summary>
    public void Refresh() => _notes =
    [
        .. from timeline in TimelineId.AllIn(archive.Store)
           where timeline.ClusterId == own.ClusterId
           from kind in archive.Store.ListAfter(timeline.Folder, ProofNote.Prefix).Select(ProofNote.Parse)
               .OfType<ProofNote>().Where(note => note.Time <= Now + MaxClockDifference).GroupBy(note => note.Kind)
           where HasThisKey(timeline.PathOf(kind.MaxBy(static note => note.Time)!.Name))
           from note in kind
           select (timeline, note),
    ];

    /// <summary>Returns whether another member has begun a restore before a time, and may still be at it.</summary>
    public bool IsClaimed(DateTimeOffset before) => _notes.Any(it => it.Note.Kind == ProofNote.Begun
        && it.Timeline.MemberId != own.MemberId && Now - it.Note.Time < ClaimLifetime
        && !_notes.Any(end => end.Timeline == it.Timeline && end.Note.Kind != ProofNote.Begun
            && end.Note.Time >= it.Note.Time)
        && (it.Note.Time, it.Timeline.MemberId).CompareTo((before, own.MemberId)) < 0);

    /// <summary>Stores a note in place of this timeline's earlier ones of that kind, and returns its time.</summary>
    public DateTimeOffset Add(string kind)
    {
        ProofNote note = ProofNote.Parse(new ProofNote(Now, kind).Name)!;
        archive.Write(own.PathOf(note.Name), context.RandomBytes(BackupArchive.SaltBytes), []);
        Remove(kind, except: note);
        _notes = [.. _notes, (own, note)];
        return note.Time;
    }

    /// <summary>Deletes this timeline's notes of a kind, if the store allows that.</summary>
    public void Remove(string kind, ProofNote? except = null)
    {
        foreach ((_, ProofNote note) in _notes.Where(it => it.Timeline == own && it.Note.Kind == kind).Distinct())
        {
            if (note != except && !context.TryDelete(own.PathOf(note.Name)))
            {
                return;
            }
        }
    }

    private DateTimeOffset Newest(Func<TimelineId, ProofNote, bool> counts) =>
        _notes.Where(it => counts(it.Timeline, it.Note)).Select(static it => it.Note.Time)
            .Append(DateTimeOffset.UnixEpoch).Max();

    private bool HasThisKey(string name)
    {
        try
        {
            return !archive.HasOtherKey(name);
        }
        catch (IOException e) when (BackupArchive.IsUnusable(e))
        {
            // Its member has just replaced it, or it is old and archived.
            return false;
        }
    }
}
