using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Client.Connection;

/// <summary>Finds out whether a member serves, without risking a write. Thread-safe.</summary>
internal sealed class QuorumProbe(Member member, TimeProvider clock)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ShortPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongPause = TimeSpan.FromMilliseconds(500);
    private static readonly byte[] LinearizableList = new MemberListRequest { Linearizable = true }.ToByteArray();

    private readonly Lock _gate = new();
    private volatile Task<RpcException?>? _latest;
    private long? _failedAt;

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
                ? paused >= (isBackingOff ? LongPause : ShortPause)
                : paused >= LongPause && !isBackingOff;

            // Unreadable TLS files throw here, to the caller.
            return isDue ? _latest = RunAsync(member.Channel, token) : null;
        }
    }

    private async Task<RpcException?> RunAsync(RpcChannel channel, string? token)
    {
        // Every user may list the members, and a health check needs no user, so neither is logged as a denied request.
        (string path, byte[] request) = token is null
            ? ("/grpc.health.v1.Health/Check", [])
            : ("/etcdserverpb.Cluster/MemberList", LinearizableList);
        var options =
            new RpcCallOptions { Metadata = CallMetadata.For(token ?? "", needsLeader: true), Timeout = Limit };
        try
        {
            await member.CallAsync((_, given) => channel.UnaryAsync(path, request, given), options, needsQuorum: true)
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
                _failedAt = clock.GetTimestamp();
            }

            return failure;
        }

        return null;
    }
}
