using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Network;

/// <summary>
/// Describes the lasting properties of the network between distant members. Unlike a fault, they hold from the first
/// start until the end of the run.
/// </summary>
/// <param name="RoundTrip">The round-trip time between the most distant members, without congestion.</param>
/// <param name="Shape">How the distance is spread over the links.</param>
internal sealed record Geography(TimeSpan RoundTrip, GeographyShape Shape)
{
    private static readonly TimeSpan DefaultHeartbeat = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestWithDefaults = TimeSpan.FromMilliseconds(320);

    /// <summary>The share of the distance that is absent at first and builds up while the clients work.</summary>
    public double Growth { get; init; }

    /// <summary>The bytes that each link carries per second, or 0 for no limit.</summary>
    public int BytesPerSecond { get; init; }

    /// <summary>The share of packets that are lost, and that TCP sends again.</summary>
    public double PacketLoss { get; init; }

    /// <summary>Draws a network with round trips of 1 to 500 ms.</summary>
    /// <param name="random">The seed's choice.</param>
    /// <param name="isCongested">Whether its delays grow, its links are narrow or it loses packets.</param>
    public static Geography Draw(Random random, bool isCongested)
    {
        double milliseconds = random.Next(3) == 0 ? Math.Pow(500, random.NextDouble()) : random.Next(100, 501);
        var steady = new Geography(TimeSpan.FromMilliseconds(milliseconds), (GeographyShape)random.Next(3));
        int kinds = isCongested ? random.Next(1, 8) : 0;
        return steady with
        {
            Growth = (kinds & 1) != 0 ? 0.95 : 0,
            BytesPerSecond = (kinds & 2) != 0 ? 16_000 << random.Next(4) : 0,
            PacketLoss = (kinds & 4) != 0 ? 0.05 * random.NextDouble() : 0,
        };
    }

    /// <summary>
    /// Returns settings that follow the tuning guide: a heartbeat interval of one round trip, and ten times that as the
    /// election timeout. Some clusters on a steady network keep the default timing, as those of many users do.
    /// </summary>
    public ClusterSettings Tune(ClusterSettings drawn, Random random)
    {
        bool isSteady = this is { BytesPerSecond: 0, PacketLoss: 0 };
        bool keepsDefaults = RoundTrip <= DefaultHeartbeat
            || (isSteady && RoundTrip <= LongestWithDefaults && random.Next(3) == 0);
        TimeSpan heartbeat = keepsDefaults
            ? DefaultHeartbeat
            : TimeSpan.FromMilliseconds(Math.Ceiling(RoundTrip.TotalMilliseconds));
        return drawn with
        {
            Geography = this,
            HeartbeatInterval = heartbeat,
            ElectionTimeout = 10 * heartbeat,
            AdaptiveElectionTimeout = keepsDefaults,
            NetworkDelay = TimeSpan.FromMilliseconds(0.1),

            // A simulated snapshot takes one message delay for each 4 KiB, which TCP would not.
            CatchUpEntries = 5000,

            // A scrub would open connections, and so hide a timeout that is too short for a new connection.
            ScrubInterval = TimeSpan.Zero,
        };
    }

    /// <summary>Returns the one-way delay between two machines, once it has stopped growing.</summary>
    public TimeSpan DistanceOf(int from, int to) => RoundTrip * Shape switch
    {
        GeographyShape.Equal => 0.5,
        GeographyShape.TwoSites => (from % 3 == 0) == (to % 3 == 0) ? 0 : 0.5,
        _ => (from < to ? 0.8 : 0.2) / (1 + ((from + to - 1) % 3)),
    };
}
