using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Client.Connection;

/// <summary>Finds out whether a member serves, without risking a write. Thread-safe.</summary>
internal sealed class QuorumProbe(Member member, TimeProvider clock)
{
    // This many short pauses cover an election. A longer outage is not worth ten probes a second from each client.
    private const int QuickProbes = 15;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ShortPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongPause = TimeSpan.FromMilliseconds(500);
    private static readonly byte[] LinearizableList = new MemberListRequest { Linearizable = true }.ToByteArray();

    private readonly Lock _gate = new();
    private volatile Task<RpcException?>? _latest;
    private long? _failedAt;
    private int _failures;

    /// <summary>Whether a probe is waiting for its response.</summary>
    public bool IsPending => _latest is { IsCompleted: false };

    /// <summary>Starts a probe or joins the pending one. Returns null if the last one has just failed.</summary>
    /// <param name="token">The caller's token, or null if it has yet to log in.</param>
    /// <param name="isUrgent">Whether a call waits for the result.</param>
    /// <returns>A task with the reason why the member does not serve, or with null if it does.</returns>
    public Task<RpcException?>? TryStart(string? token, bool isUrgent)
    {
        lock (_gate)
        {
            if (IsPending)
            {
                return _latest;
            }

            TimeSpan paused = _failedAt is { } at ? clock.GetElapsedTime(at) : TimeSpan.MaxValue;
            bool isBackingOff = member.RetryAt > clock.GetTimestamp();
            bool isDue = isUrgent
                ? paused >= (isBackingOff || _failures >= QuickProbes ? LongPause : ShortPause)
                : paused >= LongPause && !isBackingOff;

            // Unreadable TLS files throw here, to the caller.
            return isDue ? _latest = RunAsync(member.Channel, token) : null;
        }
    }

    /// <summary>Makes calls that every user may make, so that none is logged as a denied request.</summary>
    private static async ValueTask<byte[]> AskAsync(RpcChannel channel, string? token, RpcCallOptions options)
    {
        try
        {
            byte[] response = await (token is null
                ? channel.UnaryAsync("/grpc.health.v1.Health/Check", default, options)
                : channel.UnaryAsync("/etcdserverpb.Cluster/MemberList", LinearizableList, options))
                .ConfigureAwait(false);
            if (token is null || MemberListResponse.Parser.ParseFrom(response).Members is not [{ ID: 0 }, ..])
            {
                return response;
            }
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.Unimplemented)
        {
            // A gRPC proxy has no health service.
        }

        // A gRPC proxy lists itself, without an ID, even if it reaches no member. It has to forward a lease lookup.
        return await channel.UnaryAsync("/etcdserverpb.Lease/LeaseTimeToLive", default, options).ConfigureAwait(false);
    }

    private async Task<RpcException?> RunAsync(RpcChannel channel, string? token)
    {
        var options =
            new RpcCallOptions { Metadata = CallMetadata.For(token ?? "", needsLeader: true), Timeout = Limit };
        try
        {
            await member.CallAsync((_, given) => AskAsync(channel, token, given), options, needsQuorum: true)
                .ConfigureAwait(false);
        }
        catch (RpcException e) when (!CallReport.BlamesMember(e))
        {
            // The caller's own request reports such a refusal, for example of its token.
            member.Succeeded();
            member.Evidence.Confirm(channel.Generation);
        }
        catch (Exception e)
        {
            RpcException failure = e as RpcException ?? new(new RpcStatus(RpcStatusCode.Unavailable, e.Message), e);
            if (failure.IsUnsent || failure.IsRefused)
            {
                member.Failed(failure.IsLasting);
            }

            lock (_gate)
            {
                (_failedAt, _failures) = (clock.GetTimestamp(), _failures + 1);
            }

            return failure;
        }

        lock (_gate)
        {
            _failures = 0;
        }

        return null;
    }
}
