using System.Text.RegularExpressions;

namespace Netcd.Guides.Tests.Pages;

/// <summary>A command with its output in the text.</summary>
/// <param name="Command">As typed.</param>
/// <param name="Output">What the page shows; null when it shows nothing and anything is right.</param>
internal sealed partial record Step(string Command, string? Output)
{
    /// <summary>Whether it changes nothing, so that a reader may give it again.</summary>
    public bool OnlyLooks => Looks().IsMatch(Command);

    /// <summary>Whether something of it goes on in the background.</summary>
    public bool LeavesJobs => Job().IsMatch(Command);

    [GeneratedRegex(@"[^&]&\s*(\n|$)")]
    private static partial Regex Job();

    [GeneratedRegex(@"^(etcdctl (endpoint|member list|get|alarm list|doctor)\b|curl (?!.*(-d|-X|--data)\b))")]
    private static partial Regex Looks();
}
