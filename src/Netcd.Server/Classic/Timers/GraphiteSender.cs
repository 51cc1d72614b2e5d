using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Rpc.Connections;
using Netcd.Server.Statistics;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Classic.Timers;

/// <summary>Sends all metrics to a Carbon server every two seconds, on a new connection. It does not retry.</summary>
/// <exception cref="InvalidDataException">The host is not HOST:PORT, or cannot be resolved.</exception>
internal sealed class GraphiteSender(string host, string memberName, ClassicTimers timers, TimeProvider clock, ILog log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly DnsEndPoint _target = Resolve(host);
    private readonly string _prefix = $"etcd.{memberName}.";

    public void Start(MemberTasks tasks) => tasks.Monitor("graphite sender", Interval, clock, SendAsync);

    private static DnsEndPoint Resolve(string host)
    {
        int colon = host.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(host.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port))
        {
            throw new InvalidDataException($"graphite-host: {host} is not HOST:PORT");
        }

        try
        {
            string name = host[..colon].Trim('[', ']');
            return Dns.GetHostAddresses(name).Length > 0
                ? new DnsEndPoint(name, port)
                : throw new InvalidDataException($"graphite-host: {host} has no address");
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            throw new InvalidDataException($"graphite-host: cannot resolve {host}: {e.Message}", e);
        }
    }

    private async Task SendAsync(CancellationToken stopping)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        limit.CancelAfter(Interval);
        try
        {
            using Socket socket = await TcpConnector.ConnectAsync(_target, null, limit.Token);
            for (ReadOnlyMemory<byte> rest = Encoding.UTF8.GetBytes(Lines()); !rest.IsEmpty;)
            {
                rest = rest[await socket.SendAsync(rest, limit.Token)..];
            }
        }
        catch (Exception e) when (e is SocketException || (e is OperationCanceledException && !stopping.IsCancellationRequested))
        {
            log.Warn("failed to send metrics to graphite", [("address", $"{_target.Host}:{_target.Port}"), ("error", e.Message)]);
        }
    }

    private string Lines()
    {
        var text = new StringBuilder();
        long now = clock.GetUtcNow().ToUnixTimeSeconds();
        void Line(string name, FormattableString value) => text.Append(_prefix).Append(name).Append(' ').Append(FormattableString.Invariant(value)).Append(' ').Append(now).Append('\n');
        foreach ((string name, long value) in ClassicTimers.Gauges())
        {
            Line(name + ".value", $"{value}");
        }

        foreach ((string name, TimerMetric timer) in timers.Timers)
        {
            TimerFigures f = timer.Figures();
            Line(name + ".count", $"{f.Count}");
            Line(name + ".min", $"{f.Min:F0}");
            Line(name + ".max", $"{f.Max:F0}");
            Line(name + ".mean", $"{f.Mean:F2}");
            Line(name + ".std-dev", $"{f.Deviation:F2}");
            foreach ((string title, double value) in ((string[])["50", "75", "95", "99", "999"]).Zip(f.Percentiles))
            {
                Line($"{name}.{title}-percentile", $"{value:F2}");
            }

            foreach ((string title, double value) in ((string[])["one-minute", "five-minute", "fifteen-minute"]).Zip(f.Rates))
            {
                Line($"{name}.{title}", $"{value:F2}");
            }

            Line(name + ".mean-rate", $"{f.MeanRate:F2}");
        }

        return text.ToString();
    }
}
