namespace Netcd.Core.State.V2;

/// <summary>The key space at one index. Immutable; any thread.</summary>
internal sealed class V2View
{
    internal V2View(V2Node root, ulong index)
    {
        Root = root;
        Index = index;
    }

    /// <summary>Store index this view stands at.</summary>
    public ulong Index { get; }

    internal V2Node Root { get; }

    /// <summary>Whether clients of the v2 API keep anything here.</summary>
    public bool HoldsKeys => Get(V2Path.KeysPrefix, recursive: false, now: 0).Event?.Node is { Nodes.Count: > 0 };

    /// <summary>Whether authentication of the v2 API is enabled.</summary>
    public bool HasUsers => ValueOf("/2/enabled") == "true";

    /// <summary>Reads a node, for a directory with its children (all levels when <paramref name="recursive"/>), sorted, hidden ones left out.</summary>
    /// <param name="path">Full path with namespace.</param>
    /// <param name="recursive">Whole subtree.</param>
    /// <param name="now">For the TTLs shown.</param>
    public V2Result Get(string path, bool recursive, long now)
    {
        string[] components = V2Path.Components(path);
        V2Node? node = V2Tree.Find(Root, components, out V2ErrorCode error, out string cause);
        if (node is null)
        {
            return V2Result.Of(error, cause, Index);
        }

        return V2Result.Of(new V2Event
        {
            Action = V2Action.Get,
            Node = V2Listing.List(node, path, V2Path.Clean(path), recursive, now),
            EtcdIndex = Index,
        });
    }

    /// <summary>Writes what <see cref="Get"/> finds when that is a file, as an answer to a client.</summary>
    /// <param name="path">Full path with namespace.</param>
    /// <param name="now">For the TTL shown.</param>
    /// <param name="json">Where to.</param>
    /// <param name="prefix">Cut from the key.</param>
    /// <param name="maxLength">A value with more characters counts as no file.</param>
    /// <returns>False when there is no file; nothing was written.</returns>
    public bool TryWriteFile(string path, long now, GoJsonWriter json, string prefix, int maxLength)
    {
        if (V2Tree.Find(Root, V2Path.Components(path)) is not { IsDirectory: false } file
            || file.Value.Length > maxLength)
        {
            return false;
        }

        V2Event.WriteRead(json, prefix, path, file, now);
        return true;
    }

    /// <summary>The value of a file, or null when there is none.</summary>
    public string? ValueOf(string path) =>
        V2Tree.Find(Root, V2Path.Components(path)) is { IsDirectory: false } file ? file.Value : null;

    /// <summary>Names of the children of a directory in byte order, hidden ones left out; none when there is no such directory.</summary>
    public IReadOnlyList<string> NamesIn(string path)
    {
        var names = new List<string>();
        foreach (string name in V2Tree.Find(Root, V2Path.Components(path))?.Children?.Keys ?? [])
        {
            if (!name.StartsWith('_'))
            {
                names.Add(name);
            }
        }

        return names;
    }
}
