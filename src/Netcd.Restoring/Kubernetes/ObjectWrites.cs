using Google.Protobuf;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Restoring.Kubernetes;

/// <summary>Applies the rules of Kubernetes to a plan: finds its hazards, orders it, and checks the result.</summary>
internal sealed class ObjectWrites(BulkKv kv, IDesiredKeys desired)
{
    /// <summary>The controllers count as done when no written key has changed for this long.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(3);

    private const int MaxWaits = 10;

    private readonly Dictionary<string, KubernetesRoot?> _roots = [];
    private readonly Dictionary<PlannedWrite, StoredObject> _objects = [];
    private readonly Dictionary<int, KubernetesRoot> _rootOf = [];
    private readonly List<PlannedWrite> _others = [];

    /// <summary>The writes of Kubernetes objects.</summary>
    public IReadOnlyDictionary<PlannedWrite, StoredObject> Objects => _objects;

    /// <summary>The reasons not to write some of them.</summary>
    public List<Hazard> Hazards { get; } = [];

    /// <summary>Whether controllers may react to the writes.</summary>
    public bool HasControllers { get; private set; }

    /// <summary>Finds the objects among some writes, and their hazards.</summary>
    /// <param name="writes">The plan.</param>
    /// <param name="known">The root of all objects, or null to look it up.</param>
    public async Task AddAsync(IEnumerable<PlannedWrite> writes, KubernetesRoot? known = null)
    {
        Dictionary<KubernetesRoot, ClusterHazards> hazards = [];
        foreach (PlannedWrite write in writes)
        {
            ByteString key = desired.KeyAt(write.Index);
            if (desired.ValueAt(write.Index) is not { } value
                || (known ?? (new KubernetesObject(value).IsStored ? await FindRootAsync(key) : null)) is not { } root)
            {
                _others.Add(write);
                continue;
            }

            HasControllers |= root.IsInUse;
            var item = new StoredObject(root, key, value);
            hazards.TryAdd(root, new(kv, root));
            if (await hazards[root].FindAsync(item, value) is { } hazard)
            {
                Hazards.Add(hazard);
            }

            // An import into an empty cluster may have millions of objects, and no controller that needs an order.
            if (known is null && !root.IsInUse && !item.IsTerminating)
            {
                _others.Add(write);
            }
            else
            {
                (_objects[write], _rootOf[write.Index]) = (item, root);
            }
        }
    }

    /// <summary>Leaves out some objects, and returns their dependents, which are left out too.</summary>
    public List<StoredObject> Remove(IEnumerable<StoredObject> objects)
    {
        List<StoredObject> dependents = [];
        for (HashSet<StoredObject> next = [.. objects]; next.Count > 0; dependents.AddRange(next))
        {
            _objects.Where(write => next.Contains(write.Value)).ToList().ForEach(write => _objects.Remove(write.Key));
            var removed = new OwnerIndex(next);
            next = [.. _objects.Values.Where(item => removed.OwnersOf(item).Any())];
        }

        return dependents;
    }

    /// <summary>Returns all writes in the order that Kubernetes needs.</summary>
    public List<List<PlannedWrite>> Stages() =>
        [.. WriteOrder.Stages(_objects).Prepend(_others).Where(static stage => stage.Count > 0)];

    /// <summary>Gives the controllers time to see one stage before the next.</summary>
    public Task PauseAsync(TimeProvider clock, TimeSpan? length = null, CancellationToken cancellation = default) =>
        HasControllers ? Task.Delay(length ?? WriteOrder.Pause, clock, cancellation) : Task.CompletedTask;

    /// <summary>Reads keys back once the controllers have reacted, and describes those that did not stay.</summary>
    public async Task<List<string>> CheckAsync(IReadOnlyList<PlannedWrite> written, TimeProvider clock)
    {
        PlannedWrite[] lasting = [.. written.Where(write => _objects.GetValueOrDefault(write)?.IsGenerated != true)];
        long newest = 0, before = -1;
        List<string> losses = [];
        for (int waits = 0; newest != before && losses.Count == 0 && waits < (HasControllers ? MaxWaits : 1); waits++)
        {
            await (HasControllers && waits > 0 ? Task.Delay(Quiet, clock) : Task.CompletedTask);
            before = newest;
            foreach (PlannedWrite[] batch in kv.Batches(lasting, write => desired.SizeAt(write.Index)))
            {
                KeyValue?[] now = await kv.ReadAsync([.. batch.Select(write =>
                    new RangeRequest { Key = desired.KeyAt(write.Index), KeysOnly = !_objects.ContainsKey(write) })]);
                newest = Math.Max(newest, now.Max(static pair => pair?.ModRevision ?? 0));
                losses.AddRange(batch.Zip(now, LossOf).OfType<string>());
            }
        }

        return losses;
    }

    /// <summary>Any other key may be changed again, because that is what its clients do.</summary>
    private string? LossOf(PlannedWrite write, KeyValue? now)
    {
        StoredObject? wanted = _objects.GetValueOrDefault(write);
        StoredObject? found = wanted is null || now is null ? null : new(_rootOf[write.Index], now.Key, now.Value);
        string? problem = now is null ? "was deleted again"
            : found is null || StoredObject.IsTransient(found.Path) ? null
            : found.IsTerminating && !wanted!.IsTerminating ? "is being deleted again"
            : found.Content != wanted!.Content || !found.IsSameAs(wanted) ? "was changed again"
            : null;
        return problem is null ? null : $"{desired.KeyAt(write.Index).ToStringUtf8()} {problem}";
    }

    private async Task<KubernetesRoot?> FindRootAsync(ByteString key)
    {
        // The keys of one resource share their root, and all but their last two parts.
        string[] parts = key.ToStringUtf8().Split('/');
        string directory = string.Join('/', parts[..Math.Max(Math.Min(3, parts.Length - 1), parts.Length - 2)]);
        if (!_roots.TryGetValue(directory, out KubernetesRoot? root))
        {
            root = _roots[directory] = await KubernetesRoot.FindAsync(kv, key);
        }

        return root ?? (key.Span.StartsWith(KubernetesRoot.Default.Prefix.Span) ? KubernetesRoot.Default : null);
    }
}
