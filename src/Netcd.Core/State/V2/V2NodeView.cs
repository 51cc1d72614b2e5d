namespace Netcd.Core.State.V2;

/// <summary>A node as clients see it in an event. Immutable.</summary>
internal sealed class V2NodeView
{
    /// <summary>The characters of a value that are written in one step.</summary>
    internal const int StepLength = 4 << 10;

    private IReadOnlyList<V2NodeView>? _nodes;

    /// <summary>Full path, with the namespace prefix.</summary>
    public required string Key { get; init; }

    /// <summary>Value of a file; null for directories and for what delete and expire leave.</summary>
    public string? Value { get; init; }

    /// <summary>Whether it is a directory.</summary>
    public bool IsDirectory { get; init; }

    /// <summary>When it expires (<see cref="V2Time"/>), or <see cref="V2Time.Never"/>.</summary>
    public long ExpireAt { get; init; } = V2Time.Never;

    /// <summary>Seconds left when the event was made; 0 when permanent or over.</summary>
    public long Ttl { get; init; }

    /// <summary>Children of a listed directory in byte order of their names, hidden ones left out; empty otherwise.</summary>
    public IReadOnlyList<V2NodeView> Nodes
    {
        get => _nodes ??= Children is null ? [] : [.. Children];
        init => Children = _nodes = value;
    }

    /// <summary>Store index of the last change.</summary>
    public ulong ModifiedIndex { get; init; }

    /// <summary>Store index of the creation.</summary>
    public ulong CreatedIndex { get; init; }

    /// <summary>The same as <see cref="Nodes"/>, but made as they are enumerated. It is null if not listed.</summary>
    internal IEnumerable<V2NodeView>? Children { get; init; }

    /// <summary>Whether the node is written in one step.</summary>
    internal bool IsSmall => Children is null && Value is not { Length: > StepLength };

    /// <summary>Writes the node as etcd does; <paramref name="prefix"/> is cut from every key.</summary>
    public void WriteTo(GoJsonWriter json, string prefix)
    {
        if (IsSmall)
        {
            WriteKey(json, prefix, Key);
            WriteFields(json, Value, IsDirectory, ExpireAt, Ttl);
            WriteTail(json, ModifiedIndex, CreatedIndex);
            return;
        }

        foreach (bool _ in WriteInSteps(json, prefix))
        {
        }
    }

    /// <summary>Does the same as <see cref="WriteTo"/>, and writes one node or part of a value in each step.</summary>
    internal IEnumerable<bool> WriteInSteps(GoJsonWriter json, string prefix)
    {
        // Directories may be nested more deeply than recursion would allow.
        var open = new Stack<(V2NodeView Directory, IEnumerator<V2NodeView?> Children)>();
        for (V2NodeView? node = this; node is not null || open.Count > 0; node = NextIn(open, json))
        {
            if (node is not null)
            {
                WriteKey(json, prefix, node.Key);
                if (node.Value is { } value)
                {
                    json.Name("value"u8);
                    for (int at = 0; json.TryContinueString(value, ref at, StepLength);)
                    {
                        yield return true;
                    }
                }

                WriteFields(json, value: null, node.IsDirectory, node.ExpireAt, node.Ttl);
                if (node.Children is { } children && children.Any())
                {
                    json.Name("nodes"u8);
                    json.BeginArray();
                    IEnumerable<V2NodeView?> steps = (children as V2Listing)?.WriteSmallFiles(json, prefix) ?? children;
                    open.Push((node, steps.GetEnumerator()));
                }
                else
                {
                    WriteTail(json, node.ModifiedIndex, node.CreatedIndex);
                }
            }

            yield return true;
        }
    }

    /// <summary>The same node, without children, with its key below a directory.</summary>
    internal V2NodeView Below(string directory) => new()
    {
        Key = directory + Key,
        Value = Value,
        IsDirectory = IsDirectory,
        ExpireAt = ExpireAt,
        Ttl = Ttl,
        ModifiedIndex = ModifiedIndex,
        CreatedIndex = CreatedIndex,
    };

    /// <summary>Writes a file that stays as it is, without a view of it.</summary>
    internal static void WriteFile(GoJsonWriter json, string prefix, ReadOnlySpan<char> key, V2Node file, long now)
    {
        WriteKey(json, prefix, key);
        WriteFields(json, file.Value, isDirectory: false, file.ExpireAt, file.RemainingSeconds(now));
        WriteTail(json, file.ModifiedIndex, file.CreatedIndex);
    }

    /// <summary>Closes the directories that have no more children, and returns the next node to write, if any.</summary>
    private static V2NodeView? NextIn(
        Stack<(V2NodeView Directory, IEnumerator<V2NodeView?> Children)> open, GoJsonWriter json)
    {
        for (; open.TryPeek(out var top); open.Pop())
        {
            if (top.Children.MoveNext())
            {
                return top.Children.Current;
            }

            json.EndArray();
            WriteTail(json, top.Directory.ModifiedIndex, top.Directory.CreatedIndex);
        }

        return null;
    }

    private static void WriteKey(GoJsonWriter json, string prefix, ReadOnlySpan<char> path)
    {
        json.BeginObject();
        ReadOnlySpan<char> key = path.StartsWith(prefix, StringComparison.Ordinal) ? path[prefix.Length..] : path;
        if (!key.IsEmpty)
        {
            json.Name("key"u8);
            json.String(key);
        }
    }

    private static void WriteFields(GoJsonWriter json, string? value, bool isDirectory, long expireAt, long ttl)
    {
        if (value is not null)
        {
            json.Name("value"u8);
            json.String(value);
        }

        if (isDirectory)
        {
            json.Name("dir"u8);
            json.Boolean(true);
        }

        if (expireAt != V2Time.Never)
        {
            json.Name("expiration"u8);
            json.Time(expireAt);
        }

        if (ttl != 0)
        {
            json.Name("ttl"u8);
            json.Number(ttl);
        }
    }

    private static void WriteTail(GoJsonWriter json, ulong modifiedIndex, ulong createdIndex)
    {
        if (modifiedIndex != 0)
        {
            json.Name("modifiedIndex"u8);
            json.Number(modifiedIndex);
        }

        if (createdIndex != 0)
        {
            json.Name("createdIndex"u8);
            json.Number(createdIndex);
        }

        json.EndObject();
    }
}
