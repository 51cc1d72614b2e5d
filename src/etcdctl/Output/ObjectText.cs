using Google.Protobuf;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.WebConsole.Values;

namespace Netcd.Etcdctl.Output;

/// <summary>Shows Kubernetes objects as YAML, with the decoder of the console.</summary>
/// <param name="reveals">Whether to show the data of Secrets.</param>
internal sealed class ObjectText(bool reveals)
{
    public static readonly Flag Decode = Flag.Switch("decode", "print Kubernetes objects as YAML");
    public static readonly Flag Reveal = Flag.Switch("reveal", "show the data of Kubernetes Secrets in YAML");

    public static ObjectText Of(FlagValues flags) => new(flags.Bool(Reveal.Name));

    /// <summary>Returns the decoder of get, or null without <c>--decode</c>.</summary>
    /// <exception cref="CommandException">The flags do not fit each other.</exception>
    public static ObjectText? ForGet(FlagValues flags, OutputFormat format) =>
        (flags.Bool(Decode.Name), flags.Bool(Reveal.Name), format) switch
        {
            (false, false, _) => null,
            (false, true, _) => throw CommandException.BadArguments("--reveal needs --decode"),
            (true, _, OutputFormat.Simple) => Of(flags),
            _ => throw CommandException.BadArguments("--decode is only for `--write-out=simple`"),
        };

    /// <summary>Returns the printable lines of an object, or null if the value is no Kubernetes object.</summary>
    public string[]? LinesOf(ByteString value)
    {
        ReadOnlySpan<byte> bytes = value.Span;
        var envelope = new KubernetesEnvelope(bytes);
        string? text = (KubernetesValue.Decode(bytes, reveals) ?? JsonYaml.Decode(value.Memory, reveals))?.Text
            ?? (envelope.IsEncrypted ? $"(encrypted by Kubernetes, {bytes.Length} bytes)\n"
                : envelope.IsProtobuf && !reveals ? $"(cannot be decoded, {bytes.Length} bytes; see --reveal)\n"
                : null);
        return text?[..^1].Split('\n').Select(TerminalText.Printable).ToArray();
    }

    /// <summary>Returns the lines that show a change, or null unless each value is missing or an object.</summary>
    public IEnumerable<string>? Compare(ByteString? before, ByteString? after)
    {
        if ((before is null ? [] : LinesOf(before)) is not { } old
            || (after is null ? [] : LinesOf(after)) is not { } now)
        {
            return null;
        }

        string note = reveals || old is [_] ? "  (the stored values differ)" : "  (hidden data differs; see --reveal)";
        return before == after ? [] : LineDiff.Of(old, now).DefaultIfEmpty(note);
    }

    /// <summary>Replaces the objects in a response with their YAML.</summary>
    public RangeResponse Decoded(RangeResponse response)
    {
        foreach (Protocol.Mvcc.KeyValue pair in response.Kvs)
        {
            pair.Value =
                LinesOf(pair.Value) is { } lines ? ByteString.CopyFromUtf8(string.Join('\n', lines)) : pair.Value;
        }

        return response;
    }
}
