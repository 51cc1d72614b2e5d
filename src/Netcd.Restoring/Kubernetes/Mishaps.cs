using Google.Protobuf;
using Netcd.Protocol.Mvcc;

namespace Netcd.Restoring.Kubernetes;

/// <summary>Deletions and edits that belong together. An undo returns to the revision before the first.</summary>
internal sealed class Mishap
{
    /// <summary>The revision at which it began.</summary>
    public required long Start { get; init; }

    public required DateTimeOffset? Time { get; init; }

    /// <summary>The objects that it deleted, without those that only followed their owners.</summary>
    public List<Loss> Losses { get; } = [];

    /// <summary>The keys that it changed.</summary>
    public HashSet<ByteString> Edited { get; } = [];

    /// <summary>Whether anything of it is not undone.</summary>
    public bool IsOpen { get; set; }

    /// <summary>Whether it hit the selected namespace or object itself.</summary>
    public bool IsDirect { get; set; }

    /// <summary>Whether it changed an encrypted object that was deleted later, and so may be that deletion.</summary>
    public bool IsPossibleMark { get; set; }
}

/// <summary>Finds the moments to which an undo of some keys could return.</summary>
/// <param name="history">The changes.</param>
/// <param name="subject">The key of the selected namespace or object, or null for a prefix.</param>
internal sealed class Mishaps(ObjectHistory history, ByteString? subject)
{
    /// <summary>Tools such as kubectl and Helm delete one object after another without a longer pause.</summary>
    public static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(5);

    /// <summary>Earlier changes within this time may be part of the same mishap.</summary>
    public static readonly TimeSpan Recent = TimeSpan.FromMinutes(10);

    /// <summary>A namespace or object that lived no longer than this may be a copy of the one that is missed.</summary>
    private static readonly TimeSpan ShortLife = TimeSpan.FromDays(1);

    /// <summary>Returns the earlier mishaps that the user may mean instead of the first, which is the newest.</summary>
    public static IEnumerable<Mishap> RivalsIn(List<Mishap> all) =>
        from earlier in all.Skip(1)
        let age = all[0].Time - earlier.Time
        where earlier.IsOpen && (!all[0].IsDirect || age is null
            || ((earlier.IsDirect || earlier.IsPossibleMark) && age < ShortLife)
            || (earlier.Losses.Count >= all[0].Losses.Count && age < Recent))
        select earlier;

    /// <summary>Returns the mishaps of some keys, newest first.</summary>
    public List<Mishap> Find(IReadOnlyCollection<ByteString> keys, bool withEdits)
    {
        ByteString[] lasting = [.. keys.Where(key => key == subject || !StoredObject.IsTransient(history.PathOf(key)))];
        Loss[] losses = [.. lasting.SelectMany(history.LossesOf)];
        Loss[] causes = Array.FindAll(losses, loss => loss.Key == subject
            || loss.Before is { IsGenerated: false, Owners: [] }
            || (loss.Before is null && StoredObject.ReleaseOf(history.PathOf(loss.Key)) is not null));
        long marked = Array.Find(causes, loss => loss.Key == subject)?.Start ?? long.MaxValue;
        IEnumerable<Step> steps =
        [
            .. (causes.Length > 0 ? causes : losses).Select(loss => new Step(loss.Start, loss.Key, loss)),
            .. causes.SelectMany(loss => PossibleMarks(loss, marked)),
            .. withEdits ? lasting.SelectMany(EditsOf) : [],
        ];
        List<Mishap> found = [];
        (long previous, long covered) = (0, 0);
        foreach (Step step in steps.OrderBy(static step => step.Revision))
        {
            if (step.Revision > Math.Max(previous, covered)
                && !(history.Root is not null && Between(previous, step.Revision) <= MaxGap))
            {
                found.Insert(0, new() { Start = step.Revision, Time = history.Timelines.TimeOf(step.Revision) });
            }

            Add(found[0], step);
            previous = step.Revision;
            covered = Math.Max(covered, step.Loss is { } loss ? LastCoveredBy(loss) : 0);
        }

        return found;
    }

    private TimeSpan? Between(long first, long last) =>
        history.Timelines.TimeOf(last) - history.Timelines.TimeOf(first);

    /// <summary>
    /// Whatever is deleted while a namespace, a definition or a release is Terminating belongs to that deletion. Helm
    /// may keep the record of a release for long after it has written it for the last time.
    /// </summary>
    private long LastCoveredBy(Loss loss)
    {
        ObjectPath path = history.PathOf(loss.Key);
        if (StoredObject.ReleaseOf(path) is not null)
        {
            return loss.End == long.MaxValue || Between(loss.Start, loss.End) > Recent
                ? history.Timelines.RevisionsOf(loss.Key).LastOrDefault(revision => revision < loss.End)
                : loss.End;
        }

        return loss.Key == subject || path.Resource is BuiltInResource.Namespaces or BuiltInResource.Definitions
            ? loss.End
            : 0;
    }

    private void Add(Mishap mishap, Step step)
    {
        mishap.IsDirect |= step.Key == subject;
        mishap.IsPossibleMark |= step.IsPossibleMark;
        if (step.Loss is not { } loss)
        {
            mishap.Edited.Add(step.Key);
            mishap.IsOpen |= history.At(step.Key, step.Revision - 1)?.Content != history.At(step.Key)?.Content;
            return;
        }

        // An object that was restored and deleted again counts only with its last deletion.
        mishap.Losses.Add(loss);
        mishap.IsOpen |= !history.IsUndone(loss)
            && !history.LossesOf(loss.Key).Exists(it => it.End > loss.End && it.Before?.IsSameAs(loss.Before) == true)
            && (loss.Key == subject || loss.Before is null || loss.Before.Content != history.At(loss.Key)?.Content);
    }

    /// <summary>
    /// Encryption hides the mark of a deletion, so any recent change may be one. That does not matter for an object
    /// that was deleted after its namespace or owner was marked, except for the record of a release, which Helm marks
    /// first. An installation writes that record twice.
    /// </summary>
    private IEnumerable<Step> PossibleMarks(Loss loss, long marked)
    {
        if (loss.Before is not { IsEncrypted: true } before
            || (loss.Key != subject && !before.IsReleaseRecord && marked <= loss.Start))
        {
            return [];
        }

        return history.Timelines.NewestFirst(loss.Key, loss.End - 1)
            .TakeWhile(pair => pair.Version > (before.IsReleaseRecord ? 2 : 1)
                && pair.ModRevision > history.Timelines.CompactedAt && !(Between(pair.ModRevision, loss.End) > Recent))
            .Take(before.IsReleaseRecord ? 1 : int.MaxValue)
            .Select(pair => new Step(pair.ModRevision, loss.Key) { IsPossibleMark = true });
    }

    /// <summary>An edit that restores the exact bytes of an earlier version is an undo, so it does not count.</summary>
    private IEnumerable<Step> EditsOf(ByteString key)
    {
        HashSet<int> seen = [];
        StoredObject? before = null;
        foreach (long revision in history.Timelines.RevisionsOf(key))
        {
            KeyValue? pair = history.Timelines.At(key, revision);
            StoredObject? after = pair is null ? null : history.Read(pair);
            bool isNew = pair is not null && (seen.Add(pair.Value.GetHashCode()) || history.Root is null);
            if (isNew && before is { IsTerminating: false } && after is { IsTerminating: false }
                && before.Content != after.Content && (key == subject || !after.IsGenerated))
            {
                yield return new(revision, key);
            }

            before = after;
        }
    }

    private sealed record Step(long Revision, ByteString Key, Loss? Loss = null)
    {
        public bool IsPossibleMark { get; init; }
    }
}
