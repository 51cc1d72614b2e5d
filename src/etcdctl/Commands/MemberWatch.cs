using System.Collections.Concurrent;
using Netcd.Client;
using Netcd.Diagnosis.Sources;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>Looks at one member again and again, at its own pace, so that nobody waits for one that does not answer.</summary>
/// <param name="endpoint">Where it is reached.</param>
/// <param name="settings">Of clients.</param>
/// <param name="names">Names by ID and by client URL. All watches share it, so that a dead member has a name.</param>
internal sealed class MemberWatch(string endpoint, EtcdClientOptions settings, ConcurrentDictionary<string, string> names)
{
    private const string Handled = "grpc_server_handled_total";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _firstLook = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile MemberLoad _latest = new(endpoint);
    private ulong _memberId;

    /// <summary>Ends when the member has been looked at for rates, or is known not to answer.</summary>
    public Task FirstLook => _firstLook.Task;

    /// <summary>The newest look.</summary>
    public MemberLoad Latest
    {
        get
        {
            // The ID in a response also names a member that is reached through a forwarded port.
            MemberLoad latest = _latest;
            string key = latest.Status is { } status ? KeyOf(status.Header.MemberId) : Address(endpoint);
            return latest with { Name = names.GetValueOrDefault(key, "") };
        }
    }

    /// <summary>Looks until it is cancelled.</summary>
    /// <exception cref="ArgumentException">The endpoint makes no sense.</exception>
    /// <exception cref="IOException">A file for TLS cannot be read.</exception>
    /// <exception cref="System.Security.Cryptography.CryptographicException">A file for TLS does not hold what it should.</exception>
    public async Task RunAsync(TimeSpan interval, CancellationToken cancellation)
    {
        try
        {
            await LookAsync(interval, cancellation);
        }
        catch (Exception e)
        {
            _firstLook.TrySetException(e);
            throw;
        }
    }

    private async Task LookAsync(TimeSpan interval, CancellationToken cancellation)
    {
        TimeProvider clock = settings.Clock;
        await using var client = new EtcdClient(settings with
        {
            Endpoints = [endpoint],
            RequestTimeout = settings.RequestTimeout is { } limit && limit < Patience ? limit : Patience,
            OnFailure = null,
            OnRetry = attempt => Fail(attempt.Status),
        });
        IMemberInspector inspector = new ClientSource(client);
        Counts? before = null;
        while (true)
        {
            Task<Counts?> counting = CountAsync(inspector, cancellation);
            try
            {
                StatusResponse status = await client.Maintenance.StatusAsync(cancellation);
                Counts? now = await counting;
                _latest = Load(now?.Status ?? status, before, now);
                await NameAllAsync(client, cancellation);
                if (before is not null || now is null)
                {
                    _firstLook.TrySetResult();
                }

                before = now;
            }
            catch (RpcException e)
            {
                before = null;
                Fail(e.Status);
                await counting;
            }

            await Task.Delay(interval, clock, cancellation);
        }
    }

    private void Fail(RpcStatus status)
    {
        // A time limit that falls into one of several attempts says less than what ended those before.
        bool isExplained = _firstLook.Task.IsCompleted && _latest.Status is null;
        if (status.Code != RpcStatusCode.DeadlineExceeded)
        {
            _latest = new MemberLoad(endpoint) { Problem = ErrorText.CauseOf(status.Message) };
        }
        else if (!isExplained)
        {
            _latest = new MemberLoad(endpoint) { Problem = "no response in time" };
        }

        _firstLook.TrySetResult();
    }

    private MemberLoad Load(StatusResponse status, Counts? before, Counts? now)
    {
        double seconds = before is not null && now is not null ? (now.At - before.At).TotalSeconds : 0;
        double? Rate(Func<Counts, double> of) => seconds > 0 ? Math.Max(0, of(now!) - of(before!)) / seconds : null;
        return new MemberLoad(endpoint)
        {
            Status = status,
            Problem = now is null ? "the rates are unknown, because its metrics could not be read" : "",
            LeaderPriority = now?.LeaderPriority,
            Release = now?.Release,
            Reads = Rate(static c => c.Reads),
            Writes = Rate(static c => c.Writes),
            Requests = Rate(static c => c.Requests),
        };
    }

    private async Task NameAllAsync(EtcdClient client, CancellationToken cancellation)
    {
        try
        {
            foreach (Member member in (await client.Cluster.ListAsync(linearizable: false, cancellation)).Members)
            {
                names[KeyOf(member.ID)] = member.Name;
                foreach (string url in member.ClientURLs)
                {
                    names[Address(url)] = member.Name;
                }
            }
        }
        catch (RpcException)
        {
            // With authentication the list is for users only; the members then go by their endpoints.
            return;
        }
    }

    private static string KeyOf(ulong memberId) => $"#{memberId:x}";

    private static string Address(string url) => url[(url.IndexOf("://", StringComparison.Ordinal) is var mark and >= 0 ? mark + 3 : 0)..].TrimEnd('/');

    /// <summary>Requests so far; null: the member's metrics page cannot be read.</summary>
    private async Task<Counts?> CountAsync(IMemberInspector inspector, CancellationToken cancellation)
    {
        try
        {
            // Rates need the counters of one member, but a load balancer may pass each request to another.
            MemberReport report = await inspector.InspectAsync(new() { MemberId = _memberId }, cancellation);
            _memberId = report.Problem.Length == 0 ? report.Id : 0;
            MetricsPage page = report.Problem.Length == 0
                ? new MetricsPage(report.Metrics.Memory)
                : await MetricsPage.FetchAsync(endpoint, settings, cancellation);
            double Of(params string[] methods) => page.Sum(Handled, labels => methods.Any(m => labels.Contains($"grpc_method=\"{m}\"", StringComparison.Ordinal))) ?? 0;
            return new Counts(settings.Clock.GetUtcNow(), Of("Range"), Of("Put", "DeleteRange", "Txn", "LeaseGrant"), page.Sum(Handled) ?? 0)
            {
                Status = report.Status.IsEmpty ? null : StatusResponse.Parser.ParseFrom(report.Status),
                LeaderPriority = (long?)page.Sum("netcd_leader_priority"),
                Release = MemberFigures.ReleaseOf(page),
            };
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or IOException)
        {
            return null;
        }
    }

    private sealed record Counts(DateTimeOffset At, double Reads, double Writes, double Requests)
    {
        public StatusResponse? Status { get; init; }

        public long? LeaderPriority { get; init; }

        public string? Release { get; init; }
    }
}
