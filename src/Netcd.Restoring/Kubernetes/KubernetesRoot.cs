using System.Text;
using Google.Protobuf;

namespace Netcd.Restoring.Kubernetes;

/// <summary>What the key of an object says about it.</summary>
/// <param name="Resource">The directory, such as <c>pods</c> or <c>example.com/carts</c>, or an empty string.</param>
/// <param name="Namespace">The namespace, or an empty string if it has none.</param>
/// <param name="Name">The name.</param>
internal readonly record struct ObjectPath(string Resource, string Namespace, string Name)
{
    /// <summary>The name of the CustomResourceDefinition that such a resource would have, or null.</summary>
    public string? Definition =>
        Resource.Split('/') is [var group, var plural] && group.Contains('.') ? $"{plural}.{group}" : null;
}

/// <summary>
/// The keys of one API server. It stores an object at <c>RESOURCE/NAMESPACE/NAME</c>, or at <c>RESOURCE/NAME</c> if it
/// has no namespace. A resource has two levels below <c>services</c> and below an API group, which always has a dot.
/// </summary>
/// <param name="Prefix">The <c>--etcd-prefix</c> of the API server, with a final slash.</param>
internal sealed record KubernetesRoot(ByteString Prefix)
{
    private const int MaxDepth = 8;

    public static KubernetesRoot Default { get; } = new(ByteString.CopyFromUtf8("/registry/"));

    /// <summary>Whether an API server is known to use the prefix, so that controllers may react to a write.</summary>
    public bool IsInUse { get; init; }

    /// <summary>Returns the root that the user means with a prefix, which may also name a resource.</summary>
    public static KubernetesRoot Of(ByteString prefix)
    {
        ReadOnlySpan<byte> usual = Default.Prefix.Span;
        string first = prefix.Span.StartsWith(usual) ? prefix.ToStringUtf8()[usual.Length..].Split('/')[0] : "";
        return usual.StartsWith(prefix.Span) || first.Contains('.') || BuiltInResource.IsDirectory(first)
            ? Default
            : new(ByteString.CopyFrom([.. prefix.Span.TrimEnd((byte)'/'), (byte)'/']));
    }

    /// <summary>Returns the likely root of an object, which is the first directory of its key.</summary>
    public static KubernetesRoot GuessFor(ByteString key) =>
        new(ByteString.CopyFrom(key.Span[..(key.Span[1..].IndexOf((byte)'/') is >= 0 and var end ? end + 2 : 0)]));

    /// <summary>Returns the innermost root above a key that has the namespace of every cluster, or null.</summary>
    public static async Task<KubernetesRoot?> FindAsync(BulkKv kv, ByteString key)
    {
        byte[] path = [.. key.Span, (byte)'/'];
        IEnumerable<KubernetesRoot> above = Enumerable.Range(1, path.Length).Where(end => path[end - 1] == '/')
            .Take(MaxDepth).Reverse().Select(end => new KubernetesRoot(ByteString.CopyFrom(path, 0, end)));
        foreach (KubernetesRoot root in Default.Prefix.Span.StartsWith(key.Span) ? above.Append(Default) : above)
        {
            try
            {
                if ((await kv.GetAsync(new() { Key = root.NamespaceKey("kube-system"), CountOnly = true })).Count > 0)
                {
                    return root with { IsInUse = true };
                }
            }
            catch (Rpc.RpcException e) when (e.Code == Rpc.RpcStatusCode.PermissionDenied)
            {
                // The user may not read this prefix, nor any above it.
                break;
            }
        }

        return null;
    }

    /// <summary>Returns a key or prefix below the root.</summary>
    public ByteString Below(string path) => ByteString.CopyFrom([.. Prefix.Span, .. Encoding.UTF8.GetBytes(path)]);

    public ByteString NamespaceKey(string name) => KeyOf(new(BuiltInResource.Namespaces, "", name));

    public ByteString KeyOf(ObjectPath path) =>
        Below($"{path.Resource}/{path.Namespace}{(path.Namespace.Length > 0 ? "/" : "")}{path.Name}");

    /// <summary>Returns the start of a key up to and including its resource, or nothing if it has none.</summary>
    public ReadOnlySpan<byte> DirectoryOf(ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<byte> path = key.StartsWith(Prefix.Span) ? key[Prefix.Length..] : [];
        ReadOnlySpan<byte> first = path[..(path.IndexOf((byte)'/') + 1)];
        if (!first.Contains((byte)'.') && !first.SequenceEqual("services/"u8))
        {
            return first.IsEmpty ? [] : key[..(Prefix.Length + first.Length)];
        }

        int second = path[first.Length..].IndexOf((byte)'/') + 1;
        return second == 0 ? [] : key[..(Prefix.Length + first.Length + second)];
    }

    /// <summary>Splits a key. One outside the root has no resource, but may have a namespace.</summary>
    public ObjectPath PathOf(ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<byte> directory = DirectoryOf(key);
        string resource = directory.IsEmpty ? "" : Encoding.UTF8.GetString(directory[Prefix.Length..^1]);
        string[] rest = Encoding.UTF8.GetString(key[directory.Length..]).Split('/');
        return new(resource, rest.Length > 1 ? rest[directory.IsEmpty ? ^2 : 0] : "", rest[^1]);
    }
}
