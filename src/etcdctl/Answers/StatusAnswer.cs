using System.Globalization;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;
using Netcd.Core.Membership;
using Netcd.Etcdctl.Output;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Answers;

/// <summary>Answer of endpoint status.</summary>
/// <param name="endpoints">The endpoints that answered.</param>
internal sealed class StatusAnswer(IReadOnlyList<(string Endpoint, StatusResponse Status)> endpoints) : Answer
{
    private static readonly string[] OldTitles =
        ["endpoint", "ID", "version", "db size", "is leader", "is learner", "raft term", "raft index", "raft applied index", "errors"];

    private static readonly string[] Titles =
    [
        "endpoint", "ID", "version", "storage version", "db size", "in use", "percentage not in use", "quota", "is leader", "is learner", "raft term", "raft index",
        "raft applied index", "errors", "downgrade target version", "downgrade enabled",
    ];

    /// <inheritdoc/>
    public override void WriteSimple(TextOutput output, PrintStyle style)
    {
        foreach (string[] row in Rows(style))
        {
            output.Line(string.Join(", ", row));
        }
    }

    /// <inheritdoc/>
    public override void WriteTable(TextOutput output, PrintStyle style) => output.Write(TableText.Draw(style.Release, style.Release == EtcdRelease.V35 ? OldTitles : Titles, [.. Rows(style)]));

    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style) => output.Line(new JsonText().List(endpoints, static (text, one) =>
        text.Raw("{\"Endpoint\":").Text(one.Endpoint).Raw(",\"Status\":").Message(one.Status, MessageShapes.Status).Raw("}")).Utf8);

    /// <inheritdoc/>
    public override void WriteFields(TextOutput output, PrintStyle style)
    {
        foreach ((string endpoint, StatusResponse status) in endpoints)
        {
            output.Header(status.Header, style);
            bool isOld = style.Release == EtcdRelease.V35;
            output.Field("Version", status.Version);
            if (!isOld)
            {
                output.Field("StorageVersion", status.StorageVersion);
            }

            output.Field("DBSize", status.DbSize);
            if (!isOld)
            {
                output.Field("DBSizeInUse", status.DbSizeInUse);
                output.Field("DBSizeQuota", status.DbSizeQuota);
            }

            output.Field("Leader", status.Leader);
            output.Field("IsLearner", status.IsLearner);
            output.Field("RaftIndex", status.RaftIndex);
            output.Field("RaftAppliedIndex", status.RaftAppliedIndex);
            output.Bare("Errors", $"[{string.Join(' ', status.Errors)}]");
            output.Field("Endpoint", endpoint);
            if (!isOld)
            {
                output.Field("DowngradeTargetVersion", status.DowngradeInfo?.TargetVersion ?? "");
                output.Field("DowngradeEnabled", status.DowngradeInfo?.Enabled ?? false);
            }

            output.Line("");
        }
    }

    /// <summary>All columns of 3.6; 3.5 has fewer.</summary>
    private IEnumerable<string[]> Rows(PrintStyle style) => endpoints.Select(one => style.Release == EtcdRelease.V35 ? OldRow(one.Endpoint, one.Status) : Row(one.Endpoint, one.Status));

    private static string[] OldRow(string endpoint, StatusResponse status) =>
        [endpoint, $"{status.Header.MemberId:x}", status.Version, HumanBytes.Format((ulong)status.DbSize), .. Progress(status)];

    private static string[] Row(string endpoint, StatusResponse status) =>
    [
        endpoint,
        $"{status.Header.MemberId:x}",
        status.Version,
        status.StorageVersion,
        HumanBytes.Format((ulong)status.DbSize),
        HumanBytes.Format((ulong)status.DbSizeInUse),
        string.Create(CultureInfo.InvariantCulture, $"{(status.DbSize == 0 ? 0 : 100 - (status.DbSizeInUse * 100 / status.DbSize))}%"),
        HumanBytes.Format((ulong)status.DbSizeQuota),
        .. Progress(status),
        status.DowngradeInfo?.TargetVersion ?? "",
        Text(status.DowngradeInfo?.Enabled ?? false),
    ];

    private static string[] Progress(StatusResponse status) =>
    [
        Text(status.Leader == status.Header.MemberId),
        Text(status.IsLearner),
        status.RaftTerm.ToString(CultureInfo.InvariantCulture),
        status.RaftIndex.ToString(CultureInfo.InvariantCulture),
        status.RaftAppliedIndex.ToString(CultureInfo.InvariantCulture),
        string.Join(", ", status.Errors),
    ];

    private static string Text(bool value) => value ? "true" : "false";
}
