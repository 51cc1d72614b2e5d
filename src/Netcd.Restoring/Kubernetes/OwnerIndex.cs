namespace Netcd.Restoring.Kubernetes;

/// <summary>Finds the owners of objects among some others.</summary>
internal sealed class OwnerIndex
{
    private readonly Dictionary<string, StoredObject> _byUid = [];
    private readonly Dictionary<string, List<StoredObject>> _encrypted = [];

    public OwnerIndex(IEnumerable<StoredObject> objects)
    {
        foreach (StoredObject item in objects)
        {
            Add(item);
        }
    }

    public void Add(StoredObject item)
    {
        if (item.Uid is { } uid)
        {
            _byUid[uid] = item;
        }
        else if (item.IsEncrypted && !_encrypted.TryAdd(item.Path.Name, [item]))
        {
            _encrypted[item.Path.Name].Add(item);
        }
    }

    /// <summary>Returns the object that a reference names, or null. An encrypted one is found by its key.</summary>
    public StoredObject? Find(StoredObject dependent, OwnerReference owner) => _byUid.GetValueOrDefault(owner.Uid)
        ?? _encrypted.GetValueOrDefault(owner.Name)?.Find(item => IsOfKind(item.Path.Resource, owner)
            && (item.Path.Namespace.Length == 0 || item.Path.Namespace == dependent.Path.Namespace));

    public IEnumerable<StoredObject> OwnersOf(StoredObject dependent) =>
        dependent.Owners.Select(owner => Find(dependent, owner)).OfType<StoredObject>();

    // The plural of a custom kind nearly always begins with all but its last letter.
    private static bool IsOfKind(string resource, OwnerReference owner) => BuiltInResource.In(resource) is { } known
        ? known.Names.Contains(owner.Kind, StringComparer.OrdinalIgnoreCase)
        : owner.Kind.Length > 0 && resource.StartsWith(
            $"{owner.ApiVersion.Split('/')[0]}/{owner.Kind[..^1]}", StringComparison.OrdinalIgnoreCase);
}
