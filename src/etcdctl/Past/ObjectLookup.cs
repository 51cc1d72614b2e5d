using Google.Protobuf;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;

namespace Netcd.Etcdctl.Past;

/// <summary>Finds the key of the object in <c>--k8s-object</c> among the keys that exist or have existed.</summary>
internal sealed class ObjectLookup(KeySelection selection, KeyTimelines timelines)
{
    private const int MaxListed = 10;

    private readonly ObjectName _name = selection.Object!;
    private readonly KubernetesRoot _root = selection.Root!;

    /// <summary>Returns the directories of the resources that the kind may mean.</summary>
    public HashSet<string> Resources() => _name.BuiltIn is { } known ? [known.Directory] :
    [
        .. from key in timelines.Keys
           let path = _root.PathOf(key.Span)
           where path.Resource == BuiltInResource.Definitions
           let parts = path.Name.Split('.', 2)
           let definition = timelines.NewestFirst(key).FirstOrDefault(static pair => pair.Version > 0)
           where parts.Length == 2 && _name.IsCalled(
               new KubernetesObject(definition?.Value ?? ByteString.Empty).DefinedNames.Append(parts[0]), parts[1])
           select $"{parts[1]}/{parts[0]}",
    ];

    /// <summary>As in kubectl, an object without a namespace is found whatever namespace is given.</summary>
    public bool HasName(ByteString key) => _root.PathOf(key.Span) is var path && path.Name == _name.Name
        && (selection.Namespace is null || path.Namespace.Length == 0 || path.Namespace == selection.Namespace.Name);

    /// <summary>Returns the key, or null if there is none.</summary>
    /// <exception cref="CommandException">There are several.</exception>
    public ByteString? Find()
    {
        HashSet<string> resources = Resources();
        ByteString[] found =
            [.. timelines.Keys.Where(key => HasName(key) && resources.Contains(_root.PathOf(key.Span).Resource))];
        IEnumerable<string> names = found.Order(KeySelection.KeyOrder).Take(MaxListed)
            .Select(static key => TerminalText.Printable(key.ToStringUtf8()));
        return found.Length <= 1 ? found.FirstOrDefault() : throw CommandException.BadArguments(
            $"{_name} fits {found.Length} objects: {string.Join(", ", names)}. Add --k8s-namespace, or give the kind "
            + "with its API group");
    }
}
