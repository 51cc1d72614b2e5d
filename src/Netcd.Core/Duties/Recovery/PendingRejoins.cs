using System.Globalization;
using Netcd.Core.Bootstrap;
using Netcd.Core.Runtime.World;

namespace Netcd.Core.Duties.Recovery;

/// <summary>
/// The peer URLs of the members that this member has begun to replace. Between the removal and the addition, nothing
/// else proves that such an address belonged to a member. Thread-safe.
/// </summary>
internal sealed class PendingRejoins(IWorld world, Markers markers)
{
    // An abandoned replacement must not keep its address open forever.
    private const long LifetimeSeconds = 3600;

    private readonly Lock _lock = new();

    private long Now => world.Clock.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Returns whether a replacement at exactly these URLs is unfinished.</summary>
    public bool Contains(IEnumerable<string> urls) => Read().Any(line => IsOf(line, urls));

    /// <summary>Records durably that a replacement begins, or that it is finished.</summary>
    public void Set(IEnumerable<string> urls, bool isPending)
    {
        lock (_lock)
        {
            IEnumerable<string> others = Read().Where(line => !IsOf(line, urls));
            markers.Write(Marker.PendingRejoins, isPending ? others.Append($"{Now} {Key(urls)}") : others);
        }
    }

    private static string Key(IEnumerable<string> urls) => string.Join(',', urls.Order(StringComparer.Ordinal));

    private static bool IsOf(string line, IEnumerable<string> urls) => line.Split(' ', 2)[^1] == Key(urls);

    private IEnumerable<string> Read() => markers[Marker.PendingRejoins].Where(line =>
        long.TryParse(line.Split(' ')[0], CultureInfo.InvariantCulture, out long began)
        && Now - began < LifetimeSeconds);
}
