using System.Globalization;
using System.Net;

namespace Netcd.Server.Hosting;

/// <summary>
/// A URL to listen on or to advertise. Use <see cref="Netcd.Server.Options.Validation.EtcdUrlList"/> to parse one.
/// </summary>
/// <param name="Scheme"><c>http</c>, <c>https</c>, <c>unix</c> or <c>unixs</c>.</param>
/// <param name="Host">
/// The host and port, such as <c>[::1]:2379</c>. For a Unix socket, the part before the path.
/// </param>
/// <param name="Path">The path of a Unix socket URL, or an empty string.</param>
/// <param name="Text">The normalized URL. Two URLs are equal if their texts are.</param>
public sealed record EtcdUrl(string Scheme, string Host, string Path, string Text)
{
    /// <summary>Whether the URL uses TLS.</summary>
    public bool IsSecure => Scheme is "https" or "unixs";

    /// <summary>Whether the URL names a Unix socket.</summary>
    public bool IsUnixSocket => Scheme is "unix" or "unixs";

    /// <summary>
    /// The path of a Unix socket. For example, <c>unix://localhost:20001</c> is the file <c>localhost:20001</c> in the
    /// working directory.
    /// </summary>
    public string SocketPath => Host + Path;

    /// <summary>The host without the port and without brackets.</summary>
    public string HostName => SplitHost().Host;

    /// <summary>The port as written, or an empty string.</summary>
    public string PortText => SplitHost().Port;

    /// <summary>Parses the port. An empty port is valid and gives 0, which lets the system choose one.</summary>
    public bool TryGetPort(out int port)
    {
        port = 0;
        string text = PortText;
        return text.Length == 0 || ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort number) && (port = number) >= 0;
    }

    /// <summary>Parses the host as an IP address, and returns false if it is a name.</summary>
    public bool TryGetIPAddress(out IPAddress address) => IPAddress.TryParse(HostName, out address!);

    /// <inheritdoc/>
    public override string ToString() => Text;

    /// <inheritdoc/>
    public bool Equals(EtcdUrl? other) => other is not null && other.Text == Text;

    /// <inheritdoc/>
    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(Text);

    private (string Host, string Port) SplitHost()
    {
        int colon = Host.LastIndexOf(':');
        if (colon < 0 || Host.IndexOf(']') > colon)
        {
            return (Host.Trim('[', ']'), "");
        }

        return (Host[..colon].Trim('[', ']'), Host[(colon + 1)..]);
    }
}
