using System.Globalization;
using System.Text;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;
using Netcd.Diagnosis.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;

namespace Netcd.Etcdctl.Answers;

/// <summary>Answer of top: a row per member that fits a terminal of 80 columns, and what is wrong below. The table has all there is.</summary>
internal sealed class TopAnswer(IReadOnlyList<MemberLoad> members) : Answer
{
    private const int Columns = 80;
    private const int ShortestName = 8;

    private static readonly string[] ShortTitles = ["name", "role", "version", "index", "lag", "db", "rd/s", "wr/s"];

    private static readonly string[] Titles =
        ["endpoint", "name", "ID", "version", "role", "term", "index", "lag", "db size", "in use", "req/s", "reads/s", "writes/s", "errors"];

    /// <inheritdoc/>
    public override void WriteSimple(TextOutput output, PrintStyle style)
    {
        string[][] rows = [.. members.Select(ShortCells)];
        string[] names = [.. rows.Select(static row => row[0])];
        string table = TableText.Draw(style.Release, ShortTitles, rows);
        for (int width = Columns; TerminalText.WidthOf(table[..table.IndexOf('\n')]) > Columns && width >= ShortestName; width--)
        {
            for (int i = 0; i < rows.Length; i++)
            {
                rows[i][0] = EndOf(names[i], width);
            }

            table = TableText.Draw(style.Release, ShortTitles, rows);
        }

        output.Write(table);
        WriteReleases(output);
        WritePriorities(output);
        foreach (MemberLoad member in members)
        {
            foreach (string error in member.Errors)
            {
                output.Write(Wrapped(TerminalText.Printable($"{member.Endpoint}: {error}")));
            }
        }
    }

    /// <inheritdoc/>
    public override void WriteTable(TextOutput output, PrintStyle style)
    {
        output.Write(TableText.Draw(style.Release, Titles, [.. members.Select(Cells)]));
        WriteReleases(output);
        WritePriorities(output);
    }

    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style) => output.Line(new JsonText().List(members, static (json, member) =>
    {
        json.Raw("{\"endpoint\":").Text(member.Endpoint).Raw(",\"name\":").Text(member.Name);
        if (member.Status is { } status)
        {
            json.Raw(",\"memberID\":").Number(status.Header.MemberId).Raw(",\"version\":").Text(status.Version).Raw(",\"role\":").Text(member.Role);
            json.Raw(",\"term\":").Number(status.RaftTerm).Raw(",\"index\":").Number(status.RaftIndex).Raw(",\"applied\":").Number(status.RaftAppliedIndex);
            json.Raw(",\"dbSize\":").Number(status.DbSize).Raw(",\"dbSizeInUse\":").Number(status.DbSizeInUse);
        }

        foreach ((string name, double? rate) in ((string, double?)[])[("requests", member.Requests), ("reads", member.Reads), ("writes", member.Writes)])
        {
            json.Raw(rate is { } known ? string.Create(CultureInfo.InvariantCulture, $",\"{name}\":{known:0.#}") : "");
        }

        if (member.Release is { } release)
        {
            json.Raw(",\"release\":").Text(release);
        }

        if (member.LeaderPriority is { } priority)
        {
            json.Raw(",\"leaderPriority\":").Number(priority);
        }

        json.Raw(",\"errors\":").List(member.Errors, static (list, error) => list.Text(error)).Raw("}");
    }).Utf8);

    private void WriteReleases(TextOutput output)
    {
        var programs =
            members.Select(static m => (m.Name.Length > 0 ? m.Name : m.Endpoint, m.Release, m.Status?.Version));
        if (ReleaseList.Describe(programs) is { } releases)
        {
            output.Write(Wrapped(TerminalText.Printable(releases)));
        }
    }

    private void WritePriorities(TextOutput output)
    {
        if (members.Any(static member => member.LeaderPriority > 0))
        {
            string list = string.Join(", ", members.Select(Of));
            output.Write(Wrapped(TerminalText.Printable($"Leader priorities: {list}")));
        }

        static string Of(MemberLoad member) =>
            $"{(member.Name.Length > 0 ? member.Name : member.Endpoint)} {(object?)member.LeaderPriority ?? "unknown"}";
    }

    private static string[] ShortCells(MemberLoad member)
    {
        string name = TerminalText.Printable(member.Name.Length > 0 ? member.Name : member.Endpoint);
        return member.Status is not { } status
            ? [name, member.Role, "", "", "", "", "", ""]
            :
            [
                name,
                member.Role,
                status.Version,
                status.RaftIndex.ToString(CultureInfo.InvariantCulture),
                member.Lag.ToString(CultureInfo.InvariantCulture),
                HumanBytes.Format((ulong)status.DbSize),
                Rate(member.Reads),
                Rate(member.Writes),
            ];
    }

    private static string[] Cells(MemberLoad member)
    {
        string errors = string.Join(", ", member.Errors);
        return member.Status is not { } status
            ? [member.Endpoint, member.Name, .. Enumerable.Repeat("", Titles.Length - 3), errors]
            :
            [
                member.Endpoint,
                member.Name,
                $"{status.Header.MemberId:x}",
                status.Version,
                member.Role,
                status.RaftTerm.ToString(CultureInfo.InvariantCulture),
                status.RaftIndex.ToString(CultureInfo.InvariantCulture),
                member.Lag.ToString(CultureInfo.InvariantCulture),
                HumanBytes.Format((ulong)status.DbSize),
                HumanBytes.Format((ulong)status.DbSizeInUse),
                Rate(member.Requests),
                Rate(member.Reads),
                Rate(member.Writes),
                errors,
            ];
    }

    private static string Rate(double? rate) => rate switch
    {
        null => "?",
        >= 99_999.5 => string.Create(CultureInfo.InvariantCulture, $"{rate / 1000:0}k"),
        _ => rate.Value.ToString("0", CultureInfo.InvariantCulture),
    };

    /// <summary>The end of a name that is too long: it tells members apart.</summary>
    private static string EndOf(string name, int width)
    {
        Rune[] runes = [.. name.EnumerateRunes()];
        for (int left = 2; TerminalText.WidthOf(name) > width; left++)
        {
            name = "…" + string.Concat(runes.Skip(left));
        }

        return name;
    }

    private static string Wrapped(string text)
    {
        var lines = new StringBuilder();
        int column = 0;
        foreach (string word in text.Split(' '))
        {
            if (column > 0 && column + 1 + word.Length > Columns)
            {
                lines.Append("\n   ");
                column = 3;
            }

            lines.Append(column > 0 ? " " : "").Append(word);
            column += word.Length + (column > 0 ? 1 : 0);
        }

        return lines.Append('\n').ToString();
    }
}
