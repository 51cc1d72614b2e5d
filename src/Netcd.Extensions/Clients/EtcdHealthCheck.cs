using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Extensions.Clients;

/// <summary>
/// Checks that the cluster has a leader, responds to this client and has no alarm. A full database is only degraded,
/// because reads still work and restarting the application would not help. So are stale settings and mirrors, and
/// elections that are denied access.
/// </summary>
internal sealed class EtcdHealthCheck(IEtcdClient etcd, Func<string?> findProblem) : IHealthCheck
{
    private static readonly AsyncLocal<bool> IsProbing = new();

    // A denied call is not repeated, because it would fill the server's audit log and its failure metrics.
    private volatile bool _isReadDenied;
    private volatile bool _isStatusDenied;

    /// <summary>Returns whether the current call is a probe that was denied, as is normal for a limited user.</summary>
    public static bool Expects(RpcStatus failure) => IsProbing.Value && IsDenial(failure.Message);

    /// <summary>Returns the registration of the check whose service key is the connection's name.</summary>
    public static HealthCheckRegistration Describe(string name, EtcdHealthCheckOptions options) => new(
        name,
        services => services.GetRequiredKeyedService<EtcdHealthCheck>(name),
        failureStatus: null,
        options.Tags,
        options.Timeout);

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        HealthCheckResult cluster = await CheckClusterAsync(context, cancellationToken).ConfigureAwait(false);
        string? stale = findProblem() ?? (etcd is EtcdClient { StaleMirrors: [var first, ..] } ? first : null);
        return cluster.Status == HealthStatus.Healthy && stale is not null
            ? HealthCheckResult.Degraded(stale)
            : cluster;
    }

    private async Task<HealthCheckResult> CheckClusterAsync(
        HealthCheckContext context, CancellationToken cancellationToken)
    {
        IsProbing.Value = true;
        try
        {
            if (!_isReadDenied)
            {
                await etcd.GetAsync("health", cancellation: cancellationToken).ConfigureAwait(false);
            }
        }
        catch (EtcdException e) when (e.Code != RpcStatusCode.PermissionDenied)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, e.Message, e);
        }
        catch (EtcdException)
        {
            // Who may not read the key has got an answer from the leader all the same.
            _isReadDenied = etcd is EtcdClient;
        }

        if (etcd is not EtcdClient client)
        {
            return HealthCheckResult.Healthy();
        }

        try
        {
            if (_isReadDenied)
            {
                // This needs a quorum as a read does. etcd 3.4 responds without one, but then its status says so.
                await client.Cluster.ListAsync(linearizable: true, cancellationToken).ConfigureAwait(false);
            }

            return await AlarmsAsync(client, cancellationToken).ConfigureAwait(false) switch
            {
                var errors when _isReadDenied && errors.Contains("no leader", StringComparison.Ordinal) => new(
                    context.Registration.FailureStatus, "The cluster has no leader. Run `etcdctl doctor`."),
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

    private static bool IsDenial(string message) => message.Contains("permission denied", StringComparison.Ordinal);

    /// <summary>Prefers the status, because listing the alarms writes to the Raft log.</summary>
    private async Task<string> AlarmsAsync(EtcdClient client, CancellationToken cancellation)
    {
        try
        {
            if (!_isStatusDenied)
            {
                StatusResponse status = await client.Maintenance.StatusAsync(cancellation).ConfigureAwait(false);
                return string.Join(' ', status.Errors);
            }
        }
        catch (RpcException e) when (IsDenial(e.Message))
        {
            _isStatusDenied = true;
        }

        AlarmResponse active = await client.Maintenance.AlarmsAsync(cancellation).ConfigureAwait(false);
        return string.Join(' ', active.Alarms.Select(static alarm => $"alarm:{alarm.Alarm}"));
    }
}
