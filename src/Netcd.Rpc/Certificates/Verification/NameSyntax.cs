using System.Net;
using System.Net.Sockets;
using System.Text;
using static Netcd.Rpc.Certificates.Verification.Rule;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>The syntax of the names in certificates, and of the hosts that they are compared with.</summary>
internal static class NameSyntax
{
    /// <summary>Returns whether a name may match a wildcard. Underscores are common in private networks.</summary>
    public static bool IsHostName(string name) => name.Split('.').All(static label =>
        label.Length > 0
        && !label.StartsWith('-')
        && label.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'));

    /// <summary>Returns whether a name can be compared with constraints, label by label. It may be empty.</summary>
    public static bool IsDomain(string name) => name.Length == 0 || name.Split('.').All(static label =>
        label.Length > 0
        && label.All(static c => c is > ' ' and <= '~'));

    /// <summary>Parses an IP address, which may be in brackets. Returns null for anything else.</summary>
    public static IPAddress? AddressOf(string host)
    {
        string text = host is ['[', .. var inner, ']'] ? inner : host;

        // .NET also reads zones, ports and forms such as "127.1", which are not addresses for Go.
        IPAddress? address = IPAddress.TryParse(text, out IPAddress? parsed) ? parsed : null;
        bool isPlain = text.All(static c => char.IsAsciiHexDigit(c) || c is '.' or ':')
            && (address?.AddressFamily == AddressFamily.InterNetworkV6 || address?.ToString() == text);
        return isPlain ? address : null;
    }

    /// <summary>Returns the host of a URI (RFC 3986, 3.2), or an empty string if it has none.</summary>
    /// <exception cref="ViolationException">The URI is malformed.</exception>
    public static string HostOfUri(string uri)
    {
        Require(!uri.Any(char.IsControl), "a URI has a control character");
        string rest = uri.Split('#', '?')[0];
        int colon = rest.IndexOf(':');
        if (colon >= 0 && !rest.AsSpan(0, colon).Contains('/'))
        {
            Require(IsScheme(rest[..colon]), "a URI has an invalid scheme");
            rest = rest[(colon + 1)..];
        }

        Require(!rest.StartsWith('/') || rest.Split('%').Skip(1).All(IsEscape), "a URI has an invalid escape");
        string authority = rest.StartsWith("//", StringComparison.Ordinal) ? rest.Split('/')[2].Split('@')[^1] : "";
        int port = authority.EndsWith(']') ? -1 : authority.LastIndexOf(':');
        Require(port < 0 || authority[(port + 1)..].All(char.IsAsciiDigit), "a URI has an invalid port");

        // An escape in the host could hide it from a constraint.
        Require(!authority.Any(static c => "%\\^`{|}".Contains(c)), "a URI has an invalid character in its host");
        Require(IsDomain(authority), "a URI has an invalid host");
        return port < 0 ? authority : authority[..port];
    }

    /// <summary>Splits an email address (RFC 5321, 4.1.2), and removes quoting. Returns null if malformed.</summary>
    public static (string Local, string Domain)? MailboxOf(string address)
    {
        var local = new StringBuilder();
        bool isQuoted = address.StartsWith('"');
        int at = isQuoted ? 1 : 0;
        for (; at < address.Length && (isQuoted ? address[at] != '"' : IsInAtom(address[at])); at++)
        {
            at += address[at] == '\\' && at + 1 < address.Length ? 1 : 0;
            local.Append(address[at]);
        }

        string separator = isQuoted ? "\"@" : "@";
        string domain = address[Math.Min(at + separator.Length, address.Length)..];
        bool isValid = address.AsSpan(at).StartsWith(separator)
            && (isQuoted || !local.ToString().Split('.').Contains(""))
            && IsDomain(domain);
        return isValid ? (local.ToString(), domain) : null;
    }

    private static bool IsInAtom(char c) => char.IsAsciiLetterOrDigit(c) || "!#$%&'*+-/=?^_`{|}~.\\".Contains(c);

    private static bool IsScheme(string text) =>
        char.IsAsciiLetter(text.FirstOrDefault())
        && text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '+' or '-' or '.');

    private static bool IsEscape(string afterPercent) => afterPercent.Take(2).Count(char.IsAsciiHexDigit) == 2;
}
