using Google.Protobuf;

namespace Netcd.Restoring.Kubernetes;

/// <summary>Adds to a selection what Kubernetes or Helm has deleted or changed along with it.</summary>
/// <param name="history">The changes.</param>
/// <param name="moment">The revision before the mishap.</param>
internal sealed class Consequences(ObjectHistory history, long moment)
{
    /// <summary>How long after the deletion of an owner the garbage collector may delete its dependents.</summary>
    private static readonly TimeSpan CollectorDelay = TimeSpan.FromSeconds(30);

    private readonly OwnerIndex _lostOwners = new([]);
    private readonly HashSet<ObjectPath> _lostPaths = [];
    private readonly HashSet<string> _releases = [];
    private readonly HashSet<string> _uninstalled = [];
    private readonly Dictionary<string, long> _lastLossIn = [];

    /// <summary>Whether an object that Helm has uninstalled brings in its whole release.</summary>
    public bool IncludesReleases { get; init; }

    /// <summary>The encrypted objects that are included only because they changed at that time.</summary>
    public HashSet<ByteString> Guessed { get; } = [];

    /// <summary>Returns the keys and their consequences.</summary>
    public HashSet<ByteString> Of(IEnumerable<ByteString> keys)
    {
        HashSet<ByteString> selected = [.. keys];
        List<StoredObject> others =
        [
            .. history.Timelines.Keys.Where(key => !selected.Contains(key))
                .Where(key => history.Timelines.HasChangedAfter(key, moment)).Select(Earlier).OfType<StoredObject>(),
        ];
        for (List<StoredObject> added = [.. selected.Select(Earlier).OfType<StoredObject>()]; added.Count > 0;)
        {
            added.ForEach(NoteLoss);
            added = others.FindAll(Follows);
            if (added.Count == 0)
            {
                added = others.FindAll(MayFollow);
                Guessed.UnionWith(added.Select(static item => item.Key));
            }

            selected.UnionWith(added.Select(static item => item.Key));
            others.RemoveAll(item => selected.Contains(item.Key));
        }

        return selected;
    }

    /// <summary>Returns the object at the moment, or else the first one that was deleted later.</summary>
    private StoredObject? Earlier(ByteString key) => history.At(key, moment) ?? LossOf(key)?.Before;

    private Loss? LossOf(ByteString key) => history.LossesOf(key).Find(loss => loss.End > moment);

    private void NoteLoss(StoredObject item)
    {
        if (LossOf(item.Key) is not { } loss)
        {
            return;
        }

        _lostOwners.Add(item);
        _lostPaths.Add(item.Path);
        if (item.Volume is { } volume)
        {
            _lostPaths.Add(new(BuiltInResource.Volumes, "", volume));
        }

        if (item.Release is { } release && (IncludesReleases || item.IsReleaseRecord))
        {
            (item.IsReleaseRecord ? _uninstalled : _releases).Add(release);
        }

        // Of the objects without a namespace, only custom ones are known to own others.
        bool mayOwn = item.Path is { Namespace: [_, ..] }
            or { Definition: not null, Resource: not BuiltInResource.Definitions };
        if (mayOwn && !Guessed.Contains(item.Key))
        {
            long last = loss.End == long.MaxValue ? loss.Start : loss.End;
            _lastLossIn[item.Path.Namespace] = Math.Max(_lastLossIn.GetValueOrDefault(item.Path.Namespace), last);
        }
    }

    private bool Follows(StoredObject item)
    {
        (string resource, string space, string name) = item.Path;
        return _lostOwners.OwnersOf(item).Any()
            || (resource == BuiltInResource.Volumes && _lostPaths.Contains(item.Path))
            || (resource.Length > 0 && _lostPaths.Contains(new(BuiltInResource.Namespaces, "", space)))
            || _lostPaths.Contains(new(BuiltInResource.Definitions, "", item.Path.Definition ?? ""))
            || _lostPaths.Contains(new(BuiltInResource.Accounts, space, item.Account ?? ""))
            || (resource == BuiltInResource.Endpoints
                && _lostPaths.Contains(new(BuiltInResource.Services, space, name)))
            || (item.Release is { } release && LossOf(item.Key) is not null
                && (_uninstalled.Contains(release) || (item.IsReleaseRecord && _releases.Contains(release))));
    }

    /// <summary>
    /// Encryption hides an object's owners, so only the time of its change can tell. An owner without a namespace may
    /// have dependents in any, of which only the deleted ones are guessed.
    /// </summary>
    private bool MayFollow(StoredObject item)
    {
        long last = Math.Max(
            _lastLossIn.GetValueOrDefault(item.Path.Namespace),
            LossOf(item.Key) is null ? 0 : _lastLossIn.GetValueOrDefault(""));
        KeyTimelines timelines = history.Timelines;
        long changed = timelines.RevisionsOf(item.Key).First(revision => revision > moment);
        return item.IsEncrypted && last > 0 && timelines.At(item.Key, moment) is not null
            && !StoredObject.IsTransient(item.Path)
            && !(timelines.TimeOf(changed) - timelines.TimeOf(last) > CollectorDelay);
    }
}
