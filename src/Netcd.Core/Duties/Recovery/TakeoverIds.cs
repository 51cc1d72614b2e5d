using System.Globalization;
using Netcd.Core.State.Membership;
using Netcd.Primitives.GoText;

namespace Netcd.Core.Duties.Recovery;

/// <summary>Explains what is wrong with the value of <c>--take-over-from</c>.</summary>
internal static class TakeoverIds
{
    /// <summary>Formats members with their IDs and names.</summary>
    public static string Describe(IEnumerable<Member> members) => string.Join(", ", members.Select(static member =>
        $"{MemberIds.ToText(member.Id)} ({(member.Name.Length > 0 ? member.Name : member.PeerUrls[0])})"));

    /// <summary>
    /// Returns the first certain mistake, or null. An unknown ID alone is none, because that member may have been added
    /// after the end of this member's log.
    /// </summary>
    public static string? FindMistake(string flag, MembershipView view, ulong self) => flag
        .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        .Select(part => Examine(part, view, self) is { } mistake ? $"{GoQuote.Quote(part)} {mistake}" : null)
        .FirstOrDefault(static mistake => mistake is not null);

    /// <summary>Says that IDs belong to no member.</summary>
    public static string DescribeUnknown(IEnumerable<ulong> ids, MembershipView view) =>
        $"no member has the ID {MemberIds.ToList(ids)}. The members are {Describe(view.Members)}";

    private static string? Examine(string part, MembershipView view, ulong self)
    {
        bool isId = MemberIds.TryParse(part, out ulong id);
        if (isId && (view.IsRemoved(id) || view.Find(id) is not null))
        {
            return id == self ? "is this member's own ID, but only the remaining members can take over" : null;
        }

        return Suggest("is a name, not an ID", member => member.Name == part)
            ?? Suggest("is decimal, not hexadecimal", m => m.Id.ToString(CultureInfo.InvariantCulture) == part)
            ?? Suggest(
                "is only part of an ID", m => MemberIds.ToText(m.Id).Contains(part, StringComparison.OrdinalIgnoreCase))
            ?? (isId ? null : $"is not a hexadecimal member ID. The members are {Describe(view.Members)}");

        string? Suggest(string mistake, Func<Member, bool> matches) =>
            view.Members.Any(matches) ? $"{mistake}; use {Describe(view.Members.Where(matches))}" : null;
    }
}
