using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Protocol.Rpc;

namespace Netcd.Diagnosis.Risks;

/// <summary>Finds what will hurt, or already does. Pure.</summary>
internal static class RiskList
{
    private const double SlowSyncMs = 25;
    private const double SlowNetworkMs = 100;
    private const long FarBehind = 5000;
    private const double FewInodes = 200;
    private const double CriticalInodes = 50;

    /// <summary>The risks, the worst first.</summary>
    /// <param name="sample">The newest look.</param>
    /// <param name="growth">Bytes per second by which the data grows; 0: not known, or it does not.</param>
    /// <param name="more">The results of the checks that need calls of their own.</param>
    public static IReadOnlyList<RiskAnswer> Of(ClusterSample sample, double growth, Findings more) =>
    [
        .. Alarms(sample)
            .Concat(SpaceRisks.Of(sample, growth, more.Space))
            .Concat(IntegrityRisks.Of(sample))
            .Concat(StalledDisks(sample))
            .Concat(MemberFaults.Of(sample))
            .Concat(Outages(sample))
            .Concat(ElectionRisks.Of(sample))
            .Concat(sample.Members.Where(static member => member.Answers).SelectMany(member => OfMember(sample, member)))
            .Concat(CoverageRisks.Of(sample))
            .Concat(Connections(sample))
            .Concat(ClockRisks.Of(sample))
            .Concat(DescriptorRisks.Of(sample))
            .Concat(ClientCertificateRisks.Of(sample, more.Clients))
            .Concat(BackupRisks.Of(sample))
            .Concat(SettingRisks.Of(sample))
            .Concat(TokenRisks.Of(sample))
            .Concat(sample.Members.SelectMany(Records))
            .Concat(Settings(sample))
            .Concat(HistoryRisks.Of(sample))
            .Concat(Redundancy(sample))
            .Concat(Versions(sample))
            .Concat(DowngradeRisks.Of(sample))
            .MergeMembers()
            .Concat(more.Risks)
            .OrderBy(static risk => Severity.Rank(risk.Severity)),
    ];

    private static IEnumerable<RiskAnswer> Alarms(ClusterSample sample)
    {
        foreach ((AlarmType alarm, MemberSample? member)
            in sample.Alarms.Where(static a => a.Alarm != AlarmType.Nospace))
        {
            string name = member?.Name ?? "A removed member";
            RiskAnswer risk = alarm switch
            {
                AlarmType.Corrupt when member is { Member.IsLearner: true } => DivergenceRisks.OfMember(sample, member),
                AlarmType.Corrupt => new(
                    Severity.Critical,
                    $"{name} has data that differs from the other members'",
                    "Its disk or memory may be faulty. Compare the hashes, then replace the member that differs. "
                    + "Move its data aside, because no other member has it.",
                    "etcdctl endpoint hashkv --cluster --write-out=table"),
                _ => new(Severity.Warning, $"{name} has raised an alarm", "Its type is unknown.", "etcdctl alarm list"),
            };
            yield return risk with { Member = member?.Member.Name };
        }
    }

    private static IEnumerable<RiskAnswer> StalledDisks(ClusterSample sample) =>
        sample.Members.Where(static member => member.DiskStall is not null).Select(static member => new RiskAnswer(
            Severity.Critical,
            $"The disk of {member.Name} has stalled",
            $"A write has been waiting for {Amounts.Of(member.DiskStall!.Value)}. "
            + (member.IsReachable ? "The member serves from memory" : "The member refuses requests")
            + " and does not count toward the quorum. Check the disk, or replace the member.",
            Member: member.Member.Name));

    private static IEnumerable<RiskAnswer> Outages(ClusterSample sample)
    {
        if (!sample.Members.Any(static member => member.Answers))
        {
            yield break;
        }

        if (!sample.HasLeader && (sample.Up >= sample.Quorum || sample.HasUnknown) && !MemberFaults.Of(sample).Any())
        {
            yield return new(Severity.Critical, "The cluster has no leader", "Writes and linearizable reads fail.");
        }

        foreach (RiskAnswer risk in sample.Endpoints.SilentRisks())
        {
            yield return risk;
        }

        foreach (MemberSample member in sample.Members.Where(
            m => m is { Answers: false, DiskStall: null, Integrity: not { IsRepairing: true } }
                && !MemberFaults.Explains(sample, m)))
        {
            string cause = member.Problem.TrimEnd('.');
            yield return member.Member is { IsLearner: true, Name: "" }
                ? new(
                    Severity.Warning,
                    $"The learner {member.Name} was added but has never started",
                    "If member replace was interrupted, run it again, and it prints the settings to start the member "
                    + $"with. If you do not need the learner, run `etcdctl member remove {member.Id}`.")
                : member.IsDown
                ? new(
                    sample.IsDown ? Severity.Critical : Severity.Warning,
                    $"{member.Name} is down",
                    $"None of the responding members is connected to it, and a direct request failed: {cause}."
                    + PeerErrors.About(sample, member),
                    Member: member.Member.Name)
                : new(
                    Severity.Warning,
                    $"Cannot connect to {member.Name} from here",
                    (member.IsUp ? "It is running, because another member is connected to it. " : "")
                    + $"Its disk, quota and certificates were not checked: {cause}. "
                    + $"It advertises {string.Join(", ", member.Member.ClientURLs.DefaultIfEmpty("no client URL"))}.",
                    Member: member.Member.Name);
        }
    }

    private static IEnumerable<RiskAnswer> OfMember(ClusterSample sample, MemberSample member)
    {
        string? name = member.Member.Name;
        if (member.Figures?.DiskFree is { } free && member.Status is { } status && free < Math.Max(status.DbSize, 512L << 20))
        {
            yield return new(
                free < 256L << 20 ? Severity.Critical : Severity.Warning,
                $"The disk of {name} is nearly full",
                $"Free space is {Amounts.OfBytes(free)}. A member stops when its disk is full, and defragmentation "
                + $"needs as much free space as the database uses ({Amounts.OfBytes(status.DbSize)}).",
                null,
                name);
        }

        if (member.Figures?.FreeInodes is < FewInodes and var inodes)
        {
            yield return new(
                inodes < CriticalInodes ? Severity.Critical : Severity.Warning,
                $"The disk of {name} is running out of inodes",
                $"It can take {Amounts.Count((long)inodes, "more file")}. A member stops when it cannot create its "
                + "next WAL segment. Delete files on that volume, or enlarge it.",
                AdviceText.OnHostOf(member, "df -i"),
                name);
        }

        foreach (RiskAnswer risk in CertificateRisks.OfMember(name, member.Figures, sample.At))
        {
            yield return risk;
        }

        if (member.SyncMs is >= SlowSyncMs and var sync)
        {
            yield return new(
                Severity.Warning,
                $"The disk of {name} is slow",
                $"A WAL sync takes {sync:0} ms and should take less than 10 ms. Use a dedicated or faster disk.",
                null,
                name);
        }

        if (member.RoundTrip is { TotalMilliseconds: >= SlowNetworkMs and var wait })
        {
            string reason = $"A status request took {wait:0} ms. The network is slow, or the member is busy.";
            yield return new(Severity.Info, $"{name} responds slowly", reason, null, name);
        }

        if (member.Status is { } told && sample.Applied - (long)told.RaftAppliedIndex is > FarBehind and var behind)
        {
            yield return new(
                Severity.Warning,
                $"{name} lags by {behind} entries",
                "Serializable reads from it may be stale. It will catch up unless its disk or network is too slow.",
                null,
                name);
        }
    }

    private static IEnumerable<RiskAnswer> Connections(ClusterSample sample)
    {
        MemberSample[] suspects = [.. sample.Members.Where(member => !MemberFaults.Explains(sample, member))];
        foreach (MemberSample member in suspects.Where(static member => member.Figures is not null))
        {
            string[] unreached = [.. suspects.Where(other => other.Answers && other != member && member.Figures!.Unreached.Contains(other.Id)).Select(static other => other.Name)];
            if (unreached.Length > 0)
            {
                yield return new(
                    Severity.Warning,
                    $"{member.Name} cannot reach {Amounts.List(unreached, "or")}",
                    "They are running, so check the network between their peer ports. If the leader fails now, the "
                    + "others may be unable to elect a new one."
                    + PeerErrors.About(sample, suspects.Where(other => unreached.Contains(other.Name))),
                    sample.IsDown ? null : "etcdctl member list --write-out=table",
                    member.Member.Name);
            }
        }
    }

    private static IEnumerable<RiskAnswer> Records(MemberSample member)
    {
        if (member.Figures?.LostAuditEvents is > 0 and var lost)
        {
            yield return new(
                Severity.Warning,
                $"The audit log of {member.Name} has lost {Amounts.Count((long)lost, "event")}",
                "Its disk was full or too slow. Free some space, or log less with --audit-log-skip-prefixes.",
                null,
                member.Member.Name);
        }
    }

    private static IEnumerable<RiskAnswer> Settings(ClusterSample sample)
    {
        if (sample.Members.Where(static member => member.Quota is not null).OrderBy(static member => member.Quota).ToArray() is [var least, .., var most] && least.Quota != most.Quota)
        {
            yield return new(
                Severity.Warning,
                "The members have different quotas",
                $"The cluster rejects writes once the database of {least.Name} reaches "
                + $"{Amounts.OfBytes(least.Quota!.Value)}, although {most.Name} allows "
                + $"{Amounts.OfBytes(most.Quota!.Value)}. Set the same --quota-backend-bytes on every member.");
        }
    }

    private static IEnumerable<RiskAnswer> Redundancy(ClusterSample sample)
    {
        // If no member responds, the list may only be the user's endpoints. Without a quorum, it cannot change.
        if (sample.IsDown || !sample.Members.Any(static member => member.Answers))
        {
            yield break;
        }

        int voters = sample.Voters.Count;
        if (voters is 1 or 2)
        {
            bool usesTls = sample.Voters[0].Member.PeerURLs.Any(static url => url.Split(':')[0] == "https");
            yield return new(
                Severity.Info,
                "The cluster cannot tolerate a member failure",
                "Run at least three members. Add each one as a learner, start it, and then promote it."
                + (voters == 2 ? " If member replace was interrupted, run the command that it printed instead." : ""),
                "etcdctl member add NAME --learner --peer-urls=http://HOST:2380"
                    .Replace("http:", usesTls ? "https:" : "http:", StringComparison.Ordinal));
        }
        else if (voters % 2 == 0)
        {
            yield return new(
                Severity.Info,
                $"{voters} members are no safer than {voters - 1}",
                $"Both sizes tolerate {Amounts.Count((voters - 1) / 2, "failure")}. Add or remove one member, unless half "
                + "of them run at each of two sites. Then either site has every write, and can continue alone with "
                + "--take-over-from.");
        }

        foreach (MemberSample learner in sample.Members.Where(member => member.Member.IsLearner && member.IsUp
            && !IntegrityRisks.IsSuspect(sample, member) && !MemberFaults.Explains(sample, member)))
        {
            yield return new(
                Severity.Info,
                $"{learner.Name} is a learner",
                "It does not vote. Promote it once it has caught up.",
                $"etcdctl member promote {learner.Id}",
                learner.Member.Name);
        }
    }

    private static IEnumerable<RiskAnswer> Versions(ClusterSample sample)
    {
        string[] versions = [.. sample.Members.Select(static member => member.Status?.Version).OfType<string>().Distinct().Order(StringComparer.Ordinal)];
        if (versions.Length > 1)
        {
            yield return new(
                Severity.Info,
                "The members run different versions",
                $"They run {Amounts.List(versions)}. Mix versions only during an upgrade.");
        }
    }
}
