using System.Globalization;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;
using Netcd.Core.Host.Offline;
using Netcd.Core.Membership;
using Netcd.Primitives.GoText;

namespace Netcd.CommandLine.Offline;

/// <summary>Answer of snapshot status.</summary>
internal sealed class SnapshotStatusAnswer(SnapshotStatus status) : Answer
{
    private static readonly string[] Titles = ["hash", "revision", "total keys", "total size", "version"];

    /// <inheritdoc/>
    public override void WriteSimple(TextOutput output, PrintStyle style) => output.Line(string.Join(", ", Row(style)));

    /// <inheritdoc/>
    public override void WriteTable(TextOutput output, PrintStyle style)
    {
        string[] row = Row(style);
        output.Write(TableText.Draw(style.Release, Titles[..row.Length], [row]));
    }

    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style)
    {
        JsonText json = new JsonText().Raw("{\"hash\":").Number(status.Hash).Raw(",\"revision\":").Number(status.Revision);
        json.Raw(",\"totalKey\":").Number(Keys(style)).Raw(",\"totalSize\":").Number(status.TotalSize);
        output.Line((IsOld(style) ? json : json.Raw(",\"version\":").Text(status.StorageVersion)).Raw("}").Utf8);
    }

    /// <inheritdoc/>
    public override void WriteFields(TextOutput output, PrintStyle style)
    {
        output.Field("Hash", status.Hash);
        output.Field("Revision", status.Revision);
        output.Field("Keys", Keys(style));
        output.Field("Size", status.TotalSize);
        if (!IsOld(style))
        {
            output.Bare("Version", status.StorageVersion);
        }
    }

    private static bool IsOld(PrintStyle style) => style.Release == EtcdRelease.V35;

    private int Keys(PrintStyle style) => IsOld(style) ? status.TotalRecords : status.TotalKeys;

    private string[] Row(PrintStyle style)
    {
        string[] row =
        [
            $"{status.Hash:x}",
            status.Revision.ToString(CultureInfo.InvariantCulture),
            Keys(style).ToString(CultureInfo.InvariantCulture),
            HumanBytes.Format((ulong)status.TotalSize),
            status.StorageVersion,
        ];
        return IsOld(style) ? row[..^1] : row;
    }
}
