using Netcd.Core.Runtime.Lifecycle;
using Netcd.Rpc.Connections;

namespace Netcd.Server.Sharing;

/// <summary>Notes when this member reached which revision, because revisions have no times. Thread-safe.</summary>
internal sealed class RevisionTimes(Func<long> currentRevision, MemberTasks tasks, TimeProvider clock)
{
    /// <summary>When there are more notes, the older ones are thinned out.</summary>
    private const int MaxNotes = 65_536;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly Comparer<Note> ByRevision =
        Comparer<Note>.Create(static (a, b) => a.Revision.CompareTo(b.Revision));

    private readonly Lock _gate = new();
    private readonly List<Note> _notes = [];

    /// <summary>Starts the notes. Call it once the member has caught up, because it replays old entries.</summary>
    public void Begin()
    {
        Update();
        tasks.Monitor("revision times", Interval, TimerThread.ForPolling(clock), Update);
    }

    /// <summary>Returns about when a revision was made, or null if that was before the notes began.</summary>
    public DateTimeOffset? TimeOf(long revision)
    {
        lock (_gate)
        {
            if (_notes.Count == 0)
            {
                return null;
            }

            // A note for each call would soon displace the old ones.
            if (revision > _notes[^1].Revision)
            {
                Update();
            }

            int index = _notes.BinarySearch(new(revision, 0), ByRevision);
            index = index < 0 ? ~index : index;
            return index == 0 || index == _notes.Count ? null : clock.GetUtcNow() - AgeOf(_notes[index]);
        }
    }

    /// <summary>Returns the first revision that may be younger than an age, or 0 if the notes begin too late.</summary>
    public long FirstWithin(TimeSpan age)
    {
        lock (_gate)
        {
            // Revision 1 is the empty store, so nothing has happened before a note of it.
            return _notes.FindLastIndex(note => AgeOf(note) >= age || note.Revision <= 1) is >= 0 and var index
                ? _notes[index].Revision + 1
                : 0;
        }
    }

    private TimeSpan AgeOf(Note note) => clock.GetElapsedTime(note.At);

    private void Update()
    {
        long revision = currentRevision();
        lock (_gate)
        {
            if (_notes.Count > 0 && _notes[^1].Revision >= revision)
            {
                return;
            }

            _notes.Add(new(revision, clock.GetTimestamp()));
            if (_notes.Count > MaxNotes)
            {
                // The newer half stays exact, because recent mistakes are the ones that get undone.
                int i = 0;
                _notes.RemoveAll(_ => i++ % 2 == 1 && i < MaxNotes / 2);
            }
        }
    }

    private readonly record struct Note(long Revision, long At);
}
