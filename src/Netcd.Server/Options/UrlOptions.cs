namespace Netcd.Server.Hosting;

/// <summary>The URLs of a member. Each list is sorted by text and has no duplicates.</summary>
public sealed record UrlOptions
{
    private static readonly EtcdUrl DefaultPeer = new("http", "localhost:2380", "", "http://localhost:2380");
    private static readonly EtcdUrl DefaultClient = new("http", "localhost:2379", "", "http://localhost:2379");

    /// <summary>The URLs to listen on for other members.</summary>
    public IReadOnlyList<EtcdUrl> ListenPeer { get; init; } = [DefaultPeer];

    /// <summary>
    /// The URLs to listen on for gRPC clients, and for HTTP clients unless <see cref="ListenClientHttp"/> is set.
    /// </summary>
    public IReadOnlyList<EtcdUrl> ListenClient { get; init; } = [DefaultClient];

    /// <summary>Separate URLs for HTTP clients. If any are set, <see cref="ListenClient"/> serves only gRPC.</summary>
    public IReadOnlyList<EtcdUrl> ListenClientHttp { get; init; } = [];

    /// <summary>Additional URLs that serve only metrics and health checks.</summary>
    public IReadOnlyList<EtcdUrl> ListenMetrics { get; init; } = [];

    /// <summary>Separate URLs for the console. If any are set, the client URLs do not serve it.</summary>
    public IReadOnlyList<EtcdUrl> ListenConsole { get; init; } = [];

    /// <summary>The peer URLs that the member registers with the cluster at its first start.</summary>
    public IReadOnlyList<EtcdUrl> AdvertisePeer { get; init; } = [DefaultPeer];

    /// <summary>The client URLs that the member publishes to the cluster at every start.</summary>
    public IReadOnlyList<EtcdUrl> AdvertiseClient { get; init; } = [DefaultClient];

    /// <summary>Whether other processes may listen on the same ports (<c>SO_REUSEPORT</c>).</summary>
    public bool ReusePort { get; init; }

    /// <inheritdoc/>
    public bool Equals(UrlOptions? other) => other is not null
        && ListenPeer.SequenceEqual(other.ListenPeer) && ListenClient.SequenceEqual(other.ListenClient)
        && ListenClientHttp.SequenceEqual(other.ListenClientHttp) && ListenMetrics.SequenceEqual(other.ListenMetrics) && ListenConsole.SequenceEqual(other.ListenConsole)
        && AdvertisePeer.SequenceEqual(other.AdvertisePeer) && AdvertiseClient.SequenceEqual(other.AdvertiseClient)
        && ReusePort == other.ReusePort;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(ListenPeer.Count, ListenClient.Count, AdvertisePeer.Count, ReusePort);
}
