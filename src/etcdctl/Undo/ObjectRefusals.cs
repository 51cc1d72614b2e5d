using Google.Protobuf;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;

namespace Netcd.Etcdctl.Undo;

/// <summary>Refuses an undo whose objects would not stay, and leaves out those that the rest does not need.</summary>
/// <param name="request">The command.</param>
/// <param name="history">The changes.</param>
/// <param name="writer">Has the plan.</param>
/// <param name="start">The first revision of the mishap.</param>
/// <param name="warn">Receives a line for each object that is left out or needs attention.</param>
internal sealed class ObjectRefusals(
    UndoRequest request, ObjectHistory history, UndeleteWriter writer, long start, Action<string> warn)
{
    /// <summary>The step that makes the garbage collector forget the deleted owners.</summary>
    public const string Restart = "restart kube-controller-manager, wait until its lease has a new holder";

    private const int MaxListed = 10;

    private readonly KubernetesRoot _root = history.Root!;
    private readonly ObjectWrites _writes = writer.Writes;
    private readonly Dictionary<ByteString, KeyValue?> _live = [];
    private Dictionary<ByteString, int> _planned = [];

    /// <summary>The keys that the user has selected, as opposed to their consequences.</summary>
    public required IReadOnlySet<ByteString> Selected { get; init; }

    /// <summary>The keys that keep a different value.</summary>
    public required IReadOnlySet<ByteString> Different { get; init; }

    /// <summary>The number of objects that do not come back whole, although the rest is restored.</summary>
    public int Incomplete { get; private set; }

    /// <summary>Whether the garbage collector may remember owners that the restored objects name.</summary>
    public bool MayRememberOwners { get; private set; }

    /// <exception cref="CommandException">The undo is refused.</exception>
    public async Task ApplyAsync()
    {
        IndexPlan();
        await LeaveOutAsync();
        IndexPlan();
        await RequireOwnersAsync();
        foreach (StoredObject claim in _writes.Objects.Values.Where(static item => item.Volume is not null))
        {
            if (await ValueAfterAsync(new(BuiltInResource.Volumes, "", claim.Volume!)) is null)
            {
                Incomplete++;
                Warn($"The volume {claim.Volume} of {claim.Key.ToStringUtf8()} was deleted. Its data is not in etcd, "
                    + "so the claim will be Lost. If the disk still exists, restore the volume with --k8s-object.");
            }
        }
    }

    private static CommandException Refusal(string problem, string step) =>
        new(ExitCode.Error, $"{TerminalText.Printable(problem)}. Nothing was restored. {step}");

    private void Warn(string line) => warn(TerminalText.Printable(line));

    private void IndexPlan() => _planned = _writes.Objects.ToDictionary(it => it.Value.Key, it => it.Key.Index);

    private async Task<KeyValue?> ReadAsync(ObjectPath path)
    {
        ByteString key = _root.KeyOf(path);
        return _live.TryGetValue(key, out KeyValue? pair)
            ? pair
            : _live[key] = (await writer.Kv.GetAsync(new() { Key = key })).Kvs.FirstOrDefault();
    }

    /// <summary>Returns the value that an object has once the plan is written, or null.</summary>
    private async Task<ByteString?> ValueAfterAsync(ObjectPath path) =>
        _planned.TryGetValue(_root.KeyOf(path), out int index)
            ? writer.Keys.ValueAt(index)
            : (await ReadAsync(path))?.Value;

    private async Task LeaveOutAsync()
    {
        List<StoredObject> left = [];
        foreach (Hazard hazard in _writes.Hazards)
        {
            Incomplete++;
            left.Add(hazard.Object);
            Warn($"Skipped {hazard}.");
        }

        foreach ((PlannedWrite write, StoredObject item) in _writes.Objects)
        {
            // Kubernetes deletes a volume that it does not retain together with its data.
            bool isWiped = item.Path.Resource == BuiltInResource.Volumes && write.ModRevision == 0
                && !Selected.Contains(item.Key) && !new KubernetesObject(writer.Keys.ValueAt(write.Index)).IsRetained;
            if (isWiped || !await HasHomeAsync(item) || await IsReplacedByControllerAsync(item))
            {
                left.Add(item);
            }
        }

        foreach (StoredObject dependent in _writes.Remove(left).Where(static item => !item.IsGenerated))
        {
            Warn($"Skipped {dependent.Key.ToStringUtf8()}: its owner is not restored.");
        }
    }

    /// <summary>In a namespace that exists, the controllers make these before the old ones could be written.</summary>
    private async Task<bool> IsReplacedByControllerAsync(StoredObject item) =>
        item is { IsGenerated: true, IsEncrypted: false } && history.At(item.Key)?.IsGenerated != false
        && item.Path.Resource is "pods" or "endpointslices" or BuiltInResource.Endpoints
        && !(Selected.Contains(item.Key) && request.Selection is { IsPrefix: false } or { Object: not null })
        && await ReadAsync(new(BuiltInResource.Namespaces, "", item.Path.Namespace)) is not null;

    /// <summary>Returns whether the namespace and the definition of an object will be there.</summary>
    private async Task<bool> HasHomeAsync(StoredObject item)
    {
        ObjectPath[] homes =
        [
            new(BuiltInResource.Namespaces, "", item.Path.Resource.Length > 0 ? item.Path.Namespace : ""),
            new(BuiltInResource.Definitions, "", item.Path.Definition ?? ""),
        ];
        foreach (ObjectPath home in homes.Where(static home => home.Name.Length > 0))
        {
            ByteString key = _root.KeyOf(home);
            KubernetesObject? content = await ValueAfterAsync(home) is { } value ? new(value) : null;
            string name = $"{ObjectName.Of(home)}";
            if (Different.Contains(key) && content is { IsTerminating: true } or { IsEncrypted: true })
            {
                throw Refusal(
                    $"{name} {(content.Value.IsEncrypted ? "is encrypted, and may still be" : "is still")} "
                    + "Terminating, so Kubernetes would delete the objects again",
                    $"Wait until it is gone, or stop its deletion with:{request.Command(start, overwrites: true)}");
            }

            bool isNeeded =
                home.Resource == BuiltInResource.Namespaces ? _root.IsInUse : history.LossesOf(key).Count > 0;
            if (isNeeded && content is null or { IsTerminating: true })
            {
                string problem = $"{item.Key.ToStringUtf8()} needs {name}, which is deleted";
                if (Selected.Contains(item.Key) && (request.IsNamed || !request.Selection.IsPrefix))
                {
                    throw Refusal(problem, $"Restore that first with:{request.CommandFor(_root, home)}");
                }

                Incomplete += Selected.Contains(item.Key) ? 1 : 0;
                Warn($"Skipped {problem}.");
                return false;
            }
        }

        return true;
    }

    private async Task RequireOwnersAsync()
    {
        var orphans = new GarbageCollector(history, [.. _writes.Objects.Values], start - 1).Orphans().ToList();
        if (orphans.Find(static it => !it.Dependent.IsGenerated) is ({ } dependent, { } owner))
        {
            bool isRecreated = history.At(owner.Key) is not null;
            throw Refusal(
                $"Kubernetes would delete {dependent.Key.ToStringUtf8()}, because its owner {owner.Key.ToStringUtf8()} "
                + (isRecreated ? "was created again with another UID" : "is deleted"),
                isRecreated && !request.Overwrites && Selected.Contains(owner.Key)
                    ? $"To restore the earlier owner too, run:{request.Command(start, overwrites: true)}"
                    : $"Restore the owner with:{request.CommandFor(_root, owner.Path)}");
        }

        _writes.Remove(orphans.Select(static it => it.Dependent));
        var collector = new GarbageCollector(history, [.. _writes.Objects.Values], start - 1);
        bool? hasRestarted = collector.HasRestarted;
        MayRememberOwners = hasRestarted != true;
        List<StoredObject> endangered = hasRestarted == true ? []
            : await collector.EndangeredAsync(name => ValueAfterAsync(new(BuiltInResource.Definitions, "", name)));
        string names = string.Join(", ", endangered.Take(MaxListed).Select(static item => item.Key.ToStringUtf8()));
        string problem = $"the garbage collector remembers deleted owners, and may delete {endangered.Count} of the "
            + $"objects again: {names}{(endangered.Count > MaxListed ? ", …" : "")}";
        if (endangered.Count > 0 && hasRestarted == false)
        {
            throw Refusal(problem, $"To clear that memory, {Restart}, and run:{request.Command(start)}");
        }

        if (endangered.Count > 0)
        {
            Warn($"Warning: unless kube-controller-manager has restarted since the deletion, {problem}.");
        }
    }
}
