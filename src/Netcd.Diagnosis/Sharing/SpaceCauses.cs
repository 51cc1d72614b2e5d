using Google.Protobuf;
using Netcd.Client;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;

namespace Netcd.Diagnosis.Sharing;

/// <summary>Finds what fills a database. It names a prefix or a user only if that explains much of the size.</summary>
internal static class SpaceCauses
{
    /// <summary>About how much a lease takes in the database, or a revision apart from its key and value.</summary>
    public const int RecordBytes = 48;

    private const int MaxDepth = 3;

    // Pages can be half empty, so a cause may take up to twice as much of the database as its estimate.
    private const double LeastOfOne = 0.15;
    private const double LeastOfAll = 0.35;

    /// <summary>Returns the cause if the database is at least half full.</summary>
    /// <param name="client">Makes the calls as the user, who learns only about keys that it may read.</param>
    /// <param name="report">The members' reports, or null if the user is not root.</param>
    /// <param name="sample">The newest sample.</param>
    /// <exception cref="Netcd.Rpc.RpcException">A call failed.</exception>
    public static async Task<Findings> FindAsync(EtcdClient client, ClusterReport? report, ClusterSample sample)
    {
        double? used = sample.Members.Max(static member => (double?)member.Status?.DbSizeInUse / member.Quota);
        bool isFull = used >= 0.8 || sample.Alarms.Any(static alarm => alarm.Alarm == AlarmType.Nospace);
        if (!(isFull || used >= 0.5) || await client.UsageAsync(ByteString.Empty, 1).IfOfferedAsync() is not { } all)
        {
            return Findings.None;
        }

        long inUse = sample.Members.Min(static member => member.Status?.DbSizeInUse) ?? 0;
        long leases = RecordBytes * all.Leases.Sum(static user => user.Leases);
        long total = Math.Max(1, Stored(all.Total) + leases);
        long history = all.Total.HistoryBytes + (RecordBytes * all.Total.Revisions);
        UsageEntry? top = all.Entries.FirstOrDefault();
        if (top is not null && Stored(top) < LeastOfOne * inUse)
        {
            top = ParentOf(top, all) ?? top;
        }

        long largest = top is null ? 0 : Stored(top);
        (string Title, string Reason)? cause =
            leases > largest && leases >= LeastOfOne * inUse ? OfLeases(all)
            : largest > 0 && largest >= LeastOfOne * inUse ? await OfLargestAsync(client, all, top!, report, inUse)
            : total >= LeastOfAll * inUse
                ? ("No single prefix fills the database", $"All keys together have {Contents(all.Total)}.")
            : null;
        string severity = isFull ? Severity.Warning : Severity.Info;
        return new(
            cause is var (title, reason) ? [new(severity, title, reason, "etcdctl du") { View = SpaceRisks.View }] : [],
            report is not null && total >= LeastOfAll * inUse
                ? new((double)history / total, leases > Stored(all.Total) - history)
                : null);
    }

    // The entries begin where the keys differ, so their parent directory holds all keys of the response. The children
    // of /registry/ are the exception, because they are listed beside other keys.
    private static UsageEntry? ParentOf(UsageEntry entry, UsageResponse response)
    {
        ReadOnlySpan<byte> name = entry.Name.Span[..^(entry.IsPrefix ? 1 : 0)];
        ReadOnlySpan<byte> parent = name[..(name.LastIndexOf((byte)'/') + 1)];
        return parent.Length <= 1 || parent.SequenceEqual("/registry/"u8)
            ? null
            : new UsageEntry(response.Total) { Name = ByteString.CopyFrom(parent) };
    }

    private static long SizeOf(UsageEntry entry) => entry.LiveBytes + entry.HistoryBytes;

    private static long Stored(UsageEntry entry) => SizeOf(entry) + (RecordBytes * (entry.Keys + entry.Revisions));

    private static string Contents(UsageEntry entry) =>
        $"{Amounts.OfBytes(entry.LiveBytes)} in {Amounts.Count(entry.Keys, "key")} and "
        + $"{Amounts.OfBytes(entry.HistoryBytes)} of history";

    private static (string, string) OfLeases(UsageResponse all)
    {
        long count = all.Leases.Sum(static user => user.Leases);
        string owner = all.Leases[0] is { User.Length: > 0 } most && most.Leases >= count / 4
            ? $" The user {most.User} has {Amounts.Count(most.Leases, "lease")}."
            : "";
        return (
            "Leases use the most space",
            $"There are {Amounts.Count(count, "lease")}, which take about {Amounts.OfBytes(count * RecordBytes)}."
            + $"{owner} You can limit the leases of a user with --quota-file.");
    }

    private static async Task<(string, string)> OfLargestAsync(
        EtcdClient client, UsageResponse all, UsageEntry largest, ClusterReport? report, long inUse)
    {
        for (int depth = 1; depth < MaxDepth && largest.IsPrefix; depth++)
        {
            UsageResponse below = await client.UsageAsync(largest.Name, 1);
            if (below.Entries is not [var inner] || Stored(inner) < Math.Max(0.7 * Stored(largest), LeastOfOne * inUse))
            {
                largest = below.Entries is [var first] ? ParentOf(first, below) ?? largest : largest;
                break;
            }

            largest = inner;
        }

        string name = largest.Name.ToStringUtf8();
        string reason =
            $"It has {Contents(largest)}. All keys that you can read use {Amounts.OfBytes(SizeOf(all.Total))}.";
        if (all.MostHistory is [var hot, ..] && hot.HistoryBytes > SizeOf(all.Total) / 10)
        {
            reason += $" The key {hot.Name.ToStringUtf8()} has {Amounts.Count(hot.Revisions, "old revision")}.";
        }

        // Writes are recorded by their first two directories, and only since each member started.
        int directories = name.Skip(1).Count(static c => c == '/');
        IEnumerable<ClientCost> writers = (report?.Members ?? []).SelectMany(static m => m.Writers).Where(row =>
            (largest.IsPrefix && row.Prefix.StartsWith(name, StringComparison.Ordinal))
            || (name.StartsWith(row.Prefix, StringComparison.Ordinal)
                && row.Prefix.Skip(1).Count(static c => c == '/') == Math.Min(2, directories)));
        if (LoadRanking.Group(writers, "client").MaxBy(static row => row.WrittenTotal) is { } writer
            && writer.WrittenTotal >= SizeOf(largest) / 4)
        {
            reason += $" Since the members started, {SharingRisks.Who(writer)} has written the most"
                + $"{SharingRisks.Where(writer)}.";
        }

        return ($"{name} uses the most space", reason);
    }
}
