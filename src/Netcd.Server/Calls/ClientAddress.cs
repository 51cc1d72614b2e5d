using System.Security.Cryptography;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Calls;

/// <summary>Where a call comes from, also when the JSON gateway makes it for somebody else.</summary>
internal static class ClientAddress
{
    /// <summary>The metadata in which the gateway names its client. Random, so that no client can name an address itself.</summary>
    public static string Metadata { get; } = "netcd-client-" + RandomNumberGenerator.GetHexString(16, lowercase: true);

    /// <summary>The host that the console calls. It is random, so that no client can pose as the console.</summary>
    public static string ConsoleHost { get; } = RandomNumberGenerator.GetHexString(16, lowercase: true) + ".invalid";

    /// <summary>Returns whether the member's console makes a call.</summary>
    public static bool IsConsole(RpcCall call) => call.Authority.StartsWith(ConsoleHost, StringComparison.Ordinal);

    /// <summary><c>ip:port</c>; <c>@</c> for a unix socket and for clients inside this process.</summary>
    public static string Of(RpcCall call) => (call.RemoteAddress is null ? call.GetMetadata(Metadata) : null) ?? call.Peer;

    /// <summary>Returns the IP address in a result of <see cref="Of"/>.</summary>
    public static string HostOf(string connection) => connection.LastIndexOf(':') is >= 0 and var port
        ? Flow.NameOf(connection.AsSpan(0, port).Trim("[]"))
        : connection;
}
