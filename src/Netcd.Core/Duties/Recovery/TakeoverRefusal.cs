using System.Collections.Immutable;
using Netcd.Core.Bootstrap;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Duties.Recovery;

/// <summary>
/// The content of <c>member/takeover-refused</c>. A service manager restarts a member with the same flags, and that
/// must not count as a new request: the operator has not accepted the loss of what was written since the refusal.
/// </summary>
/// <param name="Request">The settings that were refused, as <see cref="RequestOf"/> formats them.</param>
/// <param name="Reason">Why they were refused.</param>
internal sealed record TakeoverRefusal(string Request, string Reason)
{
    /// <summary>Formats the settings so that another spelling of the same IDs is the same request.</summary>
    public static string RequestOf(MemberOptions options) =>
        (MemberIds.TryParseAll(options.TakeOverFrom, out ImmutableSortedSet<ulong> ids)
            ? MemberIds.ToList(ids)
            : options.TakeOverFrom.ReplaceLineEndings(" "))
        + (options.TakeOverAcceptsLoss ? ";accept-loss" : ";");
}
