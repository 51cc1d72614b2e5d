using System.Diagnostics;
using System.Net.Http.Headers;
using System.Text;
using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Connections;
using Netcd.Server.Hosting;
using Netcd.Server.Peers.Calls;
using Netcd.Server.Tls;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Classic.Standby;

/// <summary>
/// Joins a running cluster through one of its members, as <c>-peers</c> of etcd 0.x did: asks for the member list, adds this member,
/// and continues as a member of an existing cluster.
/// </summary>
internal static class ClassicJoin
{
    /// <summary>How long a new server waits for a cluster that is busy with the change before.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PauseWhileSettling = TimeSpan.FromMilliseconds(500);

    private enum Admission
    {
        Failed,

        /// <summary>Another voter would endanger the quorum now, as is normal just after a member has joined.</summary>
        TooEarly,
        Added,
    }

    /// <summary>Tries all peers, several times.</summary>
    /// <param name="options">How the server was started.</param>
    /// <param name="patience">For how long a refusal that may end by itself does not count as an attempt.</param>
    /// <param name="log">Log of what fails.</param>
    /// <param name="cancellation">Ends the tries.</param>
    /// <returns>Options of a member that joins.</returns>
    /// <exception cref="BootstrapException">No peer let this member in.</exception>
    public static async Task<EtcdOptions> RunAsync(EtcdOptions options, TimeSpan patience, ILog log, CancellationToken cancellation)
    {
        TlsEndpoint? peerTls = TlsEndpoint.OfPeers(options, log);
        TlsEndpoint? clientTls = TlsEndpoint.OfClients(options, log);
        using var peers = new PeerHttpClient(new PeerTransportOptions { Tls = peerTls is null ? null : peerTls.ForClient });
        var handler = new SocketsHttpHandler { SslOptions = clientTls?.ForClient() ?? SystemTrust.ForClient() };
        handler.ConnectCallback = TcpConnector.ConnectHttpAsync;
        using var clients = new HttpClient(handler) { Timeout = 2 * CallTimeout };
        var calls = new HttpPeerCalls(peers);
        string scheme = peerTls is null ? "http://" : "https://";
        var waited = Stopwatch.StartNew();
        bool hasExplained = false;
        for (int attempt = 1; ;)
        {
            bool wasReached = false;
            bool isTooEarly = false;
            foreach (string peer in options.Classic.Peers)
            {
                PeerResult<PeerMembers> known = await calls.GetMembersAsync(scheme + peer, CallTimeout, cancellation);
                if (!known.Succeeded)
                {
                    log.Warn("failed to join the cluster through a peer", [("peer", peer), ("attempt", attempt)]);
                    continue;
                }

                wasReached = true;
                Admission admission = await BecomeMemberAsync(options, known.Value!, clients, log, cancellation);
                isTooEarly |= admission == Admission.TooEarly;
                if (admission != Admission.Added)
                {
                    continue;
                }

                // Others may have joined meanwhile.
                known = await calls.GetMembersAsync(scheme + peer, CallTimeout, cancellation);
                if (known.Succeeded && known.Value!.Members.Any(m => IsSelf(m, options)))
                {
                    return Joining(options, known.Value, log);
                }
            }

            if (isTooEarly && !hasExplained)
            {
                hasExplained = true;
                log.Warn(
                    "waiting to join: to protect its quorum, the cluster accepts another member once enough of its "
                    + "members have been connected for 5 seconds. If this takes longer, start those that are down");
            }

            // Servers that are started together are let in one after the other.
            if ((!wasReached || waited.Elapsed >= patience) && attempt++ >= options.Classic.JoinAttempts)
            {
                throw new BootstrapException($"cannot join the cluster via given peers after {attempt - 1} retries");
            }

            bool isSettling = isTooEarly && waited.Elapsed < patience;
            await Task.Delay(isSettling ? PauseWhileSettling : options.Classic.JoinInterval, cancellation);
        }
    }

    private static async Task<Admission> BecomeMemberAsync(
        EtcdOptions options, PeerMembers known, HttpClient clients, ILog log, CancellationToken cancellation)
    {
        Member? self = known.Members.FirstOrDefault(m => IsSelf(m, options));
        CheckNames(options.Name, self, known);
        if (self is not null)
        {
            return Admission.Added;
        }

        string[] peerUrls = [.. options.Urls.AdvertisePeer.Select(static u => u.Text)];
        bool isTooEarly = false;
        foreach (string url in known.Members.SelectMany(static m => m.ClientUrls))
        {
            Admission admission = await AddAsync(clients, url, peerUrls, log, cancellation);
            if (admission == Admission.Added)
            {
                return admission;
            }

            isTooEarly |= admission == Admission.TooEarly;
        }

        return isTooEarly ? Admission.TooEarly : Admission.Failed;
    }

    private static EtcdOptions Joining(EtcdOptions options, PeerMembers known, ILog log)
    {
        // Each member needs a unique name here. The ID stands in for a missing or shared one until the log is applied.
        string NameOf(Member member) => IsSelf(member, options) ? options.Name
            : member.IsStarted && known.Members.Count(other => other.Name == member.Name) == 1 ? member.Name
            : MemberIds.ToText(member.Id);

        string cluster = string.Join(',', known.Members.SelectMany(m => m.PeerUrls.Select(u => $"{NameOf(m)}={u}")));
        log.Info("joining a running cluster", [("initial-cluster", cluster)]);
        return options with { Cluster = options.Cluster with { InitialCluster = cluster, IsNew = false } };
    }

    private static bool IsSelf(Member member, EtcdOptions options) => MemberUrls.SameSet(member.PeerUrls, [.. options.Urls.AdvertisePeer.Select(static u => u.Text)]);

    /// <summary>0.x gave the place of a member to whoever came with its name, which costs the cluster a vote it may have counted on.</summary>
    private static void CheckNames(string name, Member? self, PeerMembers known)
    {
        if (self is { IsStarted: true } && self.Name != name)
        {
            var used = new V2Error(V2ErrorCode.ExistingPeerAddress, "", 0);
            throw new BootstrapException($"{(int)used.Code}: {used.Message} (the member {self.Name} uses it)");
        }

        if (self is null && known.Members.FirstOrDefault(m => m.Name == name) is { } other)
        {
            throw new BootstrapException(
                $"the cluster already has a member {name} at {string.Join(',', other.PeerUrls)}; use a different "
                + "-name, or remove that member first");
        }
    }

    private static async Task<Admission> AddAsync(
        HttpClient clients, string url, string[] peerUrls, ILog log, CancellationToken cancellation)
    {
        string body = $"{{\"peerURLs\":[{string.Join(',', peerUrls.Select(static url => GoJson.Quote(url)))}]}}";
        using var content = new StringContent(body, Encoding.UTF8, new MediaTypeHeaderValue("application/json"));
        try
        {
            using HttpResponseMessage answer = await clients.PostAsync(url + "/v3/cluster/member/add", content, cancellation);
            if (answer.IsSuccessStatusCode)
            {
                return Admission.Added;
            }

            string reason = await answer.Content.ReadAsStringAsync(cancellation);
            if (reason.Contains(EtcdError.Unhealthy.Message(), StringComparison.Ordinal)
                || reason.Contains(EtcdError.NotEnoughStartedMembers.Message(), StringComparison.Ordinal))
            {
                return Admission.TooEarly;
            }

            log.Warn(
                "the cluster refused this member",
                [("url", url), ("status", (int)answer.StatusCode), ("reason", reason)]);
        }
        catch (Exception e) when (e is HttpRequestException or IOException || (e is TaskCanceledException && !cancellation.IsCancellationRequested))
        {
            log.Warn("failed to add this member to the cluster", [("url", url), ("error", e.Message)]);
        }

        return Admission.Failed;
    }
}
