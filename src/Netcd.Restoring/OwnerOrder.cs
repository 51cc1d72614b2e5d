using Google.Protobuf;

namespace Netcd.Restoring;

/// <summary>Orders Kubernetes objects after their owners, because one without its owner is deleted.</summary>
internal sealed class OwnerOrder
{
    /// <summary>The deepest level that is guessed for an encrypted object.</summary>
    private const int DeepestGuess = 3;

    /// <summary>Ends a cycle of owners.</summary>
    private const int MaxLevel = 16;

    private readonly Dictionary<ByteString, Node> _byKey = [];
    private readonly Dictionary<string, Node> _byUid = [];
    private bool _hasUnreadable;

    public void Add(ByteString key, string resource, KubernetesObject content)
    {
        var node = new Node(content.OwnerUids) { Level = content.IsReadable ? null : Guess(resource) };
        _byKey[key] = _byUid[content.Uid ?? ""] = node;
        _hasUnreadable |= !content.IsReadable;
    }

    /// <summary>Returns whether any object names this one as its owner.</summary>
    public bool IsOwner(string? uid) => uid is not null && _byKey.Values.Any(node => node.Owners.Contains(uid));

    /// <summary>Returns a level above that of each owner. Call it after all objects are added.</summary>
    public int LevelOf(ByteString key) => LevelOf(_byKey[key], 0);

    private static int Guess(string resource) => resource switch
    {
        "pods" or "secrets" => DeepestGuess,
        "replicasets" or "jobs" or "controllerrevisions" or "endpointslices" => 2,
        _ => resource.Contains('.') ? 0 : 1,
    };

    // An owner that is not among the objects is either outside the namespace or encrypted.
    private int LevelOf(Node node, int depth) => node.Level ??= depth == MaxLevel ? 0 : node.Owners
        .Select(uid => _byUid.TryGetValue(uid, out Node? owner) ? LevelOf(owner, depth + 1) + 1
            : _hasUnreadable ? DeepestGuess + 1
            : 0)
        .DefaultIfEmpty().Max();

    private sealed record Node(List<string> Owners)
    {
        public int? Level { get; set; }
    }
}
