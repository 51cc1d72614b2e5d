using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;

namespace Netcd.Diagnosis.Sampling;

/// <summary>Looks at the cluster for all viewers together: every few seconds while somebody asks, never when nobody does. Thread-safe.</summary>
/// <param name="source">Where the members are.</param>
/// <param name="clock">Time.</param>
internal sealed class ClusterSampler(IClusterSource source, TimeProvider clock) : IAsyncDisposable
{
    /// <summary>Time between two looks.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Pages ask every few seconds; one that has been silent for so long is closed or hidden.</summary>
    private static readonly TimeSpan Interest = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan SilentMemberTimeout = TimeSpan.FromSeconds(1);
    private static readonly string[] Closings = ["EOF", "reset", "broken pipe"];

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly Dictionary<(ulong Id, string Url), MemberProbe> _probes = [];
    private readonly Dictionary<ulong, DateTimeOffset> _lastSeen = [];
    private readonly MemberInspections? _inspections = source is IMemberInspector asked ? new(asked, clock) : null;
    private DateTimeOffset _lastAsked;
    private bool _wasHealthy;
    private Task _running = Task.CompletedTask;
    private TaskCompletionSource<ClusterSample> _latest = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The last hour, as far as somebody looked.</summary>
    public SampleHistory History { get; } = new();

    /// <summary>The newest look. Only the first one who asks after a pause waits for it.</summary>
    /// <exception cref="Netcd.Rpc.RpcException">Nobody tells who the members are.</exception>
    public Task<ClusterSample> LookAsync()
    {
        lock (_lock)
        {
            _lastAsked = clock.GetUtcNow();
            if (_running.IsCompleted)
            {
                _latest = new(TaskCreationOptions.RunContinuationsAsynchronously);
                _running = Task.Run(RunAsync);
            }

            return _latest.Task;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ended.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            while (IsAskedFor())
            {
                Publish(await SampleAsync(_ended.Token));
                await Task.Delay(Interval, clock, _ended.Token);
            }
        }
        catch (Exception e)
        {
            lock (_lock)
            {
                // Who asks next begins anew.
                if (!_latest.TrySetException(e))
                {
                    _latest = new(TaskCreationOptions.RunContinuationsAsynchronously);
                    _latest.SetException(e);
                }
            }
        }
        finally
        {
            foreach (MemberProbe probe in _probes.Values)
            {
                probe.Dispose();
            }

            _probes.Clear();
        }
    }

    private bool IsAskedFor()
    {
        lock (_lock)
        {
            return clock.GetUtcNow() - _lastAsked < Interest;
        }
    }

    private void Publish(ClusterSample sample)
    {
        lock (_lock)
        {
            if (!_latest.TrySetResult(sample))
            {
                _latest = new(TaskCreationOptions.RunContinuationsAsynchronously);
                _latest.SetResult(sample);
            }
        }
    }

    private async Task<ClusterSample> SampleAsync(CancellationToken cancellation)
    {
        IReadOnlyList<Member> members = await source.ListAsync(cancellation);
        Member[] given = [.. OtherEndpoints(members).Select(static url => new Member { ClientURLs = { url } })];
        var endpoints = new EndpointSurvey([], []);
        MemberSample[] samples = await ProbeAsync(isFresh: !_wasHealthy);
        if (_wasHealthy && (!IsHealthy(samples) || endpoints.IsSplit))
        {
            // The metrics may be from before the failure, and would then show connections that no longer exist.
            samples = await ProbeAsync(isFresh: true);
        }

        _wasHealthy = IsHealthy(samples);
        samples = await Task.WhenAll(samples.Select(sample => AddDetailsAsync(sample, cancellation)));
        DateTimeOffset now = clock.GetUtcNow();
        foreach (MemberSample seen in samples.Where(static sample => sample.IsUp))
        {
            _lastSeen[seen.Member.ID] = now;
        }

        var all = new ClusterSample(now, [.. samples.Select(WithLastSeen).OrderBy(static sample => sample.Name, StringComparer.Ordinal)]);
        all = await ConfirmOutageAsync(all with { Endpoints = endpoints }, cancellation);
        History.Add(all);
        return all;

        async Task<MemberSample[]> ProbeAsync(bool isFresh)
        {
            MemberSample[] probes =
                await Task.WhenAll(given.Concat(members).Select(member => LookAtAsync(member, isFresh, cancellation)));
            endpoints = EndpointSurvey.Of([.. probes.Where(IsOfEndpoint)], members);
            MemberSample[] judged = _inspections is null
                ? Liveness.Of(probes[..given.Length], probes[given.Length..])
                : await _inspections.CompleteAsync(probes[..given.Length], probes[given.Length..], cancellation);
            return
            [
                .. judged.Select(static member => member is { Answers: true, Figures: null, MetricsProblem: null }
                    ? member with { MetricsProblem = "its address leads to a proxy or to several members" }
                    : member),
            ];
        }
    }

    private async Task<MemberSample> AddDetailsAsync(MemberSample sample, CancellationToken cancellation)
    {
        if (_inspections is not { IsDirect: true } || sample is not { Answers: false, PeerProblem: not null })
        {
            return _inspections is null ? sample : await _inspections.AddEventsAsync(sample, cancellation);
        }

        // The member is not at its peer URL. If it runs elsewhere, it says so at its client URL.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(sample.IsSeenByPeers ? Interval : SilentMemberTimeout);
        try
        {
            var own = MemberFigures.Of(await source.ReadMetricsAsync(sample.Member, limit.Token), clock.GetUtcNow());
            return own.MemberId == sample.Id && own.Settings.UnrecordedPeerUrls is not null
                ? sample with { Figures = own, IsSeenByPeers = sample.IsSeenByPeers || own.HasLeader == true }
                : sample;
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            return sample;
        }
    }

    private static bool IsHealthy(MemberSample[] members) =>
        members.All(static member => member is { Answers: true, IsLeaderless: false });

    /// <summary>Members that accept no connections look down, but still vote over those that they open.</summary>
    private async Task<ClusterSample> ConfirmOutageAsync(ClusterSample sample, CancellationToken cancellation) =>
        sample is { IsDown: true, HasLeader: true } && _inspections is { } asked
            && await asked.CanReadAsync(cancellation)
            ? new(sample.At, [.. sample.Members.Select(static member => member with { IsUnknown = !member.IsUp })])
            {
                HasServedRead = true,
                Endpoints = sample.Endpoints,
            }
            : sample;

    private bool IsOfEndpoint(MemberSample probe) =>
        source is ClientSource client && probe.Member.ClientURLs is [var url] && client.Endpoints.Contains(url);

    /// <summary>Returns the user's endpoints that no member advertises, such as a forwarded port.</summary>
    private IEnumerable<string> OtherEndpoints(IReadOnlyList<Member> members) => source is ClientSource client
        ? client.Endpoints.Distinct().Where(url => !members.Any(member => member.ClientURLs.SequenceEqual([url])))
        : [];

    private MemberSample WithLastSeen(MemberSample sample) =>
        _lastSeen.TryGetValue(sample.Member.ID, out DateTimeOffset at) ? sample with { LastSeen = at } : sample;

    private Task<MemberSample> LookAtAsync(Member member, bool isFresh, CancellationToken cancellation)
    {
        if (source.SettingsOf(member) is not { } settings)
        {
            string problem = member.Name.Length > 0 ? "no endpoint leads to it" : "it has never started";
            return Task.FromResult(new MemberSample(member, false) { Problem = problem });
        }

        (ulong, string) key = (member.ID, member.ID == 0 ? member.ClientURLs[0] : "");
        if (!_probes.TryGetValue(key, out MemberProbe? probe)
            || !probe.Settings.Endpoints.SequenceEqual(settings.Endpoints)
            || probe.Settings.Token != settings.Token)
        {
            probe?.Dispose();
            _probes[key] = probe = new MemberProbe(source, settings);
        }

        return _inspections is { IsDirect: true }
            ? InspectFirstAsync()
            : probe.LookAsync(member, isFresh, cancellation);

        async Task<MemberSample> InspectFirstAsync()
        {
            MemberSample? seen = await _inspections.LookAsync(member, cancellation);

            // Only the gRPC client can tell a rejected certificate from any other connection that was closed.
            return seen is null ? await probe.LookAsync(member, isFresh, cancellation)
                : Closings.Any(seen.Problem.Contains)
                    && await probe.LookAsync(member, isFresh, cancellation) is { HangsUp: true } rejected ? rejected
                : seen;
        }
    }
}
