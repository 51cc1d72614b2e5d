using Google.Protobuf;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;
using Netcd.Core.Membership;
using Netcd.Etcdctl.Output;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Answers;

/// <summary>A batch of events.</summary>
internal sealed class WatchAnswer(WatchResponse response) : Answer
{
    /// <summary>The name of an event's type, as printed.</summary>
    public static string TypeName(Event change) => change.Type == Event.Types.EventType.Put ? "PUT" : "DELETE";

    /// <inheritdoc/>
    public override bool DependsOnRelease(OutputFormat format, PrintStyle style) => format == OutputFormat.Json || base.DependsOnRelease(format, style);

    /// <inheritdoc/>
    public override void WriteSimple(TextOutput output, PrintStyle style)
    {
        foreach (Event change in response.Events)
        {
            output.Line(TypeName(change));
            if (change.PrevKv is { } previous)
            {
                output.Pair(previous, style);
            }

            output.Pair(change.Kv, style);
        }
    }

    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style)
    {
        JsonText json = new JsonText(output).Raw("{\"Header\":").Message(response.Header, MessageShapes.Header);
        json.Raw(",\"Events\":");
        bool isNew = style.Release == EtcdRelease.Newest;
        if (isNew && response.Events.Count == 0)
        {
            json.Raw("null");
        }
        else
        {
            json.List(response.Events, static (text, change) => text.Message(change, MessageShapes.Event));
        }

        json.Raw(",\"CompactRevision\":").Number(response.CompactRevision);
        json.Raw(",\"Canceled\":").Bool(response.Canceled).Raw(",\"Created\":").Bool(response.Created);
        (isNew ? json.Raw(",\"CancelReason\":").Text(response.CancelReason) : json).Raw("}\n");
    }

    /// <inheritdoc/>
    public override void WriteFields(TextOutput output, PrintStyle style)
    {
        output.Header(response.Header, style);
        foreach (Event change in response.Events)
        {
            output.Bare("Type", TypeName(change));
            if (change.PrevKv is { } previous)
            {
                output.PairFields(previous, style, isPrevious: true);
            }

            output.PairFields(change.Kv, style);
        }
    }

    /// <inheritdoc/>
    public override void WriteProtobuf(TextOutput output)
    {
        var shown = new WatchResponse
        {
            Header = response.Header,
            CompactRevision = response.CompactRevision,
            Canceled = response.Canceled,
            Created = response.Created,
            Events = { response.Events },
        };
        shown.WriteTo(output);
    }
}
