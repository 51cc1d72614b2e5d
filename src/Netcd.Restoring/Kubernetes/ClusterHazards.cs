using Google.Protobuf;
using Netcd.Protocol.Mvcc;

namespace Netcd.Restoring.Kubernetes;

/// <summary>A reason not to write an object.</summary>
/// <param name="Object">The object.</param>
/// <param name="Problem">What would go wrong, as a clause about the object.</param>
/// <param name="Remedy">The step that leads on, as a sentence without its period.</param>
internal sealed record Hazard(StoredObject Object, string Problem, string Remedy)
{
    /// <summary>Whether the other objects are of use without this one.</summary>
    public bool IsIsolated { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{Object.Key.ToStringUtf8()}: {Problem}. {Remedy}";
}

/// <summary>Finds the writes that would harm the objects which a cluster has now.</summary>
/// <param name="kv">Reads the cluster.</param>
/// <param name="root">Where the objects are.</param>
internal sealed class ClusterHazards(BulkKv kv, KubernetesRoot root)
{
    private readonly Dictionary<(string Resource, string Key), bool> _isRetired = [];
    private Dictionary<string, ByteString>? _allocations;

    /// <summary>Returns why a value must not be written, or null.</summary>
    public async Task<Hazard?> FindAsync(StoredObject item, ByteString value) =>
        await FindRetiredKeyAsync(item) ?? item.Path.Resource switch
        {
            BuiltInResource.Services => await FindTakenAllocationAsync(item, new(value)),
            BuiltInResource.Claims => await FindTakenVolumeAsync(item),
            _ => null,
        };

    private IAsyncEnumerable<KeyValue> LiveObjectsOf(string resource) =>
        new PrefixScan(kv, root.Below(resource + "/")).PagesAsync(keysOnly: false).SelectMany(static page => page);

    private async Task<KubernetesObject?> ReadAsync(ByteString key) =>
        (await kv.GetAsync(new() { Key = key })).Kvs is [var pair] ? new KubernetesObject(pair.Value) : null;

    /// <summary>One object that the API server cannot decrypt fails every list of its resource.</summary>
    private async Task<Hazard?> FindRetiredKeyAsync(StoredObject item)
    {
        (string resource, string key) = (item.Path.Resource, item.EncryptionKey);
        if (resource.Length == 0)
        {
            return null;
        }

        if (!_isRetired.TryGetValue((resource, key), out bool isRetired))
        {
            await foreach (KeyValue live in LiveObjectsOf(resource))
            {
                isRetired = new KubernetesObject(live.Value).EncryptionKey != key;
                if (!isRetired)
                {
                    break;
                }
            }

            _isRetired[(resource, key)] = isRetired;
        }

        string provider = item.IsEncrypted ? $"the key {key}" : "the provider identity";
        return !isRetired ? null : new(
            item,
            $"it needs {provider}, which no live object in {resource} uses. If the API server cannot decrypt it, "
            + $"nobody can list {resource}",
            $"Put {provider} first in the EncryptionConfiguration, restart the API servers, and write any object of "
            + "this kind. After the restore, rotate the key again");
    }

    /// <summary>Restoring such a Service would take traffic away from the one that has its address now.</summary>
    private async Task<Hazard?> FindTakenAllocationAsync(StoredObject item, KubernetesObject service)
    {
        if (_allocations is null)
        {
            _allocations = [];
            await foreach (KeyValue other in LiveObjectsOf(BuiltInResource.Services))
            {
                new KubernetesObject(other.Value).Allocations.ToList().ForEach(it => _allocations[it] = other.Key);
            }
        }

        string[] taken =
        [
            .. from allocation in service.Allocations
               let holder = _allocations.GetValueOrDefault(allocation, item.Key)
               where holder != item.Key
               select $"its {allocation} now belongs to {holder.ToStringUtf8()}",
        ];
        const string Remedy = "Move the other Service, or create this one again with kubectl; `etcdctl history KEY` "
            + "shows what it was";
        return taken.Length == 0 ? null : new(item, string.Join(", and ", taken), Remedy) { IsIsolated = true };
    }

    private async Task<Hazard?> FindTakenVolumeAsync(StoredObject claim)
    {
        if (await ReadVolumeAsync(claim.Volume) is { Claim: [_, ..] holder }
            && holder != $"{claim.Path.Namespace}/{claim.Path.Name}")
        {
            return new(
                claim,
                $"its volume {claim.Volume} now belongs to the claim {holder}",
                "Copy the data that you need from that claim into a new one")
            {
                IsIsolated = true,
            };
        }

        // Replacing a claim releases the volume that it has now.
        string? present = (await ReadAsync(claim.Key))?.VolumeName;
        return present == claim.Volume || await ReadVolumeAsync(present) is not { IsRetained: false } ? null : new(
            claim,
            $"it now has the volume {present}, whose data Kubernetes would delete",
            $"Keep that data with `kubectl patch pv {present} -p "
            + """'{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`""");
    }

    private async Task<KubernetesObject?> ReadVolumeAsync(string? name) =>
        name is null ? null : await ReadAsync(root.KeyOf(new(BuiltInResource.Volumes, "", name)));
}
