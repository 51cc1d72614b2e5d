using System.Text;
using Google.Protobuf;

namespace Netcd.Restoring.Kubernetes;

/// <summary>Tells which keys belong to a namespace.</summary>
/// <param name="root">Where the API server stores its objects.</param>
/// <param name="name">The namespace.</param>
internal sealed class KubernetesNamespace(KubernetesRoot root, string name)
{
    private readonly byte[] _directory = Encoding.UTF8.GetBytes(name + "/");

    public KubernetesRoot Root => root;

    public string Name => name;

    /// <summary>The key of the namespace's own object.</summary>
    public ByteString Key { get; } = root.NamespaceKey(name);

    public bool Contains(ReadOnlySpan<byte> key) => key.SequenceEqual(Key.Span)
        || (DirectoryOf(key) is { IsEmpty: false } resource && key[resource.Length..].StartsWith(_directory));

    /// <inheritdoc cref="KubernetesRoot.DirectoryOf"/>
    public ReadOnlySpan<byte> DirectoryOf(ReadOnlySpan<byte> key) => root.DirectoryOf(key);

    /// <summary>Returns the prefix of the namespace's objects in the directory of a resource.</summary>
    public ByteString PrefixIn(ReadOnlySpan<byte> directory) => ByteString.CopyFrom([.. directory, .. _directory]);
}
