using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;

namespace Netcd.Etcdctl.Session;

/// <summary>Flags that every command has. Each can be set by an environment variable too.</summary>
internal static class GlobalFlags
{
    public const string Endpoints = "endpoints";
    public const string Debug = "debug";
    public const string DialTimeout = "dial-timeout";
    public const string CommandTimeout = "command-timeout";
    public const string KeepAliveTime = "keepalive-time";
    public const string KeepAliveTimeout = "keepalive-timeout";
    public const string InsecureTransport = "insecure-transport";
    public const string InsecureDiscovery = "insecure-discovery";
    public const string InsecureSkipVerify = "insecure-skip-tls-verify";
    public const string Cert = "cert";
    public const string Key = "key";
    public const string CaCert = "cacert";
    public const string User = "user";
    public const string Password = "password";
    public const string DiscoverySrv = "discovery-srv";
    public const string DiscoverySrvName = "discovery-srv-name";
    public const string MaxRequestBytes = "max-request-bytes";
    public const string MaxReceiveBytes = "max-recv-bytes";
    public const string AuthToken = "auth-jwt-token";

    /// <summary>All of them.</summary>
    public static readonly IReadOnlyList<Flag> All =
    [
        new(Endpoints, FlagKind.List, "127.0.0.1:2379", "endpoints to connect to, comma-separated"),
        Flag.Switch(Debug, "print settings and failed attempts to standard error"),
        OutputFlags.WriteOut,
        OutputFlags.Hex,
        new(DialTimeout, FlagKind.Duration, "2s", "timeout for establishing a connection"),
        new(CommandTimeout, FlagKind.Duration, "5s", "timeout for commands that do not wait for events"),
        new(KeepAliveTime, FlagKind.Duration, "2s", "idle time before a keepalive ping is sent"),
        new(KeepAliveTimeout, FlagKind.Duration, "6s", "timeout for a keepalive ping"),
        new(InsecureTransport, FlagKind.Bool, "true",
            "connect without TLS unless an endpoint URL or a TLS flag requires it"),
        new(InsecureDiscovery, FlagKind.Bool, "true", "accept endpoints without TLS from SRV records"),
        Flag.Switch(InsecureSkipVerify, "do not verify server certificates (for testing only)"),
        Flag.Text(Cert, "client certificate file"),
        Flag.Text(Key, "key file for --cert"),
        Flag.Text(CaCert, "CA file for verifying server certificates"),
        Flag.Text(User, "user as name[:password]; prompts for the password if it is omitted"),
        Flag.Text(Password, "password for --user (if set, --user must not include a password)"),
        new(DiscoverySrv, FlagKind.Text, "", "DNS domain whose SRV records list the endpoints", 'd'),
        Flag.Text(DiscoverySrvName, "suffix of the service name in the SRV records for --discovery-srv"),
        Flag.Number(MaxRequestBytes, "maximum request size in bytes (0 means 2 MiB)"),
        Flag.Number(MaxReceiveBytes, "maximum response size in bytes (0 means 2147483647)"),
        Flag.Text(AuthToken, "authentication token to use instead of a user name and password"),
        EmulatedRelease.Flag,
    ];
}
