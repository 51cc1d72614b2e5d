using System.Net;
using System.Text.Json;
using Netcd.Server.Peers.Calls;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Peers.Links;

/// <summary>
/// Asks a peer every 4 s how it is, and reports every 30 s (5 s while it does not answer): round-trip time to the metrics,
/// trouble and clocks that differ to the log. Two tasks.
/// </summary>
internal sealed class Prober
{
    private const double Smoothing = 0.125;
    private const int ProbesPerHandshake = 15;
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan HealthyReport = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan UnhealthyReport = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxClockDrift = TimeSpan.FromSeconds(1);

    // etcd probes two connection pools and reports each. Here, one pool serves both purposes.
    private static readonly string[] RoundTrippers = ["ROUND_TRIPPER_SNAPSHOT", "ROUND_TRIPPER_RAFT_MESSAGE"];

    private readonly LinkContext _context;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private object? _certificate;
    private int _probes;
    private ProbeState _state = new(false, TimeSpan.Zero, TimeSpan.Zero, "");

    /// <summary>Begins to probe.</summary>
    public Prober(LinkContext context)
    {
        _context = context;
        _running = Task.WhenAll(
            Task.Run(() => UntilStoppedAsync(ProbeAllAsync)).Observe(context.Log, "peer prober"),
            Task.Run(() => UntilStoppedAsync(ReportAllAsync)).Observe(context.Log, "peer status report"));
    }

    /// <summary>Why the last probe failed, or an empty string.</summary>
    public string Error => _state.Error;

    /// <summary>Ends the probes and waits for their end.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _running;
    }

    private async Task UntilStoppedAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception) when (_stop.IsCancellationRequested)
        {
            // Stopped.
        }
    }

    private async Task ProbeAllAsync()
    {
        for (int tried = 0; ; tried += _state.IsHealthy ? 0 : 1)
        {
            await Task.Delay(ProbeInterval, _context.Clock, _stop.Token);
            IReadOnlyList<string> urls = _context.Urls.Urls;
            await ProbeAsync(urls[tried % urls.Count]);
        }
    }

    private async Task ProbeAsync(string url)
    {
        try
        {
            using var limit = new CancellationTokenSource(ProbeInterval, _context.Clock);
            using CancellationTokenRegistration stopped = _stop.Token.UnsafeRegister(static limit => ((CancellationTokenSource)limit!).Cancel(), limit);
            using PeerHttpClient? fresh = NeedsHandshake(url) ? new(_context.Options) : null;
            long start = _context.Clock.GetTimestamp();
            using HttpRequestMessage request = PeerHttpClient.Request(HttpMethod.Get, url, "/raft/probing");
            using HttpResponseMessage response = await (fresh ?? _context.Http).SendAsync(request, limit.Token);
            string text = await PeerResponse.ReadTextAsync(response, limit.Token);
            TimeSpan roundTrip = _context.Clock.GetElapsedTime(start);
            if (response.StatusCode != HttpStatusCode.OK || !TryParse(text, out DateTimeOffset peerTime))
            {
                _state = _state with { IsHealthy = false, Error = $"unexpected http status {(int)response.StatusCode} or body" };
                return;
            }

            if (fresh is not null && _state.IsHealthy)
            {
                // A handshake would distort the round-trip time and the clock difference.
                return;
            }

            TimeSpan smoothed = (1 - Smoothing) * _state.RoundTrip + Smoothing * roundTrip;
            _state = new ProbeState(true, smoothed, _context.Clock.GetUtcNow() - peerTime - smoothed / 2, "");
        }
        catch (Exception e) when (!_stop.IsCancellationRequested)
        {
            _state = _state with { IsHealthy = false, Error = FailureText.Of(e) };
        }
    }

    /// <summary>
    /// An open connection outlives its certificates, and would hide that the next one will be refused. A probe
    /// therefore uses a new connection after a renewal, after a failure, and once a minute.
    /// </summary>
    private bool NeedsHandshake(string url)
    {
        if (!url.StartsWith("https:", StringComparison.Ordinal))
        {
            return false;
        }

        object? current = _context.Options.Tls?.Invoke().ClientCertificateContext;
        bool isRenewed = Interlocked.Exchange(ref _certificate, current) != current;
        return isRenewed || !_state.IsHealthy || ++_probes % ProbesPerHandshake == 0;
    }

    private static bool TryParse(string text, out DateTimeOffset time)
    {
        time = default;
        try
        {
            using JsonDocument document = JsonDocument.Parse(text);
            return document.RootElement.TryGetProperty("OK", out JsonElement ok) && ok.ValueKind == JsonValueKind.True
                && document.RootElement.TryGetProperty("Now", out JsonElement now) && now.TryGetDateTimeOffset(out time);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    private async Task ReportAllAsync()
    {
        TimeSpan interval = UnhealthyReport;
        while (true)
        {
            await Task.Delay(interval, _context.Clock, _stop.Token);
            ProbeState state = _state;
            interval = state.IsHealthy ? HealthyReport : UnhealthyReport;
            Array.ForEach(RoundTrippers, name => Report(name, state));
        }
    }

    private void Report(string name, ProbeState state)
    {
        if (!state.IsHealthy)
        {
            _context.Log.Warn(
                "prober detected unhealthy status",
                [
                    ("round-tripper-name", name), ("remote-peer-id", _context.PeerText), ("rtt", state.RoundTrip),
                    ("error", state.Error),
                ]);
        }

        if (state.ClockDrift > MaxClockDrift)
        {
            _context.Log.Warn(
                "prober found high clock drift",
                [
                    ("round-tripper-name", name), ("remote-peer-id", _context.PeerText),
                    ("clock-drift", state.ClockDrift), ("rtt", state.RoundTrip),
                ]);
        }

        _context.Metrics.RoundTrip.With(_context.PeerText).Observe(state.RoundTrip.TotalSeconds);
        _context.Statistics.Timers?.Heartbeat(_context.PeerText, state.RoundTrip);
    }

    private sealed record ProbeState(bool IsHealthy, TimeSpan RoundTrip, TimeSpan ClockDrift, string Error);
}
