using Netcd.Backup.Catalog;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;
using Netcd.Primitives.GoText;

namespace Netcd.Etcdutl.Answers;

/// <summary>Answer of backup list.</summary>
/// <param name="chains">The rows.</param>
/// <param name="lasting">The bytes of each timeline that will never expire.</param>
internal sealed class ChainsAnswer(IReadOnlyList<Chain> chains, Dictionary<TimelineId, long> lasting) : Answer
{
    private static readonly string[] Titles = ["timeline", "cluster", "member", "from", "to", "revisions", "db size"];

    /// <inheritdoc/>
    public override void WriteSimple(TextOutput output, PrintStyle style) => WriteTable(output, style);

    /// <inheritdoc/>
    public override void WriteTable(TextOutput output, PrintStyle style)
    {
        output.Write(TableText.Draw(style.Release, Titles, [.. chains.Select(RowOf)]));
        foreach (Chain chain in chains)
        {
            foreach (var (before, after) in chain.Periods().Zip(chain.Periods().Skip(1)))
            {
                output.Line(
                    $"Timeline {chain.Timeline.Name} can be restored only by revision between "
                    + $"{BackupTime.Show(before.To)} and {BackupTime.ShowStart(after.From)}.");
            }

            if (chain.LacksSegment)
            {
                output.Line($"Timeline {chain.Timeline.Name} lacks a file with the changes after revision {chain.LastRevision}.");
            }
        }

        TimelineId[] kept = [.. chains.Select(static chain => chain.Timeline).Distinct().Where(lasting.ContainsKey)];
        foreach (TimelineId id in kept)
        {
            output.Line($"Timeline {id.Name} ({HumanBytes.Format((ulong)lasting[id])}) will never expire completely.");
        }

        if (kept.Length > 0)
        {
            output.Line("The newest timeline may lack that data. To remove it anyway, use `etcdutl backup delete`.");
        }
    }

    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style) => output.Line(new JsonText().List(chains, (json, chain) => json
        .Raw("{\"timeline\":").Text(chain.Timeline.Name).Raw(",\"clusterID\":").Text($"{chain.Timeline.ClusterId:x}").Raw(",\"memberID\":").Text($"{chain.Timeline.MemberId:x}")
        .Raw(",\"firstRevision\":").Number(chain.Copy.Revision).Raw(",\"lastRevision\":").Number(chain.LastRevision)
        .Raw(",\"dbSize\":").Number(chain.Copy.Size).Raw(",\"lacksFile\":").Bool(chain.LacksSegment)
        .Raw(",\"neverExpires\":").Bool(lasting.ContainsKey(chain.Timeline))
        .Raw(",\"keptBytes\":").Number(lasting.GetValueOrDefault(chain.Timeline))
        .Raw(",\"periods\":").List(chain.Periods(), static (list, period) => list.Raw($"{{\"from\":\"{period.From.UtcDateTime:O}\",\"to\":\"{period.To.UtcDateTime:O}\"}}"))
        .Raw("}")).Utf8);

    private static string[] RowOf(Chain chain) =>
    [
        chain.Timeline.Name,
        $"{chain.Timeline.ClusterId:x}",
        chain.Timeline.MemberId == 0 ? "(etcdctl)" : $"{chain.Timeline.MemberId:x}",
        BackupTime.ShowStart(chain.Copy.Time),
        chain.End > chain.Copy.Time ? BackupTime.Show(chain.End) : "(by revision only)",
        $"{chain.Copy.Revision}-{chain.LastRevision}",
        HumanBytes.Format((ulong)chain.Copy.Size),
    ];
}
