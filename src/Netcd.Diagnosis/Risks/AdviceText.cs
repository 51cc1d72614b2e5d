using System.Text.RegularExpressions;
using Netcd.Diagnosis.Sampling;

namespace Netcd.Diagnosis.Risks;

/// <summary>Fits advice to the place where it will be used.</summary>
internal static partial class AdviceText
{
    private const string Ssh = "ssh -t ";

    /// <summary>Names configuration keys instead of server flags for members that ignore flags.</summary>
    public static string ForDeployment(string text, ClusterSample sample)
    {
        bool[] usesFile = [.. sample.Members.Select(static m => m.Figures?.Settings.UsesFile).OfType<bool>()];
        return !usesFile.Contains(true) ? text : ServerFlag().Replace(text, flag =>
        {
            string key = flag.Groups[1].Value;
            string entry = flag.Groups[2].Success ? $"`{key}: \"{flag.Groups[2]}\"`"
                : key == "take-over-accept-loss" ? $"`{key}: true`"
                : $"`{key}`";
            return usesFile.Contains(false)
                ? $"{flag} ({entry} in a configuration file)"
                : $"{entry} in the configuration file";
        });
    }

    /// <summary>Returns a name, path or URL for a command, or a placeholder if a shell would interpret it.</summary>
    public static string Argument(string? text, string placeholder) =>
        text is not null && PlainWord().IsMatch(text) ? text : placeholder;

    /// <summary>Returns a command that acts on a member's host, on whichever machine it is pasted.</summary>
    public static string OnHostOf(MemberSample member, string command)
    {
        string? host = member.Member.PeerURLs.Concat(member.Member.ClientURLs)
            .Select(static url => Uri.TryCreate(url, UriKind.Absolute, out Uri? parsed) ? parsed : null)
            .Where(static url => url is { Scheme: "http" or "https", Host: not ("0.0.0.0" or "[::]") })
            .OrderBy(static url => url!.IsLoopback)
            .FirstOrDefault()?.DnsSafeHost;
        return $"{Ssh}{Argument(host, "HOST")} '{command}' # on {Argument(member.Name, member.Id)}";
    }

    /// <summary>Returns whether a command comes from <see cref="OnHostOf"/>.</summary>
    public static bool IsOnHost(string? command) => command?.StartsWith(Ssh, StringComparison.Ordinal) == true;

    [GeneratedRegex(@"--((?:take-over|quota|auto-compaction|audit-log|backup|emulated|listen|advertise)-[a-z-]+)"
        + @"(?:=(\S*\w))?")]
    private static partial Regex ServerFlag();

    [GeneratedRegex(@"^[\w./][\w.,:/\[\]-]*\z")]
    private static partial Regex PlainWord();
}
