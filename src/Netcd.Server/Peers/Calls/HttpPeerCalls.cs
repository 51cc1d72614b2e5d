using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Member = Netcd.Core.State.Membership.Member;

namespace Netcd.Server.Peers.Calls;

/// <summary>Questions to other members over HTTP/1.1.</summary>
internal sealed class HttpPeerCalls(PeerHttpClient http) : IPeerCalls
{
    /// <summary>Path that asks the leader to make a learner a voter, without the learner's id.</summary>
    internal const string PromotePrefix = "/members/promote/";

    /// <summary>Path that asks for the replacement of a member that has lost its data, without its id.</summary>
    internal const string RejoinPrefix = "/members/rejoin/";

    private const string RenewalPath = "/leases";
    private const int MaxInlineBytes = 4 << 10;
    private const int MaxAnswerBytes = 100 << 20;
    private static readonly MediaTypeHeaderValue Json = new("application/json");
    private static readonly MediaTypeHeaderValue Protobuf = new("application/protobuf");

    /// <inheritdoc/>
    public Task<PeerResult<PeerMembers>> GetMembersAsync(string url, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, "/members", HttpMethod.Get, null, timeout, cancellation, static answer =>
            answer.Status == HttpStatusCode.OK && MemberIds.TryParse(answer.ClusterId, out ulong cluster)
                ? PeerResult<PeerMembers>.Of(
                    new PeerMembers(cluster, MemberJson.ParseMembers(answer.Body))
                    {
                        BackupPosition = answer.BackupPosition,
                        HasCommitted = answer.HasCommitted,
                        HasData = answer.HasData,
                        Origin = answer.Origin,
                        Standing = answer.Standing,
                        Started = answer.Started,
                        Takeover = answer.Takeover,
                    })
                : answer.Unexpected<PeerMembers>());

    /// <summary>
    /// etcd has no peer endpoint that returns a member's ID. But a member has a stream for every member that it lists
    /// except itself. The request names no recipient, so every other member rejects it without touching its streams.
    /// </summary>
    public Task<PeerResult<bool>> IsMemberAsync(
        string url, ClusterMembership own, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(
            url, $"/raft/stream/message/{own.LocalId:x}", HttpMethod.Get, null, timeout, cancellation,
            answer => PeerResult<bool>.Of(
                answer.Status == HttpStatusCode.NotFound && answer.ClusterId == MemberIds.ToText(own.ClusterId)),
            own.ClusterId,
            headers:
            [
                (PeerHeaders.ServerVersion, own.Release.ToString()),
                (PeerHeaders.MinClusterVersion, EtcdVersion.MinCluster.ToString()),
                (PeerHeaders.Instance, http.InstanceId),
            ]);

    /// <inheritdoc/>
    public Task<PeerResult<PeerVersions>> GetVersionsAsync(string url, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, "/version", HttpMethod.Get, null, timeout, cancellation, static answer =>
        {
            using JsonDocument document = JsonDocument.Parse(answer.Body);
            return answer.Status == HttpStatusCode.OK
                && document.RootElement.TryGetProperty("etcdserver", out JsonElement server) && server.GetString() is { } serverText
                && document.RootElement.TryGetProperty("etcdcluster", out JsonElement cluster) && cluster.GetString() is { } clusterText
                ? PeerResult<PeerVersions>.Of(new PeerVersions(serverText, clusterText))
                : answer.Unexpected<PeerVersions>();
        });

    /// <inheritdoc/>
    public Task<PeerResult<bool>> IsDowngradeEnabledAsync(string url, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, "/downgrade/enabled", HttpMethod.Get, null, timeout, cancellation, static answer =>
            answer.Status == HttpStatusCode.OK && bool.TryParse(answer.Text, out bool enabled) ? PeerResult<bool>.Of(enabled) : answer.Unexpected<bool>());

    /// <inheritdoc/>
    public Task<PeerResult<PeerHash>> GetHashKvAsync(string url, ulong clusterId, long revision, TimeSpan timeout, CancellationToken cancellation)
    {
        string question = string.Create(CultureInfo.InvariantCulture, $"{{\"revision\":{revision}}}");
        var content = new StringContent(question, Encoding.UTF8, Json);
        return AskAsync(url, "/members/hashkv", HttpMethod.Get, content, timeout, cancellation, static answer => answer.Status switch
        {
            HttpStatusCode.OK when HashKvJson.Read(answer.Body) is { } hash => PeerResult<PeerHash>.Of(hash),
            HttpStatusCode.BadRequest when answer.Text.Contains(HashKvJson.Compacted, StringComparison.Ordinal) => PeerResult<PeerHash>.Failed(EtcdError.Compacted),
            HttpStatusCode.BadRequest when answer.Text.Contains(HashKvJson.FutureRevision, StringComparison.Ordinal) => PeerResult<PeerHash>.Failed(EtcdError.FutureRevision),
            HttpStatusCode.PreconditionFailed when answer.Text.Contains(PeerResponse.ClusterIdMismatch, StringComparison.Ordinal) => PeerResult<PeerHash>.Failed(EtcdError.ClusterIdMismatch),
            _ => answer.Unexpected<PeerHash>(),
        }, clusterId);
    }

    /// <inheritdoc/>
    public Task<PeerResult<ImmutableArray<Member>>> PromoteAsync(
        string url, ulong id, string? token, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, string.Create(CultureInfo.InvariantCulture, $"{PromotePrefix}{id}"), HttpMethod.Post, null, timeout, cancellation, static answer => answer.Status switch
        {
            HttpStatusCode.OK => PeerResult<ImmutableArray<Member>>.Of(MemberJson.ParseMembers(answer.Body)),
            HttpStatusCode.NotFound => PeerResult<ImmutableArray<Member>>.Failed(EtcdError.MemberNotFound),
            HttpStatusCode.RequestTimeout => PeerResult<ImmutableArray<Member>>.Failed(EtcdError.Timeout),
            HttpStatusCode.PreconditionFailed when answer.Text.Contains(EtcdError.LearnerNotReady.Message(), StringComparison.Ordinal) => PeerResult<ImmutableArray<Member>>.Failed(EtcdError.LearnerNotReady),
            HttpStatusCode.PreconditionFailed when answer.Text.Contains(MembershipError.MemberNotLearner.Text(), StringComparison.Ordinal) => PeerResult<ImmutableArray<Member>>.Failed(EtcdError.MemberNotLearner),
            _ => answer.Unexpected<ImmutableArray<Member>>(),
        }, token: token);

    /// <inheritdoc/>
    public Task<PeerResult<ImmutableArray<Member>>> RejoinAsync(string url, Member lost, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, RejoinPrefix + MemberIds.ToText(lost.Id), HttpMethod.Post, new StringContent(string.Join(',', lost.PeerUrls)), timeout, cancellation, static answer => answer.Status switch
        {
            HttpStatusCode.OK => PeerResult<ImmutableArray<Member>>.Of(MemberJson.ParseMembers(answer.Body)),
            HttpStatusCode.PreconditionFailed => PeerResult<ImmutableArray<Member>>.NoAnswer(answer.Text.Trim()),
            _ => answer.Unexpected<ImmutableArray<Member>>(),
        });

    /// <inheritdoc/>
    public Task<PeerResult<long>> RenewLeaseAsync(string url, long leaseId, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, RenewalPath, HttpMethod.Post, Message(new LeaseKeepAliveRequest { ID = leaseId }.ToByteArray()), timeout, cancellation, answer =>
        {
            if (answer.Status != HttpStatusCode.OK)
            {
                return LeaseFailure<long>(answer);
            }

            LeaseKeepAliveResponse response = LeaseKeepAliveResponse.Parser.ParseFrom(answer.Body);
            return response.ID == leaseId ? PeerResult<long>.Of(response.TTL) : PeerResult<long>.NoAnswer("lease: renew id mismatch");
        });

    /// <inheritdoc/>
    public Task<PeerResult<EncodedLease>> GetLeaseAsync(
        string url, LeaseTimeToLiveRequest request, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, "/leases/internal", HttpMethod.Post, Message(LeaseInternal.Write(request)), timeout, cancellation, answer =>
        {
            if (answer.Status != HttpStatusCode.OK)
            {
                return LeaseFailure<EncodedLease>(answer);
            }

            return LeaseInternal.ReadResponse(answer.Body) is { } response && response.Id == request.ID
                ? PeerResult<EncodedLease>.Of(response)
                : PeerResult<EncodedLease>.NoAnswer("lease: renew id mismatch");
        });

    Task<PeerResult<FingerprintAnswer>> IPeerCalls.GetFingerprintAsync(
        string url, FingerprintQuestion question, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, FingerprintText.PathOf(question), HttpMethod.Get, null, timeout, cancellation, static answer =>
            answer.Status == HttpStatusCode.OK
                ? PeerResult<FingerprintAnswer>.Of(FingerprintText.ReadAnswer(answer.Text, answer.AccessDigest))
                : answer.Unexpected<FingerprintAnswer>());

    private static PeerResult<T> LeaseFailure<T>(PeerCallResponse answer) => answer.Status switch
    {
        HttpStatusCode.NotFound => PeerResult<T>.Failed(EtcdError.LeaseNotFound),
        HttpStatusCode.RequestTimeout => PeerResult<T>.Failed(EtcdError.TimeoutWaitAppliedIndex),
        _ => answer.Unexpected<T>(),
    };

    private static ByteArrayContent Message(byte[] bytes) => new(bytes) { Headers = { ContentType = Protobuf } };

    private static async Task<byte[]> ReadBodyAsync(HttpContent content, CancellationToken cancellation)
    {
        if (content.Headers.ContentLength is not (<= MaxAnswerBytes and long length))
        {
            // This reads a chunked body and enforces the limit, but briefly holds the body twice.
            await content.LoadIntoBufferAsync(MaxAnswerBytes, cancellation);
            return await content.ReadAsByteArrayAsync(cancellation);
        }

        byte[] body = GC.AllocateUninitializedArray<byte>((int)length);
        await (await content.ReadAsStreamAsync(cancellation)).ReadExactlyAsync(body, cancellation);
        return body;
    }

    private async Task<PeerResult<T>> AskAsync<T>(
        string url, string path, HttpMethod method, HttpContent? content, TimeSpan timeout, CancellationToken cancellation, Func<PeerCallResponse, PeerResult<T>> read, ulong? clusterId = null,
        string? token = null, (string Name, string Value)[]? headers = null)
    {
        using var limit = new CancellationTokenSource(timeout, http.Options.Clock);
        using CancellationTokenRegistration cancelled = cancellation.UnsafeRegister(static limit => ((CancellationTokenSource)limit!).Cancel(), limit);
        try
        {
            using HttpRequestMessage request = PeerHttpClient.Request(method, url, path);
            request.Content = content;
            Array.ForEach(headers ?? [], header => request.Headers.Add(header.Name, header.Value));
            if (clusterId is { } id)
            {
                request.Headers.TryAddWithoutValidation(PeerHeaders.ClusterId, MemberIds.ToText(id));
            }

            // A token is not validated while authentication is off, so it may contain anything.
            if (token is not null && !token.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            {
                request.Headers.TryAddWithoutValidation("Authorization", token);
            }

            using HttpResponseMessage response = await http.SendAsync(request, limit.Token);
            byte[] body = await ReadBodyAsync(response.Content, limit.Token);
            if (body.Length > MaxInlineBytes)
            {
                // This may be the thread that polls all sockets, including those that carry the leader's heartbeats.
                await Task.Yield();
            }

            string cluster = PeerResponse.Header(response, PeerHeaders.ClusterId);
            string backup = PeerResponse.Header(response, PeerHeaders.BackupPosition);
            string access = PeerResponse.Header(response, PeerHeaders.AccessDigest);
            return read(new PeerCallResponse(response.StatusCode, cluster, body)
            {
                BackupPosition = long.TryParse(backup, CultureInfo.InvariantCulture, out long at) ? at : null,
                AccessDigest = long.TryParse(access, CultureInfo.InvariantCulture, out long digest) ? digest : 0,
                HasCommitted = PeerResponse.Header(response, PeerHeaders.Committed).Length > 0,
                HasData = bool.TryParse(PeerResponse.Header(response, PeerHeaders.HasData), out bool has) ? has : null,
                Origin = MemberIds.TryParse(PeerResponse.Header(response, PeerHeaders.Origin), out ulong origin)
                    ? origin
                    : null,
                Started = MemberIds.TryParseAll(PeerResponse.Header(response, PeerHeaders.Started), out var ids)
                    ? ids
                    : [],
                Takeover = TakeoverReport.Parse(PeerResponse.Header(response, PeerHeaders.Takeover)),
                Standing = PeerResponse.Header(response, PeerHeaders.Standing) switch
                {
                    "" => PeerStanding.Settled,
                    nameof(PeerStanding.Empty) => PeerStanding.Empty,
                    _ => PeerStanding.Replaying,
                },
            });
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return PeerResult<T>.NoAnswer("context deadline exceeded");
        }
        // A connection that is reset as soon as it stands fails as a bare socket error.
        catch (Exception e) when (e is HttpRequestException or IOException or SocketException or UriFormatException or JsonException or FormatException or InvalidOperationException or InvalidDataException or InvalidProtocolBufferException)
        {
            return PeerResult<T>.NoAnswer(FailureText.Of(e));
        }
        finally
        {
            // Many callers use the disk next. Forwarded renewals do not, and are too frequent for a change of threads.
            if (path != RenewalPath)
            {
                await DiskWait.LeaveServingThread();
            }
        }
    }
}
