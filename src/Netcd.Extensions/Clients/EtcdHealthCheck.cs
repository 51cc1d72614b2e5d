using Microsoft.Extensions.Diagnostics.HealthChecks;
using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Extensions.Clients;

/// <summary>
/// Checks that the cluster has a leader, responds to this client and has no alarm. A full database is only degraded,
/// because reads still work and restarting the application would not help.
/// </summary>
internal sealed class EtcdHealthCheck(IEtcdClient etcd) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            await etcd.GetAsync("health", cancellation: cancellationToken).ConfigureAwait(false);
        }
        catch (EtcdException e) when (e.Code != RpcStatusCode.PermissionDenied)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, e.Message, e);
        }
        catch (EtcdException)
        {
            // Who may not read the key has got an answer from the leader all the same.
        }

        if (etcd is not EtcdClient client)
        {
            return HealthCheckResult.Healthy();
        }

        try
        {
            return await AlarmsAsync(client, cancellationToken).ConfigureAwait(false) switch
            {
                var alarms when alarms.Contains("alarm:CORRUPT", StringComparison.OrdinalIgnoreCase) => new(
                    context.Registration.FailureStatus, "The cluster has a CORRUPT alarm. Run `etcdctl doctor`."),
                var alarms when alarms.Contains("alarm:NOSPACE", StringComparison.OrdinalIgnoreCase) => new(
                    HealthStatus.Degraded, "The database is full (NOSPACE), so writes fail. Run `etcdctl doctor`."),
                _ => HealthCheckResult.Healthy(),
            };
        }
        catch (RpcException e)
        {
            return e.Code is RpcStatusCode.PermissionDenied or RpcStatusCode.Unimplemented
                ? HealthCheckResult.Healthy($"The cluster responds, but its alarms cannot be checked: {e.Message}")
                : new HealthCheckResult(context.Registration.FailureStatus, e.Message, e);
        }
    }

    /// <summary>Prefers the status, because listing the alarms writes to the Raft log.</summary>
    private static async Task<string> AlarmsAsync(EtcdClient client, CancellationToken cancellation)
    {
        try
        {
            return string.Join(' ', (await client.Maintenance.StatusAsync(cancellation).ConfigureAwait(false)).Errors);
        }
        catch (RpcException e) when (e.Message.Contains("permission denied", StringComparison.Ordinal))
        {
            AlarmResponse active = await client.Maintenance.AlarmsAsync(cancellation).ConfigureAwait(false);
            return string.Join(' ', active.Alarms.Select(static alarm => $"alarm:{alarm.Alarm}"));
        }
    }
}
