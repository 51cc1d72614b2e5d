using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Primitives.GoText;
using Netcd.Restoring;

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

    private static readonly ByteString DefaultRoot = ByteString.CopyFromUtf8("/registry/");

    public KeyRange Range => IsPrefix ? KeyRange.Prefix(Key) : KeyRange.One(Key);

    /// <summary>Combines a prefix with <c>--k8s-namespace</c>.</summary>
    /// <exception cref="CommandException">The flag is not the name of a namespace.</exception>
    public static KeySelection Of(ByteString prefix, FlagValues flags)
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

        if (prefix.Span.StartsWith(DefaultRoot.Span))
        {
            return new(prefix, IsPrefix: true, new(DefaultRoot, name));
        }

        ByteString root = DefaultRoot.Span.StartsWith(prefix.Span)
            ? DefaultRoot
            : ByteString.CopyFrom([.. prefix.Span.TrimEnd((byte)'/'), (byte)'/']);
        return new(root, IsPrefix: true, new(root, name));
    }

    public bool Contains(ReadOnlySpan<byte> key) =>
        (IsPrefix ? key.StartsWith(Key.Span) : key.SequenceEqual(Key.Span)) && Namespace?.Contains(key) != false;
}
