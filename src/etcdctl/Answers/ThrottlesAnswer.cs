using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Sharing;

namespace Netcd.Etcdctl.Answers;

/// <summary>Lists the throttles in force, each with the members that have it.</summary>
internal sealed class ThrottlesAnswer(ClusterReport report) : Answer
{
    private readonly (Throttle Throttle, string[] Members)[] _rows =
    [
        .. from member in report.Members
           from throttle in member.Throttles
           group (throttle, member.Name) by (throttle.User, throttle.Address, throttle.Rate) into same
           orderby same.Key
           select (same.First().throttle, same.Select(static entry => entry.Name).ToArray()),
    ];

    public override bool DependsOnRelease(OutputFormat format, PrintStyle style) => false;

    public override void WriteSimple(TextOutput output, PrintStyle style)
    {
        if (_rows.Length == 0)
        {
            output.Line("No clients are throttled.");
            return;
        }

        output.Columns(0, [["CLIENT", "LIMIT", "EXPIRES IN", "MEMBERS"], .. _rows.Select(Cells)]);
    }

    public override void WriteTable(TextOutput output, PrintStyle style) => WriteSimple(output, style);

    public override void WriteJson(TextOutput output, PrintStyle style) =>
        output.Line(new JsonText().List(_rows, static (json, row) => json
            .Raw("{\"user\":").Text(row.Throttle.User)
            .Raw(",\"address\":").Text(row.Throttle.Address)
            .Raw(",\"rate\":").Number(row.Throttle.Rate)
            .Raw(",\"expiresInMs\":").Number(row.Throttle.Milliseconds)
            .Raw(",\"members\":").List(row.Members, static (list, name) => list.Text(name))
            .Raw("}")).Utf8);

    private static string[] Cells((Throttle Throttle, string[] Members) row) =>
    [
        row.Throttle.User.Length > 0 ? $"user {row.Throttle.User}" : $"address {row.Throttle.Address}",
        row.Throttle.Rate > 0 ? $"{row.Throttle.Rate}/s" : "blocked",
        GoDuration.Format(TimeSpan.FromSeconds((row.Throttle.Milliseconds + 999) / 1000)),
        string.Join(", ", row.Members),
    ];
}
