using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Primitives.GoText;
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

        if (usage.Leases.Count > 0)
        {
            output.Line("");
            output.Columns(1, [["LEASES", "USER"], .. usage.Leases.Select(Row)]);
        }

        if (usage.Quotas.Count > 0)
        {
            output.Line("");
            output.Columns(3, [["USED", "LIMIT", "USE%", "QUOTA", "RULE"], .. usage.Quotas.Select(Row)]);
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
        if (usage.Leases.Count > 0)
        {
            json.Raw(",\"leases\":").List(usage.Leases, static (list, count) =>
                list.Raw("{\"user\":").Text(count.User).Raw(",\"leases\":").Number(count.Leases).Raw("}"));
        }

        if (usage.Quotas.Count > 0)
        {
            json.Raw(",\"quotas\":").List(usage.Quotas, static (list, use) => list
                .Raw("{\"kind\":").Text(use.Kind)
                .Raw(",\"name\":").Text(use.Name)
                .Raw(",\"resource\":").Text(use.Resource)
                .Raw(",\"limit\":").Number(use.Limit)
                .Raw(use.Used < 0 ? ",\"used\":null}" : $",\"used\":{use.Used}}}"));
        }

        json.Raw(",\"omitted\":").Number(usage.Omitted).Raw(",\"isEstimate\":").Bool(usage.IsEstimate).Raw("}");
        output.Line(json.Utf8);
    }

    private static string[] Row(UsageEntry entry, long count, string name) =>
        [$"{count}", HumanBytes.Format((ulong)entry.LiveBytes), HumanBytes.Format((ulong)entry.HistoryBytes), name];

    private static string[] Row(LeaseCount count) =>
        [$"{count.Leases}", count.User.Length > 0 ? count.User : "(unknown)"];

    private static string[] Row(QuotaUse use)
    {
        string share = use.Used < 0 || use.Limit == 0 ? "-" : $"{100 * use.Used / use.Limit}%";
        return [Amount(use.Used), Amount(use.Limit), share, use.Resource, $"{use.Kind} {use.Name}"];

        string Amount(long number) => number < 0 ? "?" : use.Resource switch
        {
            "bytes" => HumanBytes.Format((ulong)number),
            "write-rate" => HumanBytes.Format((ulong)number) + "/s",
            _ => $"{number}",
        };
    }

    private static void Write(JsonText json, UsageEntry entry) => json
        .Raw("{\"name\":").Bytes(entry.Name.Span)
        .Raw(",\"isPrefix\":").Bool(entry.IsPrefix)
        .Raw(",\"keys\":").Number(entry.Keys)
        .Raw(",\"liveBytes\":").Number(entry.LiveBytes)
        .Raw(",\"historyBytes\":").Number(entry.HistoryBytes)
        .Raw(",\"revisions\":").Number(entry.Revisions)
        .Raw("}");
}
