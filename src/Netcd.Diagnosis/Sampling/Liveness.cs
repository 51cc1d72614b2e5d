using System.Globalization;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;

namespace Netcd.Diagnosis.Sampling;

/// <summary>
/// Decides which members are running. An address proves nothing by itself: an advertised URL can be unreachable from
/// this machine or lead to another member. A response therefore counts for the member whose ID it carries, and a
/// silent member counts as down only if another member reports that it has no connection to it.
/// </summary>
internal static class Liveness
{
    /// <summary>Returns one sample for each member.</summary>
    /// <param name="given">The results from the endpoints that the user gave.</param>
    /// <param name="advertised">The result from each member's own address.</param>
    public static MemberSample[] Of(IReadOnlyList<MemberSample> given, IReadOnlyList<MemberSample> advertised)
    {
        MemberSample[] responses = [.. given.Concat(advertised).Where(static probe => probe.Answers)];
        MemberFigures[] witnesses =
        [
            .. responses.Select(static probe => probe.Figures).OfType<MemberFigures>()
                .Where(figures => advertised.Any(member => member.Id == figures.MemberId)),
        ];
        return [.. advertised.Select(Judge)];

        MemberSample Judge(MemberSample own)
        {
            if (Array.Find(responses, response => AuthorOf(response, advertised) == own.Id) is { } found)
            {
                found = found with { AdvertisedProblem = own.Answers ? null : own.Problem };

                // A load balancer can send the status request and the metrics request to different members.
                return found.Figures?.MemberId == own.Id
                    ? found with
                    {
                        Member = own.Member,
                        DiskStall = found.Figures.DiskStall,
                        Integrity = found.Figures.Integrity,
                    }
                    : found with { Member = own.Member, Figures = null, FiguresBefore = null };
            }

            bool isSeen = witnesses.Any(witness => witness.Reached.Contains(own.Id));
            return new MemberSample(own.Member, false)
            {
                Problem = own.Answers ? WrongMember(AuthorOf(own, advertised), advertised) : own.Problem,
                PeerProblem = own.PeerProblem,
                IsSeenByPeers = isSeen,
                IsUnknown = witnesses.Length == 0,

                // A member that refuses gRPC because of its disk still serves its metrics.
                DiskStall = own.Figures?.MemberId == own.Id ? own.Figures.DiskStall : null,

                // If no member responds, the endpoints stand in for the members, so their IDs cannot match.
                Integrity = own.Figures?.MemberId == own.Id || responses.Length == 0 ? own.Figures?.Integrity : null,
            };
        }
    }

    /// <summary>Returns the hexadecimal ID of the member that sent a response, or null if it is unknown.</summary>
    private static string? AuthorOf(MemberSample response, IReadOnlyList<MemberSample> members)
    {
        if (response.Status?.Header is { } header)
        {
            return header.MemberId.ToString("x", CultureInfo.InvariantCulture);
        }

        // A denied request has no header. Its address identifies the member only if no other member advertises it.
        Member asked = response.Member;
        bool isShared = members.Any(
            other => other.Member.ID != asked.ID && other.Member.ClientURLs.Intersect(asked.ClientURLs).Any());
        return response.Figures?.MemberId ?? (asked.ID == 0 || isShared ? null : response.Id);
    }

    private static string WrongMember(string? author, IReadOnlyList<MemberSample> members) =>
        author is null ? "several members advertise its address"
        : members.FirstOrDefault(member => member.Id == author) is { } other ? $"its address leads to {other.Name}"
        : "its address leads to another cluster";
}
