using System.Text;
using Netcd.Core.Host;
using Netcd.Core.State.Alarms;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Rpc;

namespace Netcd.Simulation.Verification;

/// <summary>What members must agree on besides key-value pairs: members, versions, leases with their keys, alarms, the v2 tree with its history.</summary>
internal static class MemberDigest
{
    /// <summary>All of it.</summary>
    /// <param name="member">The member.</param>
    /// <param name="servesV2">Whether the v2 tree holds more than the members, whose copy there may be made anew from the database.</param>
    public static string Of(EtcdMember member, bool servesV2)
    {
        var text = new StringBuilder();
        text.Append($"{Of(member.Membership.View)}storage {member.Storage.Current}; ");
        foreach (long lease in member.Lessor.LeasesByRemainingTime().Order())
        {
            string[] keys = [.. member.Lessor.Keys(lease).Select(k => Encoding.Latin1.GetString(k.Span)).Order(StringComparer.Ordinal)];
            text.Append($"lease {lease:x} {string.Join(',', keys)}; ");
        }

        foreach (AlarmRecord alarm in member.Alarms.Get(AlarmType.None))
        {
            text.Append($"alarm {alarm}; ");
        }

        return text.Append(servesV2 ? $"v2 {V2Check.Comparable(member.V2.Store.Save())}" : "").ToString();
    }

    /// <summary>Members, cluster version and downgrade state, which memory and database both hold.</summary>
    public static string Of(MembershipView cluster)
    {
        var text = new StringBuilder();
        foreach (Core.State.Membership.Member each in cluster.Members)
        {
            text.Append($"member {each.Id:x} {each.Name} {each.IsLearner} {string.Join(',', each.PeerUrls)} {string.Join(',', each.ClientUrls)}; ");
        }

        return text.Append($"version {cluster.ClusterVersion}, downgrade {cluster.Downgrade}; ").ToString();
    }
}
