using System.Globalization;
using Netcd.Core.State.Membership;

namespace Netcd.Server.Kubernetes;

/// <summary>A member that runs in a pod of the StatefulSet, as the leader sees it.</summary>
/// <param name="Id">The member ID.</param>
/// <param name="Ordinal">The number in the pod's name.</param>
/// <param name="IsConnected">Whether it is connected now.</param>
/// <param name="IsHealthy">Whether it is a voter that has been connected for several seconds.</param>
internal sealed record PodMember(ulong Id, int Ordinal, bool IsConnected, bool IsHealthy)
{
    /// <summary>
    /// Returns the ordinal of a member's pod, or null if it runs elsewhere. The peer URL is used because a member that
    /// has not started has no name. Its domain must be the leader's, which rules out a StatefulSet of the same name in
    /// another namespace.
    /// </summary>
    public static int? OrdinalOf(Member member, string statefulSet, Member self) =>
        HostOf(member) is [var pod, var domain] && HostOf(self) is [_, var ownDomain] && domain == ownDomain
        && pod.StartsWith(statefulSet + "-", StringComparison.Ordinal)
        && int.TryParse(pod.AsSpan(statefulSet.Length + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int n)
            ? n
            : null;

    private static string[] HostOf(Member member) =>
        Uri.TryCreate(member.PeerUrls.FirstOrDefault(), UriKind.Absolute, out Uri? url) ? url.Host.Split('.', 2) : [];
}
