using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Core.Api;
using Netcd.Core.State.Membership;
using Netcd.Diagnosis.Sharing;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Netcd.Server.Hosting;
using Netcd.Server.Peers.Calls;

namespace Netcd.Server.Sharing;

/// <summary>Passes an operator's call on to the <see cref="OperatorEndpoint"/> of any member. Thread-safe.</summary>
/// <param name="cluster">The members.</param>
/// <param name="local">Serves the calls for this member.</param>
/// <param name="http">The client for peer ports, or null if the members run in one process and have none.</param>
/// <param name="options">The server's settings.</param>
internal sealed class OperatorCalls(ClusterApi cluster, LocalReports local, PeerHttpClient? http, EtcdOptions options)
{
    private const int MaxResponseBytes = 4 << 20;
    private const int MaxProblemLength = 256;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>A member without a Raft connection is probably down, but it may have just restarted.</summary>
    private static readonly TimeSpan DisconnectedTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The TLS settings with which this member connects to the client port of another.</summary>
    public EtcdTlsOptions? ClientTls { get; } = TlsOf(options.Tls.Client);

    /// <summary>Returns the settings for anonymous gRPC calls to a member that lacks the endpoint.</summary>
    public EtcdClientOptions GrpcSettingsOf(IReadOnlyList<string> peerUrls, IReadOnlyList<string> clientUrls) =>
        http is null
            ? new() { Endpoints = clientUrls, Tls = ClientTls }
            : new() { Endpoints = peerUrls, Tls = TlsOf(options.Tls.Peer) };

    /// <summary>Returns a member's report, or one that says why there is none.</summary>
    public async Task<MemberReport> AskAsync(ulong id, OperatorRequest request)
    {
        if (id == cluster.MemberId)
        {
            return local.Serve(request, "");
        }

        Member? member = cluster.Membership.Find(id);
        MemberReport report = member is null ? new() { Problem = "it is not a member" }
            : http is not null ? await PostAsync(http, member, request)
            : request.Inspect is null ? await CallAsync(member, request)
            : NoPeerPort();
        (report.Id, report.Name) = (id, member?.Name ?? "");
        return report;
    }

    /// <summary>Returns false if this member's recorded peer URLs do not lead to it.</summary>
    public async Task<bool> ReachesItselfAsync() =>
        http is null || cluster.Membership.Find(cluster.MemberId) is not { } own
        || (await PostAsync(http, own, new() { Inspect = new() { SkipMetrics = true } })).Problem.Length == 0;

    private static EtcdTlsOptions? TlsOf(TlsEndpointOptions port) =>
        port.CertFile.Length == 0 ? (port.AutoTls ? new EtcdTlsOptions { InsecureSkipVerify = true } : null)
        : new EtcdTlsOptions
        {
            CertFile = port.ClientCertFile.Length > 0 ? port.ClientCertFile : port.CertFile,
            KeyFile = port.ClientKeyFile.Length > 0 ? port.ClientKeyFile : port.KeyFile,
            CaFile = port.TrustedCaFile.Length > 0 ? port.TrustedCaFile : null,
        };

    private static MemberReport ReportOf(HttpStatusCode status, byte[] body) => status switch
    {
        HttpStatusCode.OK => MemberReport.Parser.ParseFrom(body),
        HttpStatusCode.NotFound =>
            new() { IsUnsupported = true, Problem = "it runs etcd or an older release of netcd" },
        HttpStatusCode.ServiceUnavailable => new() { Problem = "it is starting" },
        _ => new()
        {
            Problem = System.Text.Encoding.UTF8.GetString(body, 0, Math.Min(body.Length, MaxProblemLength)).Trim()
                is { Length: > 0 } text ? text : $"it responded with status {(int)status}",
        },
    };

    private async Task<MemberReport> PostAsync(PeerHttpClient client, Member member, OperatorRequest request)
    {
        string problem = "it has no peer URL";
        TimeSpan timeout = cluster.IsConnected(member.Id) ? Timeout : DisconnectedTimeout;
        foreach (string url in member.PeerUrls)
        {
            using var limit = new CancellationTokenSource(timeout / member.PeerUrls.Length);
            try
            {
                using HttpRequestMessage post = PeerHttpClient.Request(HttpMethod.Post, url, OperatorEndpoint.Path);
                post.Headers.Add(PeerHeaders.ClusterId, MemberIds.ToText(local.ClusterId));
                post.Headers.Add(PeerHeaders.ServerFrom, MemberIds.ToText(cluster.MemberId));
                post.Headers.Add(PeerHeaders.RaftTo, MemberIds.ToText(member.Id));
                post.Content = new ByteArrayContent(request.ToByteArray());
                using HttpResponseMessage response = await client.SendAsync(post, limit.Token);
                await response.Content.LoadIntoBufferAsync(MaxResponseBytes, limit.Token);
                return ReportOf(response.StatusCode, await response.Content.ReadAsByteArrayAsync(limit.Token));
            }
            catch (Exception e) when (e is HttpRequestException or IOException or SocketException or UriFormatException
                or OperationCanceledException or ObjectDisposedException)
            {
                problem = e is OperationCanceledException ? "no response in time" : FailureText.Of(e);
            }
        }

        return new MemberReport { Problem = problem };
    }

    private static MemberReport NoPeerPort() => new() { IsUnsupported = true, Problem = "it has no peer port" };

    // Members without a peer port have only the gRPC methods, which need root if authentication is enabled.
    private async Task<MemberReport> CallAsync(Member member, OperatorRequest request)
    {
        try
        {
            EtcdClientOptions settings = GrpcSettingsOf(member.PeerUrls, member.ClientUrls);
            await using var peer = new EtcdClient(settings with { RequestTimeout = Timeout });
            ClusterReport response = await (request.Throttle is { } throttle
                ? peer.ThrottleAsync(throttle, isLocal: true)
                : peer.LoadAsync(isLocal: true));
            return response.Members is [var report] && report.Id == member.Id
                ? report
                : new() { Problem = "its address leads to another member" };
        }
        catch (RpcException e) when (e.Message.Contains("user name is empty", StringComparison.Ordinal))
        {
            return NoPeerPort();
        }
        catch (Exception e) when (e is RpcException or ArgumentException or IOException)
        {
            return new() { Problem = e.Message };
        }
    }
}
