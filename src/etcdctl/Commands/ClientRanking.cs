using System.Globalization;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sharing;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>The part of <c>top</c> that ranks the clients of the whole cluster.</summary>
internal sealed class ClientRanking(FlagValues flags)
{
    private const int SummaryRows = 5;
    private const int MaxRows = 20;

    private readonly string _by = Choose(flags, By, LoadRanking.Groupings);
    private readonly string _order = Choose(flags, Sort, LoadRanking.Orders);

    public static Flag By { get; } =
        Flag.Text("by", $"show only the load, grouped by one of: {string.Join(", ", LoadRanking.Groupings)}");

    public static Flag Sort { get; } =
        Flag.Text("sort", $"rank the load by one of: {string.Join(", ", LoadRanking.Orders)}", LoadRanking.Orders[0]);

    /// <summary>Whether the ranking replaces the table of members.</summary>
    public bool IsAlone { get; } = flags.IsSet(By.Name);

    /// <summary>Reads the ranking. As a supplement to the members, it is null if it is unavailable or empty.</summary>
    public async Task<LoadAnswer?> ReadAsync(EtcdClient client, CancellationToken cancellation)
    {
        Task<ClusterReport> call = client.LoadAsync(cancellation: cancellation);
        try
        {
            return IsAlone ? LoadRanking.Of(await call.RequireNetcdAsync(), _by, _order, MaxRows)
                : LoadRanking.Of(await call, _by, _order, SummaryRows) is var load
                    && load.Rows!.Count + load.Missing.Count > 0 ? load
                : null;
        }
        catch (RpcException)
        {
            return null;
        }
    }

    public void Print(CtlSession session, TextOutput output, LoadAnswer load)
    {
        if (session.Printer.Format == OutputFormat.Table)
        {
            Write(output, load);
        }
        else
        {
            session.Print(new JsonAnswer<LoadAnswer>(load, Write));
        }
    }

    private static string Choose(FlagValues flags, Flag flag, string[] choices) =>
        !flags.IsSet(flag.Name) ? choices[0]
        : Array.Find(choices, choice => choice.Equals(flags.Text(flag.Name), StringComparison.OrdinalIgnoreCase))
            ?? throw CommandException.BadArguments($"--{flag.Name} must be one of: {string.Join(", ", choices)}");

    private static string Number(double value) =>
        value.ToString(value < 10 ? "0.#" : "0", CultureInfo.InvariantCulture);

    private void Write(TextOutput output, LoadAnswer load)
    {
        string[] titles = ["REQ/S", "WRITE/S", "READ/S", "CPU", "WAIT", "REFUSED", "WATCH", _by.ToUpperInvariant()];
        output.Columns(titles.Length - 1, [titles, .. load.Rows!.Select(row => Cells(row, load.IsThrottled(row)))]);
        foreach (string missing in load.Missing)
        {
            output.Line(TerminalText.Printable($"Not included: {missing}"));
        }
    }

    private string[] Cells(ClientCost row, bool isThrottled) =>
    [
        Number(row.Requests),
        HumanBytes.Format((ulong)row.WrittenBytes),
        HumanBytes.Format((ulong)row.ReadBytes),
        Number(row.CpuSeconds * 100) + "%",
        Number(row.WaitSeconds),
        Number(row.Refused),
        Number(row.Watches),
        _by switch
        {
            "user" => row.User.Length > 0 ? row.User : "(none)",
            "address" => row.Address,
            "prefix" => row.Prefix.Length > 0 ? row.Prefix : "(none)",
            _ => $"{row.User} {row.Address} {row.Prefix}".Trim(),
        } + (isThrottled ? " (throttled)" : ""),
    ];
}
