using System.Collections.Concurrent;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;

namespace Netcd.Diagnosis.Sampling;

/// <summary>Turns inspections into samples, and keeps each member's last metrics for rates. Thread-safe.</summary>
internal sealed class MemberInspections(IMemberInspector inspector, TimeProvider clock)
{
    private static readonly TimeSpan MaxClockError = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<ulong, MemberFigures> _latest = new();

    /// <inheritdoc cref="IMemberInspector.IsDirect"/>
    public bool IsDirect => inspector.IsDirect;

    /// <summary>Inspects a member. Returns null if it, or the member that is asked, does not support that.</summary>
    public async Task<MemberSample?> LookAsync(Member member, CancellationToken cancellation)
    {
        long begun = clock.GetTimestamp();
        MemberReport report = await inspector.InspectAsync(new() { MemberId = member.ID }, cancellation);
        (TimeSpan took, DateTimeOffset now) = (clock.GetElapsedTime(begun), clock.GetUtcNow());
        _latest.TryRemove(member.ID, out MemberFigures? before);
        if (report.Problem.Length > 0)
        {
            // A report without an ID means that the member which was asked has not tried the peer URL.
            return report.IsUnsupported ? null : new MemberSample(member, false)
            {
                Problem = report.Problem,
                PeerProblem = report.Id == 0 ? null : report.Problem,
            };
        }

        DateTimeOffset own = DateTimeOffset.FromUnixTimeMilliseconds(report.UnixMilliseconds);
        bool isMeasurable = took < MaxClockError || (own - now).Duration() > 10 * took;
        var page = new MetricsPage(report.Metrics.Memory) { ClockDifference = isMeasurable ? own - now : null };
        var sample = new MemberSample(member, !report.Status.IsEmpty)
        {
            Figures = _latest[member.ID] = MemberFigures.Of(page, now),
            FiguresBefore = before,
        };
        return sample.Answers
            ? sample with
            {
                Status = StatusResponse.Parser.ParseFrom(report.Status),
                RoundTrip = IsDirect ? await TimeAsync(member, cancellation) : null,
            }
            : sample with { Problem = "it is repairing its database" };
    }

    /// <summary>
    /// Judges the members as <see cref="Liveness.Of"/> does, and inspects those whose addresses did not yield
    /// everything. That happens with a separate HTTP port, a tunnel or a load balancer.
    /// </summary>
    public async Task<MemberSample[]> CompleteAsync(
        MemberSample[] given, MemberSample[] advertised, CancellationToken cancellation)
    {
        MemberSample[] first = Liveness.Of(given, advertised);
        if (IsDirect || !first.Any(static m => m.Answers && m is not { Status: null, IsLeaderless: true }))
        {
            return first;
        }

        MemberSample?[] seen = await Task.WhenAll(first.Select(async member =>
            member is { IsDown: false, Figures: null, DiskStall: null, Integrity: null, Member.Name.Length: > 0 }
                ? await LookAsync(member.Member, cancellation)
                : null));
        MemberSample[] second = Liveness.Of(
            [.. seen.OfType<MemberSample>(), .. given],
            [.. advertised.Zip(seen, static (own, it) => it is { Answers: false, Figures: not null } ? it : own)]);

        // The way from here to a member is still that of its own address.
        return
        [
            .. second.Select((member, i) => seen[i] is { Answers: true }
                ? member with { RoundTrip = first[i].RoundTrip, Problem = first[i].Problem }
                : member with { PeerProblem = seen[i]?.PeerProblem }),
        ];
    }

    /// <summary>Adds the recent events to the sample of a netcd member that responds to this user.</summary>
    public async Task<MemberSample> AddEventsAsync(MemberSample sample, CancellationToken cancellation)
    {
        if (sample is not ({ Integrity: not null, Status: not null } or { Integrity.IsRepairing: true }))
        {
            return sample;
        }

        using var limit = new CancellationTokenSource(ReadTimeout, clock);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            var request = new InspectRequest { MemberId = sample.Member.ID, SkipMetrics = true, WithEvents = true };
            MemberReport report = await inspector.InspectAsync(request, ended.Token);
            long ahead = report.UnixMilliseconds - clock.GetUtcNow().ToUnixTimeMilliseconds();
            RecentEvents? recent = report.Events?.Clone();
            if (recent is not null && Math.Abs(ahead) > ReadTimeout.TotalMilliseconds)
            {
                recent.SinceUnixMilliseconds -= ahead;
                recent.Events.ToList().ForEach(change => change.UnixMilliseconds -= ahead);
            }

            return sample with { Events = recent };
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            return sample;
        }
    }

    /// <inheritdoc cref="IMemberInspector.CanReadAsync"/>
    public async Task<bool> CanReadAsync(CancellationToken cancellation)
    {
        using var limit = new CancellationTokenSource(ReadTimeout, clock);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            return await inspector.CanReadAsync(ended.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            return false;
        }
    }

    // The first request has also paid for the connection and for the metrics.
    private async Task<TimeSpan> TimeAsync(Member member, CancellationToken cancellation)
    {
        long begun = clock.GetTimestamp();
        await inspector.InspectAsync(new() { MemberId = member.ID, SkipMetrics = true }, cancellation);
        return clock.GetElapsedTime(begun);
    }
}
