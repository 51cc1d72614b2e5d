using System.Formats.Asn1;
using System.Net;
using static Netcd.Rpc.Certificates.Verification.AsnReading;
using static Netcd.Rpc.Certificates.Verification.Rule;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>The subject alternative names (RFC 5280, 4.2.1.6) of the four kinds that Go knows. Immutable.</summary>
internal sealed class AlternativeNames
{
    public const int EmailTag = 1, DnsTag = 2, UriTag = 6, AddressTag = 7;

    private readonly ReadOnlyMemory<byte> _encoded;

    public AlternativeNames(AsnReader value)
    {
        _encoded = value.PeekEncodedValue();
        for (AsnReader names = value.ReadSequence(); names.HasData;)
        {
            if (names.ReadOptional(DnsTag) is { } dns)
            {
                Dns.Add(AsciiText(dns));
            }
            else if (names.ReadOptional(AddressTag) is { } address)
            {
                Require(address.Length is 4 or 16, "an IP address has neither 4 nor 16 bytes");
                Addresses.Add(address);
            }
            else if (names.ReadOptional(EmailTag) is { } email)
            {
                Emails.Add(AsciiText(email));
            }
            else if (names.ReadOptional(UriTag) is { } uri)
            {
                UriHosts.Add(NameSyntax.HostOfUri(AsciiText(uri)));
            }
            else
            {
                names.ReadEncodedValue();
            }
        }
    }

    private AlternativeNames()
    {
    }

    public static AlternativeNames None { get; } = new();

    public List<string> Dns { get; } = [];

    public List<byte[]> Addresses { get; } = [];

    public List<string> Emails { get; } = [];

    /// <summary>The host of each URI, which is empty if it has none.</summary>
    public List<string> UriHosts { get; } = [];

    public int Count => Dns.Count + Addresses.Count + Emails.Count + UriHosts.Count;

    public bool Are(AlternativeNames other) => _encoded.Span.SequenceEqual(other._encoded.Span);

    /// <summary>Returns whether the certificate is for a host name or address. The common name never counts.</summary>
    public bool Match(string host) =>
        NameSyntax.AddressOf(host) is { } wanted
            ? Addresses.Any(address => new IPAddress(address).MapToIPv6().Equals(wanted.MapToIPv6()))
            : Dns.Any(name => MatchesExactly(name, host) || MatchesAsPattern(name, host));

    /// <summary>Says, in Go's words, that the certificate is not for a host.</summary>
    public string Mismatch(string host)
    {
        const int MaxListed = 100;
        bool isAddress = NameSyntax.AddressOf(host) is not null;
        IEnumerable<string> valid = isAddress ? Addresses.Select(static each => $"{new IPAddress(each)}") : Dns;
        return valid.Any()
            ? $"certificate is valid for {string.Join(", ", valid.Take(MaxListed).Select(Printable))}, not {host}"
            : isAddress ? $"cannot validate certificate for {host} because it doesn't contain any IP SANs"
            : $"certificate is not valid for any names, but wanted to match {host}";
    }

    private static bool MatchesExactly(string name, string host) =>
        name is not ("" or ".")
        && System.Text.Ascii.EqualsIgnoreCase(name, host);

    /// <summary>A well-formed host may end in a dot, and a wildcard stands for its whole first label.</summary>
    private static bool MatchesAsPattern(string name, string host)
    {
        host = host.EndsWith('.') ? host[..^1] : host;
        bool isWildcard = name.StartsWith("*.", StringComparison.Ordinal);
        string compared = isWildcard ? "*" + host[Math.Max(host.IndexOf('.'), 0)..] : host;
        return NameSyntax.IsHostName(host)
            && System.Text.Ascii.EqualsIgnoreCase(name, compared);
    }
}
