using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Protocol.Rpc;

namespace Netcd.Diagnosis.Risks;

/// <summary>The state of a cluster and the next step, written for an operator who is new to etcd.</summary>
/// <param name="State"><c>healthy</c>, <c>degraded</c>, <c>down</c> or <c>unknown</c>.</param>
/// <param name="Sentence">The state in words.</param>
/// <param name="Next">What to do first, or null if nothing needs to be done.</param>
internal sealed record Verdict(string State, string Sentence, NextStep? Next)
{
    /// <summary>Determines the state of a cluster.</summary>
    /// <param name="sample">The newest sample.</param>
    /// <param name="risks">The other findings, the worst first.</param>
    public static Verdict Of(ClusterSample sample, IReadOnlyList<RiskAnswer> risks)
    {
        MemberSample[] down = [.. sample.Voters.Where(static member => member.IsDown)];
        int total = sample.Voters.Count;
        int spare = sample.Up - sample.Quorum;
        string up = $"{sample.Up} of {total} members up";
        if (sample.Endpoints.IsSplit)
        {
            return new("degraded", "Split. Clients see different data, depending on the endpoint.", First(risks));
        }

        if (!sample.Members.Any(static member => member.Answers))
        {
            return sample.Members.Any(static member => member.Integrity is { IsRepairing: true })
                ? new("unknown", "Unknown. The members that respond are waiting for a repair.", First(risks))
                : new("unknown", "Unknown. Cannot connect to any member.", CheckConnection(sample));
        }

        if (sample.Voters.Any(static member => member.RefusesKeys)
            && sample.Voters.All(static member => member.RefusesKeys || member.IsRepairing || member.IsDown))
        {
            return new("down", "Down. No member serves keys, because the members have different keys.", First(risks));
        }

        RiskAnswer[] faults = [.. MemberFaults.Of(sample)];
        if (sample.IsDown && faults is [var cause, ..])
        {
            return new("down", $"Quorum lost. {cause.Title}.", First(faults));
        }

        if (spare < 0 && !sample.HasUnknown)
        {
            NextStep restart = down.Any(static member => member.Member.Name.Length > 0)
                ? Restart(down, -spare, sample.At)
                : new($"{down[0].Name} was added as a voter but has never started, and it cannot be removed without "
                    + "its own vote. Start it at that address.", null);
            return new("down", $"Quorum lost: {up}, {sample.Quorum} needed.", WithTakeover(restart, sample));
        }

        if (!sample.HasLeader)
        {
            const string Check = "If this lasts longer than a few seconds, check that the members are running and "
                + "that they can reach each other's peer ports.";
            var check = new NextStep(Check + MemberFaults.Addresses(sample, sample.Voters), null);
            return new("down", $"No leader: {up}, but writes are failing.", check);
        }

        if (sample.Alarms.Any(static alarm => alarm.Alarm == AlarmType.Corrupt))
        {
            const string Stopped = "Writes have stopped, because one member's data differs from the others'.";
            return new("degraded", $"Corruption detected. {Stopped}", First(risks));
        }

        if (sample.Alarms.Any(static alarm => alarm.Alarm == AlarmType.Nospace))
        {
            return new("degraded", "Out of space. Keys can be read and deleted, but not written.", First(risks));
        }

        if (IntegrityRisks.Of(sample).FirstOrDefault(static risk => risk.Severity == Severity.Critical) is { } damage)
        {
            return new("degraded", $"Degraded. {damage.Title}.", First(risks));
        }

        if (sample.Voters.FirstOrDefault(static member => member.DiskStall is not null) is { } stalled)
        {
            return new("degraded", $"Degraded. {up}, but the disk of {stalled.Name} has stalled.", First(risks));
        }

        if (faults is [var fault, ..])
        {
            return new("degraded", $"Degraded. {fault.Title}.", First(faults));
        }

        if (sample.HasUnknown)
        {
            const string Check = "The other members may be running, but no member's /metrics page is available to "
                + "confirm it. Run this check from a machine that can reach every member's client URL.";
            string reached = $"Unknown. Only {sample.Up} of {total} members can be reached from here.";
            return new("unknown", reached, new NextStep(Check, null));
        }

        bool isBlind = sample.Members.Any(static member => member is { Answers: true, MetricsProblem: not null })
            || sample.Members.All(static member => member.Status is null)
            || sample.Endpoints.Silent.Count > 0;
        string[] skipped = [.. sample.Members.Where(static m => m.IsUp && m.Status is null).Select(static m => m.Name)];
        string except = skipped.Length > 0 ? $" Not fully checked: {Amounts.List(skipped)}." : "";
        string tolerance =
            spare == 0 ? "One more failure stops writes" : $"Tolerates {Amounts.Count(spare, "more failure")}";
        return down.Length > 0
                ? new("degraded", $"Degraded. {up}. {tolerance}.", WithReplacement(Restart(down, 1, sample.At), down))
            : risks is [{ Severity: Severity.Critical }, ..] || sample.Alarms.Count > 0
                ? new("degraded", $"At risk. {up}, but a critical problem needs attention.", First(risks))
            : isBlind ? new("unknown", $"Unknown. {up}, but some checks could not run.", First(risks))
            : total == 1 ? new("healthy", $"Healthy. Single member, no fault tolerance.{except}", First(risks))
            : spare == 0 ? new("healthy", $"Healthy. {up}; no fault tolerance.{except}", First(risks))
            : new("healthy", $"Healthy. {up}; tolerates {Amounts.Count(spare, "failure")}.{except}", First(risks));
    }

    /// <summary>Returns the step for the worst finding that cannot wait.</summary>
    private static NextStep? First(IReadOnlyList<RiskAnswer> risks) =>
        risks.FirstOrDefault(static risk => risk.Severity != Severity.Info) is { } worst
            ? new NextStep($"{worst.Title}. {worst.Reason}", worst.Command)
            : null;

    private static NextStep CheckConnection(ClusterSample sample)
    {
        string causes = string.Join("; ", sample.Members.Select(static member => $"{member.Name}: {member.Problem}"));
        bool isRefused = sample.Members.All(static m => m.Problem.Contains("refused", StringComparison.Ordinal));
        string advice = ProxyFailure.In(causes) is not null ? ProxyFailure.Advice : isRefused
            ? "Check --endpoints and any port forwarding. If they are right, check the service log of each member."
            : causes.Contains("the client certificate (--cert)", StringComparison.Ordinal)
            ? "The members are running, but reject your client certificate. Give --cert and --key a current one."
            : "The cluster may be running. Check --endpoints and the network. If the cluster uses TLS, use https "
                + "endpoints with --cacert, and with --cert and --key if it requires client certificates.";
        return new NextStep($"{causes.TrimEnd('.')}. {advice}", null);
    }

    private static NextStep WithReplacement(NextStep restart, MemberSample[] down) =>
        Array.Find(down, static member => member.Member.Name.Length > 0) is not { } lost ? restart : restart with
        {
            Text = $"{restart.Text} If {lost.Name} has lost its disk or its data, run "
                + $"`etcdctl member replace {AdviceText.Argument(lost.Name, lost.Id)}` instead.",
        };

    private static NextStep WithTakeover(NextStep restart, ClusterSample sample)
    {
        // A takeover waits for every member that it is not told about, including learners.
        string lost = string.Join(',', sample.Members.Where(static m => m.IsDown).Select(static m => m.Id));
        string price = sample.Voters.Count - sample.Up < sample.Quorum
            ? "The remaining members have every acknowledged write, unless the missing members have taken over "
                + "themselves. Make sure first that they have not, because their later writes would be lost."
            : "This also needs --take-over-accept-loss, because writes that only the missing members have are lost. "
                + "Make sure first that those members are stopped, and not only cut off.";
        return restart with
        {
            Text = $"{restart.Text} First try to bring the missing members back with their data: start their machines "
                + "and services, and repair the network between the members. A takeover is the last resort, because it "
                + "can lose writes. Only if those members cannot return, restart every remaining netcd member with "
                + $"--take-over-from={lost}. {price}",
        };
    }

    private static NextStep Restart(MemberSample[] down, int needed, DateTimeOffset now)
    {
        // The member that stopped last has the least to catch up on.
        MemberSample[] started =
            [.. down.Where(static m => m.Member.Name.Length > 0).OrderByDescending(static m => m.LastSeen ?? default)];
        if (started.Length == 0)
        {
            return new NextStep(
                $"{down[0].Name} was added but has never started, and it already counts toward the quorum. Start it, "
                + "or remove it with the following command. Removal needs a quorum and cannot be undone.",
                $"etcdctl member remove {down[0].Id}");
        }

        string[] names = [.. started.Select(static member => member.Name)];
        string which = needed >= names.Length ? Amounts.List(names)
            : needed == 1 ? Amounts.List(names, "or")
            : $"{needed} of {Amounts.List(names)}";
        string seen = started[0].LastSeen is not { } last ? ""
            : $" {(names.Length > 1 ? names[0] + " was last" : "Last")} seen {Amounts.Of(now - last)} ago.";
        return new NextStep(
            $"Restart {which}.{seen} Check the service log on the member's machine first.",
            AdviceText.OnHostOf(started[0], "journalctl -u etcd -n 50; sudo systemctl restart etcd"));
    }
}
