using Google.Protobuf;
using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Cluster;

namespace Netcd.WebConsole.Sharing;

/// <summary>
/// Names the keys and clients behind a full database or an overload, and checks the quota rules. The calls are made as
/// the user, so only root learns about other users.
/// </summary>
internal static class SharingRisks
{
    private const int MaxDepth = 3;

    /// <summary>Returns the findings, or none if the server is not netcd.</summary>
    public static async Task<RiskAnswer[]> FindAsync(EtcdClient client, ClusterSample before, ClusterSample now)
    {
        var risks = new List<RiskAnswer>();
        try
        {
            ClusterReport report = await client.LoadAsync().IfOfferedAsync() ?? new();
            risks.AddRange(Of(report, before, now));
            double? used = now.Members.Max(static member => (double?)member.Status?.DbSizeInUse / member.Quota);
            bool isFull = used >= 0.8 || now.Alarms.Any(static alarm => alarm.Alarm == AlarmType.Nospace);
            if ((isFull || used >= 0.5) && await LargestAsync(client, report, isFull) is { } largest)
            {
                risks.Insert(0, largest);
            }
        }
        catch (RpcException e)
        {
            risks.Add(new(Severity.Info, "Clients and prefixes were not fully checked", e.Message));
        }

        return [.. risks];
    }

    /// <summary>Returns the findings that follow from the members' reports.</summary>
    public static IEnumerable<RiskAnswer> Of(ClusterReport report, ClusterSample before, ClusterSample now)
    {
        ClientCost[] load = [.. report.Members.SelectMany(static member => member.Clients)];
        RiskAnswer?[] risks = [Growth(load, before, now), Overload(load), Refusals(load), Throttles(report)];
        return risks.OfType<RiskAnswer>().Concat(Rules(report)).MergeMembers();
    }

    private static string Who(ClientCost row) =>
        row.User.Length > 0 ? $"user {row.User} at {row.Address}" : row.Address;

    private static string Where(ClientCost row) => row.Prefix.Length > 0 ? $", mostly under {row.Prefix}" : "";

    private static long SizeOf(UsageEntry entry) => entry.LiveBytes + entry.HistoryBytes;

    private static async Task<RiskAnswer?> LargestAsync(EtcdClient client, ClusterReport report, bool isFull)
    {
        if (await client.UsageAsync(ByteString.Empty, 1).IfOfferedAsync() is not { Entries: [var largest] } all)
        {
            return null;
        }

        for (int depth = 1; depth < MaxDepth && largest.IsPrefix; depth++)
        {
            UsageResponse below = await client.UsageAsync(largest.Name, 1);
            if (below.Entries is not [var inner] || SizeOf(inner) < 0.7 * SizeOf(largest))
            {
                break;
            }

            largest = inner;
        }

        string name = largest.Name.ToStringUtf8();
        string reason = $"It has {Amounts.OfBytes(largest.LiveBytes)} in {Amounts.Count(largest.Keys, "key")} and "
            + $"{Amounts.OfBytes(largest.HistoryBytes)} of history. All keys that you can read use "
            + $"{Amounts.OfBytes(SizeOf(all.Total))}.";
        if (all.MostHistory is [var hot, ..] && hot.HistoryBytes > SizeOf(all.Total) / 10)
        {
            reason += $" The key {hot.Name.ToStringUtf8()} has {Amounts.Count(hot.Revisions, "old revision")}.";
        }

        // Writes are recorded by their first two directories.
        int directories = name.Skip(1).Count(static c => c == '/');
        IEnumerable<ClientCost> writers = report.Members.SelectMany(static member => member.Writers).Where(row =>
            (largest.IsPrefix && row.Prefix.StartsWith(name, StringComparison.Ordinal))
            || (name.StartsWith(row.Prefix, StringComparison.Ordinal)
                && row.Prefix.Skip(1).Count(static c => c == '/') == Math.Min(2, directories)));
        if (LoadRanking.Group(writers, "client", "written").FirstOrDefault() is { } writer)
        {
            reason += $" Since the members started, {Who(writer)} has written the most{Where(writer)}.";
        }

        return new(isFull ? Severity.Warning : Severity.Info, $"{name} uses the most space", reason, "etcdctl du");
    }

    private static RiskAnswer? Growth(ClientCost[] load, ClusterSample before, ClusterSample now)
    {
        static long? InUse(ClusterSample sample) => sample.Members.Max(static member => member.Status?.DbSizeInUse);

        double rate = ((InUse(now) - InUse(before)) ?? 0) / (now.At - before.At).TotalSeconds;
        double? left = now.Members.Min(static member => member.Quota - member.Status?.DbSizeInUse);
        bool isFast = Math.Min(rate, load.Sum(static row => row.WrittenBytes)) * TimeSpan.SecondsPerDay > left;
        return rate > 0 && isFast && LoadRanking.Group(load, "client", "written").FirstOrDefault() is { } writer
            ? new(
                rate * TimeSpan.SecondsPerHour > left ? Severity.Warning : Severity.Info,
                $"The database is growing by {Amounts.OfBytes(rate)} per second",
                $"The largest writer is {Who(writer)}{Where(writer)}. If that is not intended, limit it with "
                + "etcdctl throttle or --quota-file.",
                "etcdctl top --by=client --sort=written")
            : null;
    }

    private static RiskAnswer? Overload(ClientCost[] load) =>
        (load.Sum(static row => row.WaitSeconds) >= 1 || load.Sum(static row => row.Weight) >= 250_000)
        && LoadRanking.Group(load, "client").First() is var top
            ? new(
                Severity.Warning,
                "The cluster is under heavy load",
                $"The most expensive client is {Who(top)}{Where(top)}. Each second, it makes {top.Requests:0.#} "
                + $"requests, reads {Amounts.OfBytes(top.ReadBytes)} and writes {Amounts.OfBytes(top.WrittenBytes)}. "
                + "You can slow it down with etcdctl throttle.",
                "etcdctl top --by=client")
            : null;

    private static RiskAnswer? Refusals(ClientCost[] load) =>
        load.MaxBy(static row => row.Refused) is { Refused: > 0 } most
            ? new(
                Severity.Info,
                "Requests are being refused",
                $"The client with the most refusals is {Who(most)}{Where(most)}. The members log the reason.",
                "etcdctl top --by=client")
            : null;

    private static RiskAnswer? Throttles(ClusterReport report) =>
        report.Members.Any(static member => member.Throttles.Count > 0)
            ? new(Severity.Info, "Clients are throttled", "Each throttle expires by itself.", "etcdctl throttle list")
            : null;

    private static IEnumerable<RiskAnswer> Rules(ClusterReport report)
    {
        foreach (MemberReport member in report.Members)
        {
            if (member.QuotaError.Length > 0)
            {
                yield return new(
                    Severity.Warning,
                    $"The quota file of {member.Name} is invalid",
                    $"{member.QuotaError.TrimEnd('.')}. The previous rules remain in force, but the member cannot "
                    + "restart until you fix the file.",
                    Member: member.Name);
            }
            else if (member.Problem.Length > 0 && report.Members.Any(static other => other.QuotaHash != 0))
            {
                yield return new(
                    Severity.Warning,
                    $"The quota rules of {member.Name} are unknown",
                    $"Writes through it may not be limited. It did not report its rules: {member.Problem}.",
                    Member: member.Name);
            }
        }

        string[] groups =
        [
            .. report.Members.Where(static member => member.Problem.Length == 0)
                .GroupBy(static member => member.QuotaHash, static member => member.Name)
                .Select(static same => $"{Amounts.List([.. same])} ({(same.Key == 0 ? "none" : $"{same.Key:x8}")})"),
        ];
        if (groups.Length > 1)
        {
            yield return new(
                Severity.Warning,
                "The members have different quota rules",
                $"Each member applies its own rules to the writes that it receives: {string.Join("; ", groups)}. "
                + "Give every member the same --quota-file.");
        }
    }
}
