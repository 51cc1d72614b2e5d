using Netcd.Client;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>
/// Which members are running, according to the cluster itself. A member that this machine cannot reach may be healthy,
/// for example behind a tunnel. So a member counts as down only if a member that has a leader reports no connection to
/// it and no member reports one.
/// </summary>
/// <param name="Up">IDs of the members that responded or that another member is connected to.</param>
/// <param name="HasWitness">Whether a member that has a leader reported its connections.</param>
/// <param name="MaxLearners">The lowest <c>--max-learners</c> reported, or null. Upstream etcd reports none.</param>
internal sealed record ClusterLiveness(IReadOnlySet<ulong> Up, bool HasWitness, int? MaxLearners = null)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns whether the member is known to run.</summary>
    public bool IsUp(Member member) => Up.Contains(member.ID);

    /// <summary>Returns whether the member is known to be unreachable for the cluster.</summary>
    public bool IsDown(Member member) => HasWitness && !IsUp(member);

    /// <summary>Asks the configured endpoints and all advertised client URLs.</summary>
    public static async Task<ClusterLiveness> ReadAsync(
        EtcdClientOptions settings, MemberListResponse cluster, CancellationToken cancellation)
    {
        IEnumerable<string> endpoints = settings.Endpoints.Union(cluster.Members.SelectMany(static m => m.ClientURLs));
        ClusterLiveness[] reports =
            await Task.WhenAll(endpoints.Select(e => AskAsync(settings, e, cluster, cancellation)));
        cancellation.ThrowIfCancellationRequested();
        return new(
            reports.SelectMany(static r => r.Up).ToHashSet(),
            reports.Any(static r => r.HasWitness),
            reports.Min(static r => r.MaxLearners));
    }

    private static async Task<ClusterLiveness> AskAsync(
        EtcdClientOptions settings, string endpoint, MemberListResponse cluster, CancellationToken cancellation)
    {
        var up = new HashSet<ulong>();
        using var failed = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            await using var client = new EtcdClient(settings with
            {
                Endpoints = [endpoint],
                RequestTimeout = Timeout,
                OnRetry = _ => failed.Cancel(),
                OnFailure = null,
            });

            // Seen from this machine, an advertised URL can lead to another member or to another cluster.
            StatusResponse status = await client.Maintenance.StatusAsync(failed.Token);
            if (status.Header.ClusterId != cluster.Header.ClusterId)
            {
                return new(up, HasWitness: false);
            }

            up.Add(status.Header.MemberId);
            MetricsPage page = await MetricsPage.FetchAsync(endpoint, settings, cancellation);
            bool Has(string metric, string label, ulong id) =>
                page.Sum(metric, labels => labels.Contains($"{label}=\"{id:x}\"", StringComparison.Ordinal)) > 0;

            // A proxy has a metrics page too, but not one of a member.
            ulong[] ids = [.. cluster.Members.Select(static member => member.ID)];
            ulong[] author = [.. ids.Where(id => Has("etcd_server_id", "server_id", id))];
            up.UnionWith(author.Concat(ids.Where(id => Has("etcd_network_active_peers", "Remote", id))));
            return new(
                up, author.Length > 0 && page.Sum("etcd_server_has_leader") > 0, (int?)page.Sum("netcd_max_learners"));
        }
        catch (Exception e) when (
            e is RpcException or OperationCanceledException or HttpRequestException or IOException or ArgumentException)
        {
            return new(up, HasWitness: false);
        }
    }
}
