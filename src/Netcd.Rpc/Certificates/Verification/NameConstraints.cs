using System.Formats.Asn1;
using System.Net;
using static Netcd.Rpc.Certificates.Verification.AsnReading;
using static Netcd.Rpc.Certificates.Verification.Rule;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>
/// The names that a CA may issue (RFC 5280, 4.2.1.10). As in Go, they apply only to alternative names, directory names
/// are not supported, and a domain includes its subdomains for every kind of name. Immutable.
/// </summary>
internal sealed class NameConstraints
{
    private readonly Subtrees _permitted;
    private readonly Subtrees _excluded;

    public NameConstraints(AsnReader value)
    {
        AsnReader both = value.ReadSequence();
        _permitted = new Subtrees(both.ReadOptionalSequence(0));
        _excluded = new Subtrees(both.ReadOptionalSequence(1));
        both.ThrowIfNotEmpty();
        value.ThrowIfNotEmpty();
        Require(Count > 0, "its name constraints are empty");
    }

    public int Count => _permitted.Count + _excluded.Count;

    public bool IsUnderstood => !_permitted.HasUnknownKind && !_excluded.HasUnknownKind;

    /// <exception cref="ViolationException">A name is not allowed. The message is that name.</exception>
    public void Check(AlternativeNames names)
    {
        foreach (string name in names.Dns)
        {
            string what = $"DNS name {Printable(name)}";
            Require(NameSyntax.IsDomain(name), what);
            Require(IsPermitted(_permitted.Dns, domain => IsWithin(name, domain)), what);
            Require(!_excluded.Dns.Any(domain => IsWithin(name, domain)), what);
            Require(!_excluded.Dns.Any(domain => IsWildcardFor(name, domain)), what);
        }

        foreach (byte[] address in names.Addresses)
        {
            string what = $"IP address {new IPAddress(address)}";
            Require(IsPermitted(_permitted.Networks, network => IsWithin(address, network)), what);
            Require(!_excluded.Networks.Any(network => IsWithin(address, network)), what);
        }

        foreach (string email in names.Emails)
        {
            string what = $"email address {Printable(email)}";
            (string Local, string Domain)? mailbox = NameSyntax.MailboxOf(email);
            Require(mailbox is not null, what);
            Require(IsPermitted(_permitted.Emails, allowed => IsWithin(mailbox ?? ("", ""), allowed)), what);
            Require(!_excluded.Emails.Any(denied => IsWithin(mailbox ?? ("", ""), denied)), what);
            Require(
                !_excluded.Emails.Any(denied => denied.Local is null && IsWildcardFor(mailbox?.Domain, denied.Domain)),
                what);
        }

        foreach (string host in names.UriHosts)
        {
            string what = $"URI with the host '{Printable(host)}'";
            Require(host.Length > 0, what);
            Require(NameSyntax.AddressOf(host) is null, what);
            Require(NameSyntax.IsDomain(host), what);
            Require(IsPermitted(_permitted.UriHosts, domain => IsWithin(host, domain)), what);
            Require(!_excluded.UriHosts.Any(domain => IsWithin(host, domain)), what);
            Require(!_excluded.UriHosts.Any(domain => IsWildcardFor(host, domain)), what);
        }
    }

    /// <summary>A kind of name without a permitted subtree is not restricted.</summary>
    private static bool IsPermitted<T>(List<T> subtrees, Func<T, bool> contains) =>
        subtrees.Count == 0 || subtrees.Any(contains);

    /// <summary>An empty domain contains every name, and one with a leading dot contains only subdomains.</summary>
    private static bool IsWithin(string name, string domain) => domain.Length == 0 || (
        name.EndsWith(domain, StringComparison.OrdinalIgnoreCase)
        && (name.Length <= domain.Length || domain[0] == '.' || name[^(domain.Length + 1)] == '.'));

    /// <summary>The name <c>*.example</c> is valid for the host <c>a.example</c>, which may be excluded.</summary>
    private static bool IsWildcardFor(string? name, string domain) =>
        name is ['*', ..]
        && domain.Contains('.')
        && Parent(name).Equals(Parent(domain), StringComparison.OrdinalIgnoreCase);

    private static ReadOnlySpan<char> Parent(ReadOnlySpan<char> name) =>
        name.Contains('.') ? name[name.IndexOf('.')..] : [];

    /// <summary>A network is an address followed by a mask. No IPv6 network contains a mapped IPv4 address.</summary>
    private static bool IsWithin(byte[] address, byte[] network) =>
        network.Length == 2 * address.Length
        && IsMapped(address) == IsMapped(network.AsSpan(0, network.Length / 2))
        && HasPrefix(address, network, network.AsSpan(network.Length / 2));

    private static bool IsMapped(ReadOnlySpan<byte> address) => address is [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, ..];

    private static bool HasPrefix(byte[] address, byte[] prefix, ReadOnlySpan<byte> mask)
    {
        int difference = 0;
        for (int i = 0; i < Math.Min(address.Length, mask.Length); i++)
        {
            difference |= (address[i] ^ prefix[i]) & mask[i];
        }

        return difference == 0;
    }

    private static bool IsWithin((string Local, string Domain) mailbox, (string? Local, string Domain) subtree) =>
        subtree.Local is null ? IsWithin(mailbox.Domain, subtree.Domain) : IsSameMailbox(mailbox, subtree);

    private static bool IsSameMailbox((string Local, string Domain) one, (string? Local, string Domain) other) =>
        one.Local == other.Local
        && one.Domain.Equals(other.Domain, StringComparison.OrdinalIgnoreCase);

    private sealed class Subtrees
    {
        public Subtrees(AsnReader? list)
        {
            for (; list is { HasData: true }; Count++)
            {
                // The minimum and the maximum that may follow the name are not used in this profile.
                AsnReader subtree = list.ReadSequence();
                if (subtree.ReadOptional(AlternativeNames.DnsTag) is { } dns)
                {
                    Dns.Add(Domain(AsciiText(dns)));
                }
                else if (subtree.ReadOptional(AlternativeNames.AddressTag) is { } network)
                {
                    Require(network.Length is 8 or 32, "a name constraint has an invalid network");
                    string mask = string.Concat(network[(network.Length / 2)..].Select(static b => $"{b:b8}"));
                    Require(!mask.Contains("01", StringComparison.Ordinal), "a name constraint has an invalid mask");
                    Networks.Add(network);
                }
                else if (subtree.ReadOptional(AlternativeNames.EmailTag) is { } email)
                {
                    string text = AsciiText(email);
                    (string Local, string Domain)? mailbox = NameSyntax.MailboxOf(text);
                    Require(mailbox is not null || !text.Contains('@'), "a name constraint has an invalid mailbox");
                    Emails.Add((mailbox?.Local, mailbox?.Domain ?? Domain(text)));
                }
                else if (subtree.ReadOptional(AlternativeNames.UriTag) is { } host)
                {
                    Require(NameSyntax.AddressOf(AsciiText(host)) is null, "a URI constraint is an IP address");
                    UriHosts.Add(Domain(AsciiText(host)));
                }
                else
                {
                    subtree.ReadEncodedValue();
                    HasUnknownKind = true;
                }
            }
        }

        public int Count { get; }

        public bool HasUnknownKind { get; }

        public List<string> Dns { get; } = [];

        public List<byte[]> Networks { get; } = [];

        public List<(string? Local, string Domain)> Emails { get; } = [];

        public List<string> UriHosts { get; } = [];

        private static string Domain(string text)
        {
            Require(NameSyntax.IsDomain(text is ['.', _, ..] ? text[1..] : text), "a name constraint is not a domain");
            return text;
        }
    }
}
