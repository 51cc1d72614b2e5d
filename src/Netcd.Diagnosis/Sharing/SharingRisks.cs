using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Protocol.Sharing;

namespace Netcd.Diagnosis.Sharing;

/// <summary>Names the clients behind a growing database or an overload, and checks quotas and throttles.</summary>
internal static class SharingRisks
{
    /// <summary>Returns the findings that follow from the members' reports.</summary>
    public static IEnumerable<RiskAnswer> Of(ClusterReport report, ClusterSample before, ClusterSample now)
    {
        ClientCost[] load = [.. report.Members.SelectMany(static member => member.Clients)];
        RiskAnswer?[] risks = [Growth(load, before, now), Overload(load), Refusals(load), Throttles(report)];
        return risks.OfType<RiskAnswer>().Concat(Rules(report, now)).Concat(Limits(report)).MergeMembers();
    }

    public static string Who(ClientCost row) =>
        row.User.Length > 0 ? $"user {row.User} at {row.Address}" : row.Address;

    public static string Where(ClientCost row) => row.Prefix.Length > 0 ? $", mostly under {row.Prefix}" : "";

    /// <summary>A throttle has no effect on root, and would slow down all of Kubernetes if it had one.</summary>
    private static string? RemedyInstead(ClientCost row) =>
        row.Prefix.StartsWith("/registry/", StringComparison.Ordinal)
        || row.User.StartsWith("kube-apiserver", StringComparison.Ordinal)
            ? "It is a Kubernetes API server, so find the controller behind it, and limit that in Kubernetes."
        : row.User == "root" ? "The root user cannot be limited, so give that application a user of its own."
        : null;

    private static RiskAnswer? Growth(ClientCost[] load, ClusterSample before, ClusterSample now)
    {
        static long? InUse(ClusterSample sample) => sample.Members.Max(static member => member.Status?.DbSizeInUse);

        double rate = ((InUse(now) - InUse(before)) ?? 0) / (now.At - before.At).TotalSeconds;
        double? left = now.Members.Min(static member => member.Quota - member.Status?.DbSizeInUse);
        bool isFast = Math.Min(rate, load.Sum(static row => row.WrittenBytes)) * TimeSpan.SecondsPerDay > left;
        return rate > 0 && isFast && LoadRanking.Group(load, "client", "written").FirstOrDefault() is { } writer
            && writer.WrittenBytes + (SpaceCauses.RecordBytes * writer.Requests) >= rate / 20
            ? new(
                rate * TimeSpan.SecondsPerHour > left ? Severity.Warning : Severity.Info,
                $"The database is growing by {Amounts.OfBytes(rate)} per second",
                $"The largest writer is {Who(writer)}{Where(writer)}. "
                + (RemedyInstead(writer) ?? "If that is not intended, limit it with etcdctl throttle or --quota-file."),
                "etcdctl top --by=client --sort=written")
            : null;
    }

    // Requests also wait for an election or a stalled disk, so waiting counts only together with some work.
    private static RiskAnswer? Overload(ClientCost[] load) =>
        load.Sum(static row => row.Weight) >= (load.Sum(static row => row.WaitSeconds) >= 1 ? 5_000 : 250_000)
        && LoadRanking.Group(load, "client").First() is var top
            ? new(
                Severity.Warning,
                "The cluster is under heavy load",
                $"The most expensive client is {Who(top)}{Where(top)}. " + (top.Requests < 0.1
                    ? "It completes no requests, so its cost comes from TLS handshakes, logins or refused or "
                        + "unfinished requests."
                    : $"Each second, it makes {top.Requests:0.#} requests, reads {Amounts.OfBytes(top.ReadBytes)} and "
                        + $"writes {Amounts.OfBytes(top.WrittenBytes)}. "
                        + (RemedyInstead(top) ?? "You can slow it down with etcdctl throttle.")),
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

    private static RiskAnswer? Throttles(ClusterReport report)
    {
        const string List = "etcdctl throttle list";
        (string, string)[] all = [.. report.Members.SelectMany(ClientsOf).Distinct()];
        string[] lacking =
        [
            .. report.Members.Where(member => member.Problem.Length == 0 && all.Except(ClientsOf(member)).Any())
                .Select(static member => member.Name),
        ];
        return lacking.Length > 0
            ? new(
                Severity.Warning,
                $"A throttle is missing at {Amounts.List(lacking)}",
                "A member forgets its throttles when it restarts. Set the throttle again, or lift it.",
                List)
            : all.Length > 0 ? new(Severity.Info, "Clients are throttled", "Each throttle expires by itself.", List)
            : null;

        static IEnumerable<(string, string)> ClientsOf(MemberReport member) =>
            member.Throttles.Select(static throttle => (throttle.User, throttle.Address));
    }

    private static IEnumerable<RiskAnswer> Limits(ClusterReport report)
    {
        foreach (string warning in report.Members.SelectMany(static member => member.QuotaWarnings).Distinct())
        {
            yield return new(
                Severity.Warning, "A quota rule probably limits nothing", $"In the quota file, {warning}.");
        }

        foreach (QuotaUse use in report.Members.SelectMany(static member => member.Quotas)
            .OrderByDescending(static use => use.Used).DistinctBy(static use => (use.Kind, use.Name, use.Resource)))
        {
            string Amount(long number) => use.Resource == "bytes" ? Amounts.OfBytes(number) : $"{number}";
            yield return new(
                Severity.Warning,
                $"The {use.Kind} {use.Name} has used {100 * use.Used / use.Limit}% of its {use.Resource} quota",
                $"It has {Amount(use.Used)} of {Amount(use.Limit)}, and requests that would exceed the limit are "
                + "refused. Free some, or raise the limit in the quota file.",
                "etcdctl du")
            {
                View = SpaceRisks.View,
            };
        }
    }

    private static IEnumerable<RiskAnswer> Rules(ClusterReport report, ClusterSample now)
    {
        // If a member is down or cut off, another finding already says so.
        bool IsExplained(MemberReport silent) => silent.Problem.Length > 0 && now.Members.Any(m =>
            m.Member.ID == silent.Id && (!m.Answers || m.IsLeaderless || MemberFaults.Explains(now, m)));

        foreach (MemberReport member in report.Members.Where(member => !IsExplained(member)))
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
            else if (member.Problem.Length > 0)
            {
                yield return new(
                    Severity.Info,
                    $"The clients of {member.Name} were not checked",
                    $"It did not report them: {member.Problem}.",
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
