using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;
using Netcd.Core.Host.Offline.Replay;

namespace Netcd.Etcdutl.Answers;

/// <summary>The output of <c>replay</c>.</summary>
internal sealed class ReplayAnswer(ReplayReport report) : Answer
{
    /// <inheritdoc/>
    public override void WriteSimple(TextOutput output, PrintStyle style)
    {
        output.Line(
            $"Entries {report.Entries.First} to {report.Entries.Last} of cluster {report.Owner.ClusterId:x}, from "
            + $"revision {report.Revisions.Before} to {report.Revisions.After}:");
        foreach ((ReplayKind kind, long count) in report.Kinds)
        {
            output.Line($"{count,10}  {kind.Name}{(kind.IsApplied ? "" : " (not compared)")}");
        }

        if (report.Compacted > report.Revisions.Before)
        {
            output.Line($"Values that the compaction at revision {report.Compacted} removed could not be compared.");
        }

        if (report.Difference is not { } difference)
        {
            output.Line("Match: netcd reached the same keys, revisions, history, leases, users, roles and alarms.");
            output.Line("This proves the results of these writes. It does not test reads, watches or speed.");
            return;
        }

        output.Line(TerminalText.Printable($"Different: the first difference is at {difference.Subject}."));
        output.Line(TerminalText.Printable($"  netcd:    {difference.Replayed}"));
        output.Line(TerminalText.Printable($"  snapshot: {difference.Expected}"));
        output.Line("Check that the snapshots, the WAL and --election-timeout are all those of one member.");
        output.Line("If they are, do not migrate yet. Keep the files, and report this output.");
    }

    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style)
    {
        JsonText json = new JsonText()
            .Raw("{\"match\":").Bool(report.Difference is null)
            .Raw(",\"clusterID\":").Text($"{report.Owner.ClusterId:x}")
            .Raw(",\"firstIndex\":").Number(report.Entries.First).Raw(",\"lastIndex\":").Number(report.Entries.Last)
            .Raw(",\"revisionBefore\":").Number(report.Revisions.Before)
            .Raw(",\"revisionAfter\":").Number(report.Revisions.After)
            .Raw(",\"compactRevision\":").Number(report.Compacted)
            .Raw(",\"entries\":").List(report.Kinds, static (item, kind) => item
                .Raw("{\"kind\":").Text(kind.Key.Name).Raw(",\"count\":").Number(kind.Value)
                .Raw(",\"applied\":").Bool(kind.Key.IsApplied).Raw("}"));
        if (report.Difference is { } difference)
        {
            json.Raw(",\"difference\":{\"subject\":").Text(difference.Subject);
            if (difference.Key is { } key)
            {
                json.Raw(",\"revision\":").Number(difference.Revision).Raw(",\"key\":").Bytes(key);
            }

            json.Raw(",\"netcd\":").Text(difference.Replayed).Raw(",\"snapshot\":").Text(difference.Expected).Raw("}");
        }

        output.Line(json.Raw("}").Utf8);
    }
}
