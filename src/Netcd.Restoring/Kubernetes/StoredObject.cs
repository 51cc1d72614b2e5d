using Google.Protobuf;

namespace Netcd.Restoring.Kubernetes;

/// <summary>What the rules need to know about one version of an object. It does not hold the value.</summary>
internal sealed class StoredObject
{
    private const string ReleasePrefix = "sh.helm.release.v1.";

    /// <summary>Reads an object. Without a root, the value is opaque, so that no rule of Kubernetes applies.</summary>
    public StoredObject(KubernetesRoot? root, ByteString key, ByteString value)
    {
        var content = new KubernetesObject(root is null ? ByteString.Empty : value);
        (Key, Path) = (key, root?.PathOf(key.Span) ?? new("", "", ""));
        (Uid, ApiVersion, Owners) = (content.Uid, content.ApiVersion, content.Owners);
        (IsEncrypted, EncryptionKey) = (content.IsEncrypted, content.EncryptionKey);
        Content = ObjectContent.HashOf(root is null ? ByteString.CopyFrom([0, .. value.Span]) : value, Path.Resource);
        IsTerminating = content.IsTerminating
            || (IsReleaseRecord && content.Label("status") is "uninstalling" or "uninstalled");
        Volume = Path.Resource == BuiltInResource.Claims ? content.VolumeName : null;
        Account = Path.Resource == BuiltInResource.Secrets
            ? content.Annotation("kubernetes.io/service-account.name")
            : null;
        Release = IsReleaseRecord ? ReleaseOf(Path)
            : content.Annotation("meta.helm.sh/release-name") is { } name
                ? $"{content.Annotation("meta.helm.sh/release-namespace")}/{name}"
            : null;
        IsGenerated = Path.Resource switch
        {
            "pods" or "replicasets" or "controllerrevisions" or "endpointslices" => IsEncrypted || Owners.Any(
                static owner => owner.Kind is "Deployment" or "ReplicaSet" or "ReplicationController" or "StatefulSet"
                    or "DaemonSet" or "Job" or "Service" or "Endpoints"),
            BuiltInResource.Endpoints => content.Label("endpoints.kubernetes.io/managed-by") is not null
                || content.Annotation("endpoints.kubernetes.io/last-change-trigger-time") is not null,
            "configmaps" => Path.Name == "kube-root-ca.crt",
            _ => content.Label("kube-aggregator.kubernetes.io/automanaged") is not null,
        };
    }

    public ByteString Key { get; }

    public ObjectPath Path { get; }

    public string? Uid { get; }

    public string? ApiVersion { get; }

    public OwnerReference[] Owners { get; }

    /// <summary>Whether the value is encrypted, so that only what its key says is known.</summary>
    public bool IsEncrypted { get; }

    /// <inheritdoc cref="KubernetesObject.EncryptionKey"/>
    public string EncryptionKey { get; }

    /// <summary>The hash of its <see cref="ObjectContent"/>.</summary>
    public string Content { get; }

    /// <summary>Whether Kubernetes or Helm has begun to delete it.</summary>
    public bool IsTerminating { get; }

    /// <summary>Whether a controller of Kubernetes makes it, and would make an equivalent one again.</summary>
    public bool IsGenerated { get; }

    /// <summary>The volume that a claim is bound to, or null.</summary>
    public string? Volume { get; }

    /// <summary>The ServiceAccount whose token a Secret holds, or null.</summary>
    public string? Account { get; }

    /// <summary>The Helm release that it belongs to, as <c>NAMESPACE/NAME</c>, or null.</summary>
    public string? Release { get; }

    /// <summary>Whether it is a Secret in which Helm records a release.</summary>
    public bool IsReleaseRecord => ReleaseOf(Path) is not null;

    /// <summary>Returns the release whose record has this path, or null.</summary>
    public static string? ReleaseOf(ObjectPath path) =>
        path.Resource == BuiltInResource.Secrets && path.Name.StartsWith(ReleasePrefix, StringComparison.Ordinal)
        && path.Name.LastIndexOf('.') is var end && end > ReleasePrefix.Length
            ? $"{path.Namespace}/{path.Name[ReleasePrefix.Length..end]}"
            : null;

    /// <summary>Returns whether Kubernetes keeps such keys up to date itself, so that old values do harm.</summary>
    public static bool IsBookkeeping(ObjectPath path) =>
        path.Resource is "ranges" or "ipaddresses" or "masterleases" or "peerserverleases"
        || path.Name is "compact_rev_key";

    /// <summary>Returns whether such objects come and go all the time, so that their deletion is no mishap.</summary>
    public static bool IsTransient(ObjectPath path) =>
        path.Resource is BuiltInResource.Events or BuiltInResource.Leases || IsBookkeeping(path);

    /// <summary>Returns whether another version is of the same object, as far as that can be told.</summary>
    public bool IsSameAs(StoredObject? other) => Uid is null ? Content == other?.Content : Uid == other?.Uid;
}
