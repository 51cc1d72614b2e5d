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

    private bool _needsSeparator;

    /// <summary>Whether objects follow each other without their keys, as the documents of one YAML stream.</summary>
    private bool IsStream { get; init; }

    public static ObjectText Of(FlagValues flags) => new(flags.Bool(Reveal.Name));

    /// <summary>Returns the decoder of get, or null without <c>--decode</c>.</summary>
    /// <exception cref="CommandException">The flags do not fit each other.</exception>
    public static ObjectText? ForGet(FlagValues flags, OutputFormat format) =>
        (flags.Bool(Decode.Name), flags.Bool(Reveal.Name), format) switch
        {
            (false, false, _) => null,
            (false, true, _) => throw CommandException.BadArguments("--reveal needs --decode"),
            (true, var reveals, OutputFormat.Simple) => new(reveals) { IsStream = flags.Bool("print-value-only") },
            _ => throw CommandException.BadArguments("--decode is only for `--write-out=simple`"),
        };

    /// <summary>Returns the lines of an object for a diff, or null if the value is no Kubernetes object.</summary>
    public string[]? LinesOf(ByteString value) => TextOf(value, reveals, isForDiff: true)?.Split('\n');

    /// <summary>Returns the lines that show a change, or null unless each value is missing or an object.</summary>
    public IEnumerable<string>? Compare(ByteString? before, ByteString? after)
    {
        if ((before is null ? [] : LinesOf(before)) is not { } old
            || (after is null ? [] : LinesOf(after)) is not { } now)
        {
            return null;
        }

        return before == after ? []
            : LineDiff.Of(old, now).ToList() is [_, ..] lines ? lines
            : [NoteOn(before!, after!)];
    }

    /// <summary>Replaces the objects in a response with their YAML.</summary>
    public RangeResponse Decoded(RangeResponse response)
    {
        foreach (Protocol.Mvcc.KeyValue pair in response.Kvs)
        {
            string? yaml = TextOf(pair.Value, reveals, isForDiff: false);
            pair.Value = yaml is null ? pair.Value : ByteString.CopyFromUtf8(_needsSeparator ? "---\n" + yaml : yaml);
            _needsSeparator = IsStream;
        }

        return response;
    }

    /// <summary>Explains why two different values have the same lines.</summary>
    private static string NoteOn(ByteString before, ByteString after)
    {
        bool Differ(bool isForDiff) => TextOf(before, true, isForDiff) != TextOf(after, true, isForDiff);
        return Differ(isForDiff: true) ? "  (hidden data differs; see --reveal)"
            : Differ(isForDiff: false) ? "  (only managedFields differ)"
            : "  (the stored values differ)";
    }

    private static string? TextOf(ByteString value, bool reveals, bool isForDiff)
    {
        var envelope = new KubernetesEnvelope(value.Span);
        return (KubernetesValue.Decode(value.Span, reveals, isForDiff)
                ?? JsonYaml.Decode(value.Memory, reveals, isForDiff))?.Text[..^1]
            ?? (envelope.IsEncrypted ? $"(encrypted by Kubernetes, {value.Length} bytes)"
                : envelope.IsProtobuf && !reveals ? $"(cannot be decoded, {value.Length} bytes; see --reveal)"
                : null);
    }
}
