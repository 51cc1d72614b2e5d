using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sharing;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;

namespace Netcd.Diagnosis.Checks;

/// <summary>
/// Runs the checks of <c>doctor</c> and the console that need calls of their own. The calls are made as the user, and
/// a check that cannot run yields a finding that says so. Runs must not overlap.
/// </summary>
internal sealed class ClusterChecks(EtcdClient client)
{
    private const string Clients = "Clients, throttles and quota rules";
    private const string Kubernetes = "Kubernetes events and secrets";

    private static readonly TimeSpan KubernetesInterval = TimeSpan.FromMinutes(1);

    private (RiskAnswer[] Risks, DateTimeOffset At)? _kubernetes;

    /// <summary>Returns the finding for a check that could not run.</summary>
    public static RiskAnswer NotChecked(string subject, string reason) =>
        new(Severity.Info, $"{subject} were not checked", reason);

    /// <summary>Returns whether a cluster is in a state to answer the calls.</summary>
    public static bool CanRun(ClusterSample sample) =>
        !sample.IsDown && !sample.Endpoints.IsSplit
        && sample.Members.Any(static member => member is { Answers: true, RefusesKeys: false });

    /// <summary>Runs the checks.</summary>
    /// <param name="before">An earlier sample, for rates.</param>
    /// <param name="now">The newest sample.</param>
    /// <param name="access">The user's permissions, to spare the logs calls that would be denied, or null.</param>
    public async Task<Findings> RunAsync(ClusterSample before, ClusterSample now, KeyAccess? access = null)
    {
        if (!CanRun(now))
        {
            return Findings.None;
        }

        Task<RiskAnswer[]> kubernetes = CheckKubernetesAsync(now, access);
        (ClusterReport? report, IEnumerable<RiskAnswer> clients) = await CheckClientsAsync(before, now, access);
        Findings space;
        try
        {
            space = await SpaceCauses.FindAsync(client, report, now);
        }
        catch (RpcException e)
        {
            space = new([NotChecked("The largest prefixes", e.Message)]);
        }

        return space with { Risks = [.. space.Risks, .. clients, .. await kubernetes], Clients = report };
    }

    private async Task<(ClusterReport?, IEnumerable<RiskAnswer>)> CheckClientsAsync(
        ClusterSample before, ClusterSample now, KeyAccess? access)
    {
        // Only netcd checks its own data, and a cluster of etcd has none of these things.
        bool hasNetcd = now.Members.Any(static member => member.Integrity is not null);
        string reason = "These checks need the root role.";
        try
        {
            if (access is not { IsRoot: false })
            {
                ClusterReport report = await client.LoadAsync();
                return (report, SharingRisks.Of(report, before, now));
            }
        }
        catch (RpcException e) when (e.Code != RpcStatusCode.PermissionDenied)
        {
            bool isAbsent = e.Code == RpcStatusCode.Unimplemented;
            hasNetcd |= !isAbsent;
            reason = isAbsent ? "The endpoint is etcd or a proxy. Use the endpoint of a netcd member." : e.Message;
        }
        catch (RpcException)
        {
            hasNetcd = true;
        }

        return (null, hasNetcd ? [NotChecked(Clients, reason)] : []);
    }

    private async Task<RiskAnswer[]> CheckKubernetesAsync(ClusterSample now, KeyAccess? access)
    {
        const string Denied = "If this cluster stores them, these checks need permission to read /registry/.";
        if (access?.Covers(KeyRange.Prefix("/registry/")) == false)
        {
            return [NotChecked(Kubernetes, Denied)];
        }

        try
        {
            if (_kubernetes is not { } last || now.At - last.At > KubernetesInterval)
            {
                _kubernetes = last = (await KubernetesChecks.FindAsync(client.Kv), now.At);
            }

            return last.Risks;
        }
        catch (RpcException e)
        {
            return [NotChecked(Kubernetes, e.Code == RpcStatusCode.PermissionDenied ? Denied : e.Message)];
        }
    }
}
