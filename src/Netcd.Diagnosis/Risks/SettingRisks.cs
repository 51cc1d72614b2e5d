using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports settings that have no effect, or that contradict the member's data.</summary>
internal static class SettingRisks
{
    public static IEnumerable<RiskAnswer> Of(ClusterSample sample) => sample.Members.SelectMany(member =>
        Of(sample, member, member.Figures?.Settings ?? new()).Select(risk => risk with { Member = member.Name }))
        .Concat(DifferentLimits(sample));

    // A client can wait out a rate limit, but a request that is too large for one member fails whenever it gets there.
    private static IEnumerable<RiskAnswer> DifferentLimits(ClusterSample sample) =>
        from member in sample.Members
        from limit in member.Figures?.Settings.Limits ?? []
        group (member.Name, limit.Value) by limit.Flag into flag
        let values = flag.GroupBy(static it => it.Value, static it => it.Name)
            .Select(static same => $"{same.Key:0} on {Amounts.List([.. same])}").ToArray()
        where values.Length > 1
        select new RiskAnswer(
            flag.Key.EndsWith("-rate", StringComparison.Ordinal) ? Severity.Warning : Severity.Critical,
            "The members have different request limits",
            $"--{flag.Key} is {string.Join(", and ", values)}, so the member that receives a request decides whether "
            + "it fails. Give every member the same value, and restart those that change.");

    private static IEnumerable<RiskAnswer> Of(ClusterSample sample, MemberSample member, SettingsReport settings)
    {
        if (settings.IsFileInvalid)
        {
            yield return new(
                Severity.Critical,
                $"{member.Name} could not restart with its configuration file",
                "The file has changed since the member started. Its log has the error, and so does "
                + "`etcd check --config-file FILE` on its machine. Correct the file before the member stops.");
        }

        if (settings is { Pending.Count: > 0, IsFileInvalid: false })
        {
            yield return new(
                Severity.Warning,
                $"{member.Name} differs from its configuration file in {Amounts.List([.. settings.Pending])}",
                "The file has changed since the member started, and a change takes effect only with a restart. "
                + "Restart one member at a time, or change the file back.");
        }

        if (settings.Ignored.Count > 0)
        {
            string[] keys = [.. settings.Ignored.Where(static s => s.Key.Length > 0).Select(static s => $"`{s.Key}`")];
            yield return new(
                Severity.Warning,
                $"{member.Name} ignores {Amounts.List([.. settings.Ignored.Select(static s => s.Setting)])}",
                "A member with a configuration file ignores flags, variables and unknown keys. Remove them"
                + (keys.Length > 0 ? $", set {Amounts.List(keys)} in the file if you need that," : "")
                + " and restart the member.");
        }

        if (settings.UnrecordedPeerUrls is { } urls && !AddressFaults.Explains(sample, member))
        {
            string recorded = string.Join(',', member.Member.PeerURLs.DefaultIfEmpty("http://localhost:2380"));
            string cause = $"The cluster has recorded {recorded} for it instead of {urls}, so no member can join.";
            string update = $"etcdctl member update {member.Id} --peer-urls={AdviceText.Argument(urls, "URL")}";
            yield return settings.IsRestoredAlone
                ? new(
                    Severity.Critical,
                    $"{member.Name} was restored as a separate cluster",
                    $"Its settings list other members, but its data does not. {cause} If the others are running, run "
                    + "etcdctl doctor with the endpoints of all. To keep this cluster, correct the URL.",
                    update)
                : new(Severity.Warning, $"The peer URL of {member.Name} is wrong", cause, update);
        }

        if (settings.Name is { } name && member is { Member.Name.Length: > 0, IsLeaderless: true }
            && name != member.Name && !AddressFaults.Explains(sample, member))
        {
            yield return new(
                Severity.Warning,
                $"{member.Name} runs under the name {name}",
                "Unless you have renamed it, check that its host has the right data directory and settings.");
        }

        if (settings.HasTakeover)
        {
            yield return new(
                Severity.Warning,
                $"{member.Name} is set to take over from lost members",
                sample.IsDown
                    ? "Its log says what the takeover is waiting for, or why it was refused."
                    : "If those members have taken over too, they are a separate cluster that this one cannot see. "
                        + "Run etcdctl doctor with the endpoints of both sides. Then remove --take-over-from.");
        }
    }
}
