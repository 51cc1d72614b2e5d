using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Protocol.Sharing;

namespace Netcd.CommandLine.Answers;

/// <summary>The output of <c>du</c> in both tools.</summary>
internal sealed class UsageAnswer(UsageResponse usage) : Answer
{
    public static Flag Limit { get; } = Flag.Number("limit", "maximum number of entries to list (1 to 1000)", 20);

    public static int LimitOf(FlagValues flags) => flags.Int64(Limit.Name) is >= 1 and <= 1000 and var limit
        ? (int)limit
        : throw CommandException.BadArguments("--limit must be between 1 and 1000");

    public override bool DependsOnRelease(OutputFormat format, PrintStyle style) => false;

    public override void WriteSimple(TextOutput output, PrintStyle style)
    {
        output.Columns(3,
        [
            ["KEYS", "LIVE", "HISTORY", "NAME"],
            .. usage.Entries.Select(entry => Row(entry, entry.Keys, NameOf(entry))),
            Row(usage.Total, usage.Total.Keys, usage.Omitted > 0 ? $"total, with {usage.Omitted} more" : "total"),
        ]);
        if (usage.MostHistory.Count > 0)
        {
            output.Line("");
            output.Columns(3,
            [
                ["REVISIONS", "LIVE", "HISTORY", "KEYS WITH THE MOST HISTORY"],
                .. usage.MostHistory.Select(entry => Row(entry, entry.Revisions, NameOf(entry))),
            ]);
        }

        if (usage.IsEstimate)
        {
            output.Line("\nSizes are estimated from a sample. Counts are exact.");
        }

        string NameOf(UsageEntry e) => style.Hex ? Convert.ToHexStringLower(e.Name.Span) : e.Name.ToStringUtf8();
    }

    public override void WriteTable(TextOutput output, PrintStyle style) => WriteSimple(output, style);

    public override void WriteJson(TextOutput output, PrintStyle style)
    {
        JsonText json = new JsonText().Raw("{\"total\":");
        Write(json, usage.Total);
        json.Raw(",\"entries\":").List(usage.Entries, Write).Raw(",\"mostHistory\":").List(usage.MostHistory, Write);
        json.Raw(",\"omitted\":").Number(usage.Omitted).Raw(",\"isEstimate\":").Bool(usage.IsEstimate).Raw("}");
        output.Line(json.Utf8);
    }

    private static string[] Row(UsageEntry entry, long count, string name) =>
        [$"{count}", HumanBytes.Format((ulong)entry.LiveBytes), HumanBytes.Format((ulong)entry.HistoryBytes), name];

    private static void Write(JsonText json, UsageEntry entry) => json
        .Raw("{\"name\":").Bytes(entry.Name.Span)
        .Raw(",\"isPrefix\":").Bool(entry.IsPrefix)
        .Raw(",\"keys\":").Number(entry.Keys)
        .Raw(",\"liveBytes\":").Number(entry.LiveBytes)
        .Raw(",\"historyBytes\":").Number(entry.HistoryBytes)
        .Raw(",\"revisions\":").Number(entry.Revisions)
        .Raw("}");
}
