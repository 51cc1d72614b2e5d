namespace Netcd.Restoring.Kubernetes;

/// <summary>Orders objects after those without which Kubernetes would delete them.</summary>
internal sealed class WriteOrder
{
    /// <summary>
    /// The time between two stages. The garbage collector watches each resource separately, and remembers that the
    /// owners were deleted. If it sees a pod before its ReplicaSet, it deletes that ReplicaSet without looking for the
    /// Deployment again.
    /// </summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The time after a Terminating namespace is made active again. The namespace controller finishes the pass over
    /// all resources that it has begun, and would delete what is restored meanwhile.
    /// </summary>
    public static readonly TimeSpan RescuePause = TimeSpan.FromSeconds(30);

    /// <summary>Ends a cycle of owners.</summary>
    private const int MaxDepth = 16;

    /// <summary>The level of the first encrypted objects, whose owners may be any of the readable ones.</summary>
    private const int Guessed = 100;

    private readonly OwnerIndex _owners;
    private readonly Dictionary<ObjectPath, StoredObject> _byPath = [];
    private readonly Dictionary<StoredObject, int> _levels = [];

    private WriteOrder(IEnumerable<StoredObject> objects)
    {
        _owners = new(objects);
        foreach (StoredObject item in objects)
        {
            _byPath[item.Path] = item;
        }
    }

    /// <summary>
    /// Returns the writes in stages. A missing namespace comes last, because Kubernetes refuses new objects in a
    /// namespace that does not exist. Controllers therefore cannot replace a ReplicaSet, a pod or the default
    /// ServiceAccount that is still to come.
    /// </summary>
    public static List<List<PlannedWrite>> Stages(IReadOnlyDictionary<PlannedWrite, StoredObject> writes)
    {
        var order = new WriteOrder(writes.Values);
        HashSet<StoredObject> owners = [.. writes.Values.SelectMany(order._owners.OwnersOf)];
        return
        [
            .. from write in writes
               group write.Key by write.Value.Path.Resource != BuiltInResource.Namespaces
                   ? order.LevelOf(write.Value, 0)
                   : write.Key.ModRevision != 0 || owners.Contains(write.Value) ? -1 : int.MaxValue
               into stage
               orderby stage.Key
               select stage.ToList(),
        ];
    }

    private static int Guess(string resource) => resource switch
    {
        BuiltInResource.Definitions => 0,
        BuiltInResource.Secrets => 2 * Guessed,
        "pods" => Guessed + 3,
        "replicasets" or "jobs" or "controllerrevisions" or "endpointslices" => Guessed + 2,
        _ => resource.Contains('.') ? Guessed : Guessed + 1,
    };

    private int LevelOf(StoredObject item, int depth)
    {
        if (!_levels.TryGetValue(item, out int level))
        {
            level = _levels[item] = item.IsEncrypted ? Guess(item.Path.Resource)
                : depth == MaxDepth ? 0
                : Needs(item).OfType<StoredObject>().Select(it => LevelOf(it, depth + 1) + 1).DefaultIfEmpty().Max();
        }

        return level;
    }

    /// <summary>The token controller deletes a token whose ServiceAccount it cannot find.</summary>
    private IEnumerable<StoredObject?> Needs(StoredObject item) =>
    [
        .. _owners.OwnersOf(item),
        _byPath.GetValueOrDefault(new(BuiltInResource.Accounts, item.Path.Namespace, item.Account ?? "")),
        _byPath.GetValueOrDefault(new(BuiltInResource.Definitions, "", item.Path.Definition ?? "")),
    ];
}
