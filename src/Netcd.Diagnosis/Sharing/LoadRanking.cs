using Netcd.Diagnosis.Answers;
using Netcd.Protocol.Sharing;

namespace Netcd.Diagnosis.Sharing;

/// <summary>Adds up and ranks the load that the members report.</summary>
internal static class LoadRanking
{
    /// <summary>The ways to group the load. A client is a user at an address.</summary>
    public static readonly string[] Groupings = ["client", "user", "address", "prefix"];

    /// <summary>The ways to rank the groups.</summary>
    public static readonly string[] Orders = ["cost", "requests", "written", "read", "cpu", "watches", "waiting"];

    /// <summary>Returns the most expensive groups. Load that has no name in this grouping comes last.</summary>
    public static LoadAnswer Of(ClusterReport report, string by, string order, int limit)
    {
        Throttle[] throttles = [.. report.Members.SelectMany(static member => member.Throttles)];
        IEnumerable<ClientCost> rows = Group(report.Members.SelectMany(static member => member.Clients), by, order);
        return new([.. rows.Take(limit).OrderBy(row => IsUnnamed(row, by))], ProblemsOf(report))
        {
            IsThrottled = row => throttles.Any(throttle => throttle.User.Length > 0
                ? by is "client" or "user" && throttle.User == row.User
                : by is "client" or "address" && throttle.Address == row.Address),
        };
    }

    /// <summary>Names each member that is missing from a report, with the reason.</summary>
    public static string[] ProblemsOf(ClusterReport report) =>
        [.. report.Members.Where(static m => m.Problem.Length > 0).Select(static m => $"{m.Name}: {m.Problem}")];

    /// <summary>
    /// Returns the groups in descending order. Each has the user, address and prefix of its largest part.
    /// </summary>
    public static IEnumerable<ClientCost> Group(IEnumerable<ClientCost> rows, string by, string order = "cost") => rows
        .OrderByDescending(row => ValueOf(row, order))
        .GroupBy(row => by switch
        {
            "user" => (row.User, ""),
            "address" => (row.Address, ""),
            "prefix" => (row.Prefix, ""),
            _ => (row.User, row.Address),
        })
        .Select(static group => new ClientCost(group.First())
        {
            Requests = group.Sum(static row => row.Requests),
            WrittenBytes = group.Sum(static row => row.WrittenBytes),
            WrittenTotal = group.Sum(static row => row.WrittenTotal),
            ReadBytes = group.Sum(static row => row.ReadBytes),
            CpuSeconds = group.Sum(static row => row.CpuSeconds),
            WaitSeconds = group.Sum(static row => row.WaitSeconds),
            Refused = group.Sum(static row => row.Refused),
            Watches = group.Sum(static row => row.Watches),
            Weight = group.Sum(static row => row.Weight),
        })
        .OrderByDescending(row => ValueOf(row, order));

    // TLS handshakes and logins cost much processor time, and happen before there is a user or a key.
    private static bool IsUnnamed(ClientCost row, string by) => by switch
    {
        "user" => row.User.Length == 0,
        "prefix" => row.Prefix.Length == 0,
        "client" => row is { User: "", Prefix: "", Requests: 0, Watches: 0, Refused: 0 },
        _ => false,
    };

    private static double ValueOf(ClientCost row, string order) => order switch
    {
        "requests" => row.Requests,
        "written" => row.WrittenBytes,
        "read" => row.ReadBytes,
        "cpu" => row.CpuSeconds,
        "watches" => row.Watches,
        "waiting" => row.WaitSeconds,
        _ => row.Weight,
    };
}
