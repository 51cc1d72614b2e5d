using Google.Protobuf;

namespace Netcd.Restoring.Kubernetes;

/// <summary>Predicts which restored objects the garbage collector of Kubernetes would delete.</summary>
/// <remarks>
/// The collector remembers the UIDs of deleted owners until the controller manager restarts, and trusts that memory
/// whenever it examines a dependent. It examines one whose reference names another API version than the preferred one,
/// one of whose owners is deleted, and an owner that it does not watch yet.
/// </remarks>
internal sealed class GarbageCollector
{
    private readonly ObjectHistory _history;
    private readonly IReadOnlyCollection<StoredObject> _written;
    private readonly OwnerIndex _restored;
    private readonly OwnerIndex _deleted;
    private readonly HashSet<StoredObject> _owners;
    private readonly HashSet<string> _newDefinitions;

    /// <summary>Examines a plan.</summary>
    /// <param name="history">The changes, including those of the controller manager's lease.</param>
    /// <param name="written">The objects that would be written.</param>
    /// <param name="moment">The revision from which they come.</param>
    public GarbageCollector(ObjectHistory history, IReadOnlyCollection<StoredObject> written, long moment)
    {
        (_history, _written, _restored) = (history, written, new(written));
        HashSet<string> names = [.. written.SelectMany(static item => item.Owners).Select(static owner => owner.Name)];

        // An encrypted owner is known only by its key, which means the object that had this key at the moment.
        _deleted = new(
            from key in history.Timelines.Keys
            where names.Contains(history.PathOf(key).Name)
            from loss in history.LossesOf(key)
            where loss is { End: < long.MaxValue, Before: not null }
                && (!loss.Before!.IsEncrypted || loss.End > moment || history.Timelines.At(key, moment) is null)
            select loss.Before!);
        _owners = [.. written.SelectMany(_restored.OwnersOf)];
        _newDefinitions =
        [
            .. written.Where(item => item.Path.Resource == BuiltInResource.Definitions && history.At(item.Key) is null)
                .Select(static item => item.Path.Name),
        ];
    }

    /// <summary>The path of the lease that shows whether the controller manager has restarted.</summary>
    public static ObjectPath Lease => new(BuiltInResource.Leases, "kube-system", "kube-controller-manager");

    /// <summary>Whether the controller manager has restarted since the last deletion, or null if unknown.</summary>
    public bool? HasRestarted
    {
        get
        {
            KeyTimelines timelines = _history.Timelines;
            long last = _written.Concat(_written.SelectMany(_deleted.OwnersOf))
                .SelectMany(item => timelines.DeletionsOf(item.Key)).DefaultIfEmpty().Max();
            return last == 0 ? true : HolderAt(last) is { } former ? HolderAt(long.MaxValue) != former : null;
        }
    }

    /// <summary>Returns the objects with an owner that would stay deleted, each with that owner.</summary>
    public IEnumerable<(StoredObject Dependent, StoredObject Owner)> Orphans() =>
        from item in _written
        from reference in item.Owners
        let owner = _deleted.Find(item, reference)
        where owner is not null && _restored.Find(item, reference) is null
            && !_history.LossesOf(owner.Key).Exists(loss => loss.Before == owner && _history.IsUndone(loss))
        select (item, owner);

    /// <summary>Returns the objects that would be deleted, now or later, unless the collector restarts.</summary>
    /// <param name="readDefinition">Returns the value of a CustomResourceDefinition by its name, or null.</param>
    public async Task<List<StoredObject>> EndangeredAsync(Func<string, Task<ByteString?>> readDefinition)
    {
        List<StoredObject> endangered = [];
        bool hasCustomOwners = _written.Any(item => item.Path.Definition is not null
            && BuiltInResource.In(item.Path.Resource) is null && _history.Timelines.DeletionsOf(item.Key).Any());
        foreach (StoredObject item in _written)
        {
            bool isExamined = item.Owners.Length > 1 || (IsUnwatched(item) && _owners.Contains(item));
            foreach (OwnerReference reference in item.Owners)
            {
                if (_deleted.Find(item, reference) is { } owner && (isExamined
                    || (await PreferredVersionAsync(owner, readDefinition) ?? reference.ApiVersion)
                        != reference.ApiVersion))
                {
                    endangered.Add(item);
                    break;
                }
            }

            // Encryption hides the references, and those to custom objects often have other versions or come in pairs.
            if (item.IsEncrypted && hasCustomOwners)
            {
                endangered.Add(item);
            }
        }

        return endangered;
    }

    /// <summary>Kubernetes prefers stable versions to betas and those to alphas, and then the highest.</summary>
    private static (int Stability, int Major, int Minor) RankOf(string version)
    {
        int stability = version.Contains("alpha") ? 1 : version.Contains("beta") ? 2 : 3;
        string[] numbers = version.TrimStart('v').Split(["alpha", "beta"], StringSplitOptions.None);
        return int.TryParse(numbers[0], out int major)
            ? (stability, major, numbers is [_, var text] && int.TryParse(text, out int minor) ? minor : 0)
            : default;
    }

    private static async Task<string?> PreferredVersionAsync(
        StoredObject owner, Func<string, Task<ByteString?>> readDefinition) =>
        owner.Path.Definition is { } name && await readDefinition(name) is { } definition
        && new KubernetesObject(definition).DefinedVersions.MaxBy(RankOf) is { } version
            ? $"{owner.Path.Resource.Split('/')[0]}/{version}"
            : owner.ApiVersion;

    private bool IsUnwatched(StoredObject item) => _newDefinitions.Contains(item.Path.Definition ?? "");

    private string? HolderAt(long revision) =>
        _history.Timelines.At(_history.Root!.KeyOf(Lease), revision) is { } lease
            ? new KubernetesObject(lease.Value).Holder
            : null;
}
