using System.Buffers;
using System.Net;
using Netcd.Client;
using Netcd.Core.Host;
using Netcd.Core.State.Membership;
using Netcd.Diagnosis.Sources;
using Netcd.Server.Calls;
using Netcd.Server.Grpc;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;
using Netcd.Server.Sharing;
using Netcd.Telemetry.Metrics;
using Netcd.WebConsole;
using Netcd.WebConsole.Sessions;

namespace Netcd.Server.WebConsole;

/// <summary>The console that a member brings along. It asks nobody anything until somebody looks.</summary>
internal sealed class MemberConsole : IAsyncDisposable
{
    private readonly ConsoleSite _site;
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Puts it together.</summary>
    /// <param name="member">The member.</param>
    /// <param name="options">How the server was started.</param>
    /// <param name="callers">Knows users that were identified here.</param>
    /// <param name="calls">Remembers what clients asked for.</param>
    /// <param name="sharing">Reaches the other members, measures the clients, and sets the pace of the charts.</param>
    /// <param name="dialAsync">Connects to the member's gRPC methods without a socket.</param>
    /// <param name="metrics">The metrics of this member.</param>
    public MemberConsole(EtcdMember member, EtcdOptions options, CallerAuthenticator callers, RecentCalls calls, SharingService sharing, Func<IPEndPoint?, ValueTask<Stream>> dialAsync, MetricRegistry metrics)
    {
        // The name stands for the connection; no network knows it.
        var strangers = new EtcdClientOptions { Endpoints = [$"http://{ClientAddress.ConsoleHost}"], Dial = (_, _) => dialAsync(null) };

        // Only the member's own limit applies, because that is the one which an error names.
        strangers = strangers with { MaxSendBytes = int.MaxValue };
        var insight = new MemberInsight(calls, member.Auth, member.Watches, sharing);
        _site = new ConsoleSite(new ConsoleSettings(strangers)
        {
            Source = new MemberSource(member.Members, member.Maintenance, sharing.Members),
            Insight = insight,
            ClientOfCertificate = name => new EtcdClient(strangers with { Token = callers.Vouch(name) }),
            IsReadOnly = options.Http.IsConsoleReadOnly,
            RemedyOfReadOnly = "This member was started with --console-read-only.",
            Version = member.Members.Release.ToString(),
            Netcd = BuildInfo.Netcd,
            ClusterId = MemberIds.ToText(member.ClusterId),
            MaxRequestBytes = options.Limits.MaxRequestBytes,
            Stopping = _stopping.Token,
        });
        var access = new ConsoleAccess(options, () => insight.AsksForUsers);
        Handler = new ConsoleHandler(_site, options.Tls.Client.ClientCertAuth, access, dialAsync);
        sharing.Meter.WindowBegan += Sample;

        void Sample()
        {
            var page = new ArrayBufferWriter<byte>(8 << 10);
            PrometheusText.Write(
                metrics, page, ["etcd_mvcc_put_total", "grpc_server_started_total", .. RequestReport.Names]);
            var figures = MemberFigures.Of(new MetricsPage(page.WrittenMemory), DateTimeOffset.UtcNow);
            _site.History.AddOwn(figures, member.Backend.Size);
        }
    }

    /// <summary>Answers at the client port.</summary>
    public ConsoleHandler Handler { get; }

    /// <summary>Ends the live views, for which the listeners would otherwise wait.</summary>
    public Task EndLiveViewsAsync() => _stopping.CancelAsync();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _site.DisposeAsync();
        _stopping.Dispose();
    }
}
