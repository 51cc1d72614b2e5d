using System.Net;
using System.Text.RegularExpressions;

namespace Netcd.Etcd.Init;

/// <summary>A member as the command line names it.</summary>
/// <param name="Name">Its name, and that of its folder.</param>
/// <param name="Address">IP address or DNS name under which clients and the other members reach it.</param>
internal sealed partial record PlannedMember(string Name, string Address)
{
    /// <summary>Port for clients.</summary>
    public const int ClientPort = 2379;

    /// <summary>Port for the other members.</summary>
    public const int PeerPort = 2380;

    private IPAddress? Ip => IPAddress.TryParse(Address, out IPAddress? ip) ? ip : null;

    /// <summary>Whether only this machine reaches it.</summary>
    public bool IsLocal => Address == "localhost" || (Ip is { } ip && IPAddress.IsLoopback(ip));

    /// <summary>Where clients reach it.</summary>
    public string ClientUrl
    {
        get => field ?? $"https://{Bracket(Address)}:{ClientPort}";
        init;
    }

    /// <summary>The configuration directory on its machine, or empty if the member is new.</summary>
    public string ConfigDir { get; init; } = "";

    /// <summary>The data directory on its machine, or empty if the member is new.</summary>
    public string DataDir { get; init; } = "";

    /// <summary>Whether it has no configuration yet.</summary>
    public bool IsNew { get; init; } = true;

    /// <summary>The revocation list for clients in its configuration, or empty.</summary>
    public string CrlFile { get; init; } = "";

    /// <summary>The backup location in its configuration, or empty.</summary>
    public string BackupTo { get; init; } = "";

    /// <summary>The key file of the backup in its configuration, or empty.</summary>
    public string BackupKeyFile { get; init; } = "";

    /// <summary>Where the other members reach it.</summary>
    public string PeerUrl
    {
        get => field ?? $"https://{Bracket(Address)}:{PeerPort}";
        init;
    }

    /// <summary>What it binds for clients: its address, and 127.0.0.1 for tools on its machine. A DNS name cannot be bound.</summary>
    public string ListenClientUrls => Ip is null && !IsLocal ? $"https://0.0.0.0:{ClientPort}" : IsLocal ? ClientUrl : $"{ClientUrl},https://127.0.0.1:{ClientPort}";

    /// <summary>What it binds for the other members.</summary>
    public string ListenPeerUrl => Ip is null && !IsLocal ? $"https://0.0.0.0:{PeerPort}" : PeerUrl;

    /// <summary>Names and addresses that its certificates are for.</summary>
    public IEnumerable<string> Hosts => ((string[])[Address, "localhost", "127.0.0.1", "::1"]).Distinct();

    /// <summary>Reads <c>NAME=ADDRESS</c>.</summary>
    /// <exception cref="InitException">It is something else.</exception>
    public static PlannedMember Parse(string word)
    {
        int equals = word.IndexOf('=');
        if (equals <= 0 || equals == word.Length - 1)
        {
            throw new InitException($"\"{word}\" is not a member: write NAME=ADDRESS, for example a=10.0.0.1");
        }

        string name = word[..equals];
        string address = word[(equals + 1)..].Trim('[', ']');
        if (!FolderName().IsMatch(name) || name is InitFolder.Authorities or InitFolder.Clients)
        {
            throw new InitException(
                $"\"{name}\" cannot be the name of a member, because the name is also used for its directory. Use "
                + "letters, digits, \"-\", \"_\" and \".\". The names "
                + $"\"{InitFolder.Authorities}\" and \"{InitFolder.Clients}\" are reserved");
        }

        if (IPAddress.TryParse(address, out IPAddress? ip) && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any)))
        {
            throw new InitException($"{word}: {address} is not a reachable address; give the address of the machine");
        }

        // IPAddress reads 010 as octal and fills in missing parts, which yields the address of another machine.
        if (ip is not null && !address.Contains(':') && ip.ToString() != address)
        {
            throw new InitException(
                $"{word}: \"{address}\" is ambiguous. Write four decimal numbers without leading zeros");
        }

        return ip is not null || HostName().IsMatch(address)
            ? new PlannedMember(name, ip?.ToString() ?? address)
            : throw new InitException(
                $"{word}: \"{address}\" is neither an IP address nor a host name. Give no scheme and no port. The "
                + $"ports are {ClientPort} for clients and {PeerPort} for peers, and you can edit the files afterward");
    }

    private static string Bracket(string address) => address.Contains(':') ? $"[{address}]" : address;

    [GeneratedRegex(@"^[A-Za-z0-9_][A-Za-z0-9._-]*$")]
    private static partial Regex FolderName();

    [GeneratedRegex(@"^(?=.*[A-Za-z])[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?(\.[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?)*$")]
    private static partial Regex HostName();
}
