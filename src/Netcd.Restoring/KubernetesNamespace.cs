using System.Text;
using Google.Protobuf;

namespace Netcd.Restoring;

/// <summary>
/// Tells which keys belong to a namespace. The API server stores an object at <c>RESOURCE/NAMESPACE/NAME</c>, or at
/// <c>RESOURCE/NAME</c> if it has no namespace. A resource has two levels below <c>services</c> and below an API
/// group, which always has a dot.
/// </summary>
/// <param name="root">The <c>--etcd-prefix</c> of the API server, with a final slash.</param>
/// <param name="name">The namespace.</param>
internal sealed class KubernetesNamespace(ByteString root, string name)
{
    private readonly byte[] _directory = Encoding.UTF8.GetBytes(name + "/");

    public string Name => name;

    /// <summary>The key of the namespace's own object.</summary>
    public ByteString Key { get; } =
        ByteString.CopyFrom([.. root.Span, .. Encoding.UTF8.GetBytes($"namespaces/{name}")]);

    /// <summary>Returns a key or prefix below the root.</summary>
    public ByteString Below(string path) => ByteString.CopyFrom([.. root.Span, .. Encoding.UTF8.GetBytes(path)]);

    public bool Contains(ReadOnlySpan<byte> key) => key.SequenceEqual(Key.Span)
        || (DirectoryOf(key) is { IsEmpty: false } resource && key[resource.Length..].StartsWith(_directory));

    /// <summary>Returns the start of a key up to and including its resource, or nothing if it has none.</summary>
    public ReadOnlySpan<byte> DirectoryOf(ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<byte> path = key.StartsWith(root.Span) ? key[root.Length..] : [];
        ReadOnlySpan<byte> first = path[..(path.IndexOf((byte)'/') + 1)];
        if (!first.Contains((byte)'.') && !first.SequenceEqual("services/"u8))
        {
            return first.IsEmpty ? [] : key[..(root.Length + first.Length)];
        }

        int second = path[first.Length..].IndexOf((byte)'/') + 1;
        return second == 0 ? [] : key[..(root.Length + first.Length + second)];
    }

    /// <summary>Returns the resource of a key, such as <c>pods</c> or <c>services/specs</c>.</summary>
    public string ResourceOf(ByteString key) =>
        DirectoryOf(key.Span) is [.. var path, _] ? Encoding.UTF8.GetString(path[root.Length..]) : "";

    /// <summary>Returns the prefix of the namespace's objects in the directory of a resource.</summary>
    public ByteString PrefixIn(ReadOnlySpan<byte> directory) => ByteString.CopyFrom([.. directory, .. _directory]);
}
