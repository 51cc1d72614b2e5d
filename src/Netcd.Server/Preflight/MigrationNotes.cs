using Netcd.Core.Bootstrap;
using Netcd.Core.Host.Offline;
using Netcd.Core.Membership;
using Netcd.Server.Hosting;

namespace Netcd.Server.Preflight;

/// <summary>Selects the parts of the migration guide that apply to a directory of etcd.</summary>
internal static class MigrationNotes
{
    public static IEnumerable<string> Precautions(StartPreview preview)
    {
        EtcdVersion? version = preview.ClusterVersion;
        bool isMixed = preview.Members!.Voters.Count + preview.Members.Learners.Count > 1;
        bool isBesideOld = isMixed && version < EtcdRelease.V36.Line;
        return Applicable(
            (true, "etcd wrote this directory. Save a snapshot, keep the old program, and run `etcdutl replay` first"),
            (version < EtcdRelease.V35.Line,
                "etcd 3.4 and older cannot open the directory after netcd. The only way back is to restore a snapshot"),
            (preview.HasAlarm, "an alarm is active. Clear it first"),
            (isMixed, "replace a follower first and the leader last. Never start a copy where it can reach the peers"),
            (isMixed && version == EtcdRelease.V36.Line, "first update all members to etcd 3.6.14 or later"),
            (isBesideOld && preview.HasAuthentication != false,
                (preview.HasAuthentication is null ? "if authentication is enabled," : "authentication is enabled, so")
                + " first update all members to etcd 3.5.28 or later, which checks permissions in nested transactions"),
            (isBesideOld, "during an alarm, send transactions to netcd members, and do not restart an etcd member"),
            (isBesideOld && preview.Members.Learners.Count > 0, "send `member update` for a learner to a netcd member"),
            (preview.Members.Learners.Contains(preview.Facts.Log!.Owner.NodeId),
                "this learner is not a harmless trial, because its alarms stop the writes of the whole cluster"));
    }

    public static IEnumerable<string> Features(EtcdOptions options, MemberOptions member) => Applicable(
        (!member.OnlyReportsDivergence,
            "self-repair if a majority contradicts this member's keys (--divergence-report-only disables it)"),
        (!options.Http.Cors.Contains("*"), "the refusal of pages of other websites (--cors=* disables it)"),
        (options.Http.EnableConsole, "the web console (--enable-console=false disables it)"),
        (member.CompactsEarly,
            "early compaction near the quota, if the cluster compacts at all (--auto-compaction-size=0 disables it)"),
        (member.AutoDisarmNoSpace, "automatic recovery from NOSPACE (--auto-disarm-nospace=false disables it)"),
        (member.FastFailover, "failover before the election timeout (--fast-failover=false disables it)"),
        (member.FairScheduling, "fair scheduling under overload (--fair-scheduling=false disables it)"),
        (member.ScrubInterval > TimeSpan.Zero, "a regular scrub of all files (--scrub-interval=0 disables it)"),
        (true, "further safeguards, which the migration guide lists under \"What netcd switches on\""));

    private static IEnumerable<string> Applicable(params (bool Applies, string Text)[] notes) =>
        notes.Where(static note => note.Applies).Select(static note => note.Text);
}
