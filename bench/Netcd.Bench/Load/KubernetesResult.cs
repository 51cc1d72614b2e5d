namespace Netcd.Bench.Load;

/// <summary>The rates and latencies of one run of a <see cref="KubernetesLoad"/>.</summary>
/// <param name="Renewals">The writes of Lease objects.</param>
/// <param name="Reads">The linearizable reads of single pods.</param>
/// <param name="PodUpdates">Those reads together with the writes that follow them.</param>
/// <param name="Lists">The whole lists, of which <see cref="PodListing.Background"/> has none.</param>
internal sealed record KubernetesResult(LoadResult Renewals, LoadResult Reads, LoadResult PodUpdates, LoadResult Lists);
