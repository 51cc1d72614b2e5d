using System.Text.RegularExpressions;
using Netcd.Server.Discovery;

namespace Netcd.Server.Http;

/// <summary>The command line as the debug pages show it to callers without a user.</summary>
internal static partial class PublicCommandLine
{
    /// <summary>A discovery URL ends in the token with which a server joins the cluster.</summary>
    private static readonly string[] SecretFlags = ["initial-cluster-token", "discovery-token", "discovery"];

    /// <summary>Masks tokens, passwords and the credentials in URLs.</summary>
    public static string[] Of(IEnumerable<string> commandLine) =>
    [
        .. DiscoveryPassword.HideIn(commandLine, SecretFlags)
            .Select(static word => UrlCredentials().Replace(word, "://***@")),
    ];

    // A password that was not escaped can contain any character, so everything up to the last @ is masked.
    [GeneratedRegex("://.*@")]
    private static partial Regex UrlCredentials();
}
