namespace Netcd.Core.Duties.Space.AutoCompaction;

/// <summary>Remembers the age of recent revisions and the growth of the database. Not thread-safe.</summary>
/// <remarks>It knows nothing about earlier runs, so all history counts as new when the member starts.</remarks>
internal sealed class RecentWrites(TimeProvider clock)
{
    /// <summary>The history that leaves an operator time to undo a mistake.</summary>
    public static readonly TimeSpan UndoTime = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan Spacing = TimeSpan.FromSeconds(1);

    private readonly List<(long At, long Revision)> _revisions = [];
    private readonly Queue<(long At, long Bytes)> _sizes = new();

    /// <summary>The bytes by which the database has grown in about the last second.</summary>
    public long Growth { get; private set; }

    /// <summary>Records the current revision and the bytes in use.</summary>
    public void Sample(long revision, long bytes)
    {
        long now = clock.GetTimestamp();
        if (_revisions is not [.., var last] || (last.Revision != revision && IsOlder(last.At, Spacing)))
        {
            _revisions.Add((now, revision));
            _revisions.RemoveRange(0, Math.Max(0, _revisions.FindLastIndex(sample => IsOlder(sample.At, UndoTime))));
        }

        _sizes.Enqueue((now, bytes));
        Growth = bytes - _sizes.Min(static sample => sample.Bytes);
        while (_sizes.Count > 1 && IsOlder(_sizes.Peek().At, Spacing))
        {
            _sizes.Dequeue();
        }
    }

    /// <summary>Returns the newest revision that has reached an age of up to <see cref="UndoTime"/>, or 0.</summary>
    public long RevisionOfAge(TimeSpan age) => _revisions.FindLast(sample => IsOlder(sample.At, age)).Revision;

    private bool IsOlder(long timestamp, TimeSpan age) => clock.GetElapsedTime(timestamp) >= age;
}
