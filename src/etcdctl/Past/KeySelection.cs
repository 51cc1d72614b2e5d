using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Primitives.GoText;
using Netcd.Restoring.Kubernetes;

namespace Netcd.Etcdctl.Past;

/// <summary>The keys that a command is about.</summary>
/// <param name="Key">One key, or a prefix.</param>
/// <param name="IsPrefix">Whether it is a prefix.</param>
/// <param name="Namespace">Restricts the prefix to a namespace, unless it is null.</param>
internal sealed record KeySelection(ByteString Key, bool IsPrefix, KubernetesNamespace? Namespace = null)
{
    public static readonly Flag NamespaceFlag = Flag.Text(
        "k8s-namespace",
        "select this Kubernetes namespace and its objects; if the API server has an --etcd-prefix, give it as the "
        + "argument");

    public static readonly Flag ObjectFlag = Flag.Text(
        "k8s-object",
        "select this Kubernetes object, such as deploy/web or crd/carts.example.com, and what was deleted with it");

    public static readonly Comparer<ByteString> KeyOrder =
        Comparer<ByteString>.Create(static (a, b) => a.Span.SequenceCompareTo(b.Span));

    /// <summary>The object that is meant below the prefix, or null. <see cref="ObjectLookup"/> finds its key.</summary>
    public ObjectName? Object { get; init; }

    /// <summary>Replaces the other conditions with a list of keys, unless it is null.</summary>
    public IReadOnlySet<ByteString>? Only { get; init; }

    /// <summary>The keys of the API server, if a namespace or an object is selected.</summary>
    public KubernetesRoot? Root => Namespace?.Root ?? (Object is null ? null : KubernetesRoot.Of(Key));

    public KeyRange Range => IsPrefix ? KeyRange.Prefix(Key) : KeyRange.One(Key);

    /// <summary>Combines a prefix with <c>--k8s-namespace</c>, and with <c>--k8s-object</c>.</summary>
    /// <exception cref="CommandException">A flag is not such a name.</exception>
    public static KeySelection Of(ByteString prefix, FlagValues flags)
    {
        KeySelection selection = WithNamespace(prefix, flags);
        if (!flags.IsSet(ObjectFlag.Name))
        {
            return selection;
        }

        ObjectName name = ObjectName.Parse(flags.Text(ObjectFlag.Name)) ?? throw CommandException.BadArguments(
            $"--{ObjectFlag.Name} needs KIND/NAME as in kubectl, such as deployment/web, but got "
            + GoQuote.Quote(flags.Text(ObjectFlag.Name)));
        KubernetesRoot root = KubernetesRoot.Of(prefix);
        return name.BuiltIn?.Directory == BuiltInResource.Namespaces
            ? new(root.Prefix, IsPrefix: true, new(root, name.Name))
            : selection with { Key = root.Prefix, Object = name };
    }

    /// <summary>Reads the selection of a command that takes a key, and has the flag <c>--prefix</c>.</summary>
    /// <exception cref="CommandException">It has no selection, or an invalid one.</exception>
    public static KeySelection Of(Invocation invocation, string command)
    {
        FlagValues flags = invocation.Flags;
        bool isNamed = flags.IsSet(NamespaceFlag.Name) || flags.IsSet(ObjectFlag.Name);
        string argument = invocation.Arguments is [var given] ? given
            : isNamed && invocation.Arguments is [] ? ""
            : throw CommandException.BadArguments($"{command} command needs one argument, the key");
        KeySelection selection = Of(ByteString.CopyFrom(ArgumentBytes.Encode(argument)), flags);
        return selection with { IsPrefix = isNamed || flags.Bool("prefix") };
    }

    public bool Contains(ReadOnlySpan<byte> key) => Only?.Contains(ByteString.CopyFrom(key))
        ?? ((IsPrefix ? key.StartsWith(Key.Span) : key.SequenceEqual(Key.Span)) && Namespace?.Contains(key) != false);

    private static KeySelection WithNamespace(ByteString prefix, FlagValues flags)
    {
        if (!flags.IsSet(NamespaceFlag.Name))
        {
            return new(prefix, IsPrefix: true);
        }

        string name = flags.Text(NamespaceFlag.Name);
        if (name is [] or ['-', ..]
            || !name.All(static c => char.IsAsciiLetterLower(c) || c is '-' or (>= '0' and <= '9')))
        {
            throw CommandException.BadArguments(
                $"--{NamespaceFlag.Name} needs a name of lowercase letters, digits and dashes, but got "
                + GoQuote.Quote(name));
        }

        var root = KubernetesRoot.Of(prefix);
        return new(prefix.Span.StartsWith(root.Prefix.Span) ? prefix : root.Prefix, IsPrefix: true, new(root, name));
    }
}
