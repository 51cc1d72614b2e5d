using System.Globalization;
using System.Security.Cryptography;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Calls;

/// <summary>Tells a gRPC call how long its JSON request waited in queues before the call began.</summary>
internal static class GatewayWait
{
    // The name is random, so that no client can set it.
    private static readonly string Name = "netcd-wait-" + RandomNumberGenerator.GetHexString(16, lowercase: true);

    public static void Add(List<KeyValuePair<string, string>> metadata, TimeSpan wait)
    {
        if (wait > TimeSpan.Zero)
        {
            metadata.Add(new(Name, wait.TotalSeconds.ToString(CultureInfo.InvariantCulture)));
        }
    }

    /// <summary>Returns the timestamp at which a call began, moved back by the wait of its JSON request.</summary>
    public static long StartOf(RpcCall call, TimeProvider clock)
    {
        double seconds = call.RemoteAddress is null && call.GetMetadata(Name) is { } text
            ? double.Parse(text, CultureInfo.InvariantCulture)
            : 0;
        return call.StartTimestamp - (long)(seconds * clock.TimestampFrequency);
    }
}
