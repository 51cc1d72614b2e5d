using System.Runtime.CompilerServices;

namespace Netcd.Stress.Probes;

/// <summary>
/// Reports a collection that is changed after another thread has touched it, with no lock in common. Only
/// collections that were loaded from a field are followed, because the locals of an async method change threads too.
/// <para>
/// Two handovers are so common that the rule knows them: a collection may be filled without a lock before its first
/// use under one, and anyone may take it over from a loop that has ended.
/// </para>
/// </summary>
internal static class LocksetRule
{
    private const int MaxRememberedTouches = 8;

    private static readonly ConditionalWeakTable<object, History> Histories = [];
    private static readonly ConditionalWeakTable<object, object?> EndedLoops = [];

    public static void OnLoopEnded(object loop) => EndedLoops.TryAdd(loop, null);

    public static void OnLoaded(object collection, int field) =>
        Histories.GetValue(collection, static _ => new History()).Field = field;

    public static void OnTouched(object collection, int site, bool changes)
    {
        if (Histories.TryGetValue(collection, out History? history))
        {
            history.Add(new Touch(site, Environment.CurrentManagedThreadId, HeldLocks.Current), changes);
        }
    }

    private readonly record struct Touch(int Site, int Thread, HeldLocks? Locks)
    {
        public string Protection => Locks?.ToString() ?? "no lock";

        public bool ConflictsWith(in Touch earlier) =>
            Thread != earlier.Thread
            && Locks?.Overlaps(earlier.Locks) != true
            && !(earlier.Locks?.Loop is { } loop && EndedLoops.TryGetValue(loop, out _));
    }

    /// <summary>The last change of one collection, and the reads since then.</summary>
    private sealed class History
    {
        private readonly List<Touch> _touches = [];
        private bool _wasLocked;

        public int Field { get; set; }

        public void Add(in Touch touch, bool changes)
        {
            lock (_touches)
            {
                if (touch.Locks is not null && !_wasLocked)
                {
                    _wasLocked = true;
                    _touches.Clear();
                }

                if (changes)
                {
                    ReportConflicts(touch);
                    _touches.Clear();
                }

                if (_touches.Count < MaxRememberedTouches && !IsRemembered(touch))
                {
                    _touches.Add(touch);
                }
            }
        }

        private void ReportConflicts(in Touch change)
        {
            foreach (Touch earlier in _touches)
            {
                if (change.ConflictsWith(earlier))
                {
                    new Conflict(Field, change.Site, change.Protection, earlier.Site, earlier.Protection).Report();
                }
            }
        }

        private bool IsRemembered(in Touch touch)
        {
            foreach (Touch earlier in _touches)
            {
                if (earlier.Site == touch.Site && earlier.Thread == touch.Thread
                    && (touch.Locks?.Overlaps(earlier.Locks) ?? earlier.Locks is null))
                {
                    return true;
                }
            }

            return false;
        }
    }
}
