using Google.Protobuf;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Transfer;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Past;

/// <summary>Decides which objects of a deleted namespace are restored, and in which order.</summary>
/// <param name="kv">Reads the cluster's present state.</param>
/// <param name="space">The namespace.</param>
/// <param name="values">Receives the values.</param>
/// <param name="warn">Receives a line for each object that is left out or needs attention.</param>
internal sealed class NamespacePlan(BulkKv kv, KubernetesNamespace space, ValueSpool values, Action<string> warn)
{
    private const string Services = "services/specs";

    private readonly LeaseRule _leases = new(kv);
    private readonly OwnerOrder _owners = new();
    private readonly List<(Tombstone Key, long Offset)> _objects = [];
    private Dictionary<string, ByteString>? _allocations;
    private string? _uid;

    /// <summary>Whether events and expired leases are restored too.</summary>
    public required bool IncludesExpired { get; init; }

    public required DateTimeOffset Now { get; init; }

    /// <summary>The number of events and expired leases that are left out.</summary>
    public int Expired { get; private set; }

    /// <summary>The number of Services that are left out, because another has their address or node port.</summary>
    public int Conflicts { get; private set; }

    /// <summary>The number of objects that are restored, but whose owners and addresses cannot be read.</summary>
    public int Unreadable { get; private set; }

    /// <summary>Whether any object has, or may have, an owner that is restored too.</summary>
    public bool HasOwners => _objects.Exists(item => _owners.LevelOf(item.Key.Key) > 0);

    /// <summary>Takes the objects that the namespace had.</summary>
    public async Task AddAsync(IAsyncEnumerable<KeyValue> objects)
    {
        await foreach (KeyValue[] batch in objects.Chunk(16))
        {
            foreach ((KeyValue pair, long current) in batch.Zip(await kv.RevisionsAsync(batch.Select(p => p.Key))))
            {
                await AddAsync(pair, exists: current != 0);
            }
        }
    }

    /// <summary>
    /// Returns the objects in stages, each after the stages with its owners. The namespace comes last, because
    /// Kubernetes refuses new objects in a namespace that does not exist. Controllers therefore cannot replace a
    /// ReplicaSet, a pod or the default ServiceAccount that is still to come.
    /// </summary>
    public List<(Tombstone Key, long Offset)>[] Stages()
    {
        int own = _owners.IsOwner(_uid) ? -1 : int.MaxValue;
        return
        [
            .. _objects.GroupBy(item => item.Key.Key == space.Key ? own : _owners.LevelOf(item.Key.Key))
                .OrderBy(static stage => stage.Key).Select(static stage => stage.ToList()),
        ];
    }

    private static string NameOf(ByteString key) => TerminalText.Printable(key.ToStringUtf8());

    private async Task AddAsync(KeyValue pair, bool exists)
    {
        var content = new KubernetesObject(pair.Value);
        string resource = space.ResourceOf(pair.Key);
        (long lease, bool isExpired) = await _leases.ResolveAsync(pair.Key, pair.Lease);
        if (exists || content.IsTerminating)
        {
            warn($"Skipped {NameOf(pair.Key)}: {(exists ? "it exists again" : "it was already being deleted")}.");
        }
        else if (!IncludesExpired
            && (isExpired || resource == "events" || (resource == "leases" && content.HasExpired(Now))))
        {
            Expired++;
        }
        else if (resource == Services && await FindConflictAsync(pair.Key, content) is { } conflict)
        {
            Conflicts++;
            warn($"Skipped {NameOf(pair.Key)}: {conflict}.");
        }
        else
        {
            _uid = pair.Key == space.Key ? content.Uid : _uid;
            Unreadable += content.IsReadable ? 0 : 1;
            _owners.Add(pair.Key, resource, content);
            var key = new Tombstone(pair.Key, pair.ModRevision, pair.Value.Length, lease, TombstoneState.Restorable);
            _objects.Add((key, values.Add(pair.Value.Span)));
            if (resource == "persistentvolumeclaims" && content.VolumeName is { } volume)
            {
                await CheckVolumeAsync(pair.Key, volume);
            }
        }
    }

    private async Task CheckVolumeAsync(ByteString claim, string volume)
    {
        RangeResponse found = await kv.GetAsync(new() { Key = space.Below($"persistentvolumes/{volume}") });
        if (found.Kvs is not [var pair] || new KubernetesObject(pair.Value).IsTerminating)
        {
            warn($"Warning: the volume {TerminalText.Printable(volume)} of {NameOf(claim)} was deleted. Its data is "
                + "not in etcd, so the claim will be Lost.");
        }
    }

    /// <summary>Restoring such a Service would take traffic away from the one that has its address now.</summary>
    private async Task<string?> FindConflictAsync(ByteString key, KubernetesObject service)
    {
        if (!service.IsReadable)
        {
            warn($"Warning: {NameOf(key)} is encrypted. Check that no other Service has its address or node ports.");
            return null;
        }

        if (_allocations is null)
        {
            _allocations = [];
            await foreach (var page in new PrefixScan(kv, space.Below(Services + "/")).PagesAsync(keysOnly: false))
            {
                foreach (KeyValue other in page)
                {
                    new KubernetesObject(other.Value).Allocations.ToList().ForEach(a => _allocations[a] = other.Key);
                }
            }
        }

        string[] taken =
        [
            .. service.Allocations.Where(_allocations.ContainsKey)
                .Select(allocation => $"its {TerminalText.Printable(allocation)} now belongs to "
                    + NameOf(_allocations[allocation])),
        ];
        return taken.Length > 0 ? string.Join(", and ", taken) : null;
    }
}
