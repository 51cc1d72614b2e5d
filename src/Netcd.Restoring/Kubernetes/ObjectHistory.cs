using Google.Protobuf;
using Netcd.Protocol.Mvcc;

namespace Netcd.Restoring.Kubernetes;

/// <summary>The end of an object, which may still be in progress.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Start">The revision of its first Terminating value, or else of its deletion.</param>
/// <param name="End">The revision of its deletion, or <see cref="long.MaxValue"/> if it is still Terminating.</param>
/// <param name="Before">The object before that, or null if the history does not reach back to it.</param>
internal sealed record Loss(ByteString Key, long Start, long End, StoredObject? Before);

/// <summary>Reads the versions of keys as objects.</summary>
/// <param name="timelines">The versions, to which none may be added any more.</param>
/// <param name="root">Where the objects are, or null if the keys are not those of Kubernetes.</param>
internal sealed class ObjectHistory(KeyTimelines timelines, KubernetesRoot? root)
{
    private readonly Dictionary<ByteString, List<Loss>> _losses = [];

    public KeyTimelines Timelines => timelines;

    public KubernetesRoot? Root => root;

    public ObjectPath PathOf(ByteString key) => root?.PathOf(key.Span) ?? new("", "", "");

    public StoredObject Read(KeyValue pair) => new(root, pair.Key, pair.Value);

    /// <summary>Returns an object at a revision, by default the newest, or null if it did not exist.</summary>
    public StoredObject? At(ByteString key, long revision = long.MaxValue) =>
        timelines.At(key, revision) is { } pair ? Read(pair) : null;

    /// <summary>Returns the ends of the objects that have had a key, oldest first.</summary>
    public List<Loss> LossesOf(ByteString key)
    {
        if (!_losses.TryGetValue(key, out List<Loss>? losses))
        {
            IEnumerable<long> ends = timelines.DeletionsOf(key);
            ends = At(key) is { IsTerminating: true } ? ends.Append(long.MaxValue) : ends;
            losses = _losses[key] = [.. ends.Select(end => LossEndingAt(key, end))];
        }

        return losses;
    }

    /// <summary>
    /// Returns whether the object is back, and not being deleted. The last value of an encrypted one may have been
    /// Terminating, so any of its values counts.
    /// </summary>
    public bool IsUndone(Loss loss) => At(loss.Key) is { IsTerminating: false } now && (now.IsEncrypted
        ? timelines.NewestFirst(loss.Key, loss.End - 1).TakeWhile(static pair => pair.Version > 0)
            .Any(pair => now.IsSameAs(Read(pair)))
        : now.IsSameAs(loss.Before));

    private Loss LossEndingAt(ByteString key, long end)
    {
        long start = end;
        foreach (KeyValue pair in timelines.NewestFirst(key, end - 1).TakeWhile(static pair => pair.Version > 0))
        {
            if (Read(pair) is { IsTerminating: false } active)
            {
                return new(key, start, end, active);
            }

            start = pair.ModRevision;
        }

        return new(key, start, end, null);
    }
}
