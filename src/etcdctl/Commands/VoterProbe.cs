using Netcd.Client;
using Netcd.Diagnosis.Sources;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>Tests once whether the member at one endpoint could be a part of a quorum.</summary>
internal sealed class VoterProbe : IAsyncDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan DefaultElectionTimeout = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _unreachable = new();
    private readonly EtcdClient _client;
    private MemberFigures? _metrics;

    /// <exception cref="CommandLine.Commands.CommandException">The endpoint is invalid.</exception>
    public VoterProbe(EtcdClientOptions settings, string endpoint)
    {
        Endpoint = endpoint;
        _client = CtlSession.CreateClient(settings with
        {
            Endpoints = [endpoint],
            RequestTimeout = ConnectTimeout,
            OnRetry = NoteFailure,
            OnFailure = null,
        });
    }

    public string Endpoint { get; }

    /// <summary>The status of the member, or null if it has not responded.</summary>
    public StatusResponse? Status { get; private set; }

    /// <summary>Why there is no status.</summary>
    public string Failure { get; private set; } = "no response in time";

    /// <summary>A member that takes longer than this to respond could not keep a leader in place.</summary>
    private TimeSpan Limit => TimeSpan.FromMilliseconds(
        Math.Max(_metrics?.Settings.ElectionMilliseconds ?? 0, DefaultElectionTimeout.TotalMilliseconds));

    /// <summary>Connects, logs in, and reads the status and the metrics.</summary>
    public async Task ConnectAsync(CancellationToken cancellation)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(_unreachable.Token, cancellation);
        try
        {
            Status = await _client.Maintenance.StatusAsync(either.Token);
            MemberReport report = await Inspector(ConnectTimeout).InspectAsync(new(), cancellation);
            MetricsPage page = report.Problem.Length == 0
                ? new MetricsPage(report.Metrics.Memory)
                : await MetricsPage.FetchAsync(Endpoint, _client.Options, cancellation);
            _metrics = MemberFigures.Of(page, default);
        }
        catch (RpcException e) when (!either.IsCancellationRequested)
        {
            Failure = ErrorText.Of(e);
        }
        catch (Exception e) when (
            e is RpcException or OperationCanceledException or HttpRequestException or IOException)
        {
            // The other tests do not depend on the metrics, which etcd may serve on another port.
            cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Returns why a member that has responded does not count, or null if it is healthy and current.</summary>
    public async Task<string?> FindProblemAsync(CancellationToken cancellation) =>
        Status!.Leader == 0 ? "has no leader"
        : Status.Errors.Count > 0 ? $"reports {string.Join(", ", Status.Errors.Select(static e => e.Trim()))}"
        : _metrics is { HasLostDirectory: true } ? "has lost its data directory"
        : _metrics is { Integrity.IsRepairing: true } ? "is repairing its database"
        : _metrics is { DiskStall: not null } ? "has a stalled disk"
        : await Inspector(Limit).CanReadAsync(cancellation) && await AppliesEntryAsync(cancellation) ? null
        : $"is slow, behind or cut off: it did not confirm within {Limit.TotalSeconds:0.#} s that it is current";

    /// <summary>Returns whether this member is known to reach another one at its peer URL.</summary>
    public async Task<bool> ReachesAsync(ulong peer, CancellationToken cancellation)
    {
        // netcd can try it now. The metrics, which etcd has too, show a silent link only after a few seconds.
        MemberReport report = await Inspector(2 * Limit).InspectAsync(
            new InspectRequest { MemberId = peer, SkipMetrics = true }, cancellation);
        bool? isConnected = _metrics?.Reached.Contains($"{peer:x}");
        return report.IsUnsupported ? isConnected == true : report.Problem.Length == 0 && isConnected != false;
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        _unreachable.Dispose();
    }

    [System.Diagnostics.CodeAnalysis.SuppressMessage(
        "Performance", "CA1859", Justification = "The source implements the interface explicitly.")]
    private IMemberInspector Inspector(TimeSpan timeout) => new ClientSource(_client.WithTimeout(timeout));

    // The list of alarms passes through the Raft log, so unlike a read, it also waits for the member's disk.
    private async Task<bool> AppliesEntryAsync(CancellationToken cancellation)
    {
        try
        {
            return (await _client.WithTimeout(Limit).Maintenance.AlarmsAsync(cancellation)).Header?.MemberId
                is var id && (id is null or 0 || id == Status!.Header.MemberId);
        }
        catch (RpcException e)
        {
            return e.Code == RpcStatusCode.PermissionDenied;
        }
    }

    private void NoteFailure(FailedAttempt attempt)
    {
        if (attempt.Status.Code == RpcStatusCode.Unavailable)
        {
            Failure = ErrorText.CauseOf(attempt.Status.Message);
            _unreachable.Cancel();
        }
    }
}
