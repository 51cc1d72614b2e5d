using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Space.AutoCompaction;

/// <summary>Keeps early compactions from removing changes that <c>etcdctl backup</c> has yet to receive.</summary>
/// <remarks>A member's own backup needs no hold, because it records each write when it is applied.</remarks>
internal sealed class BackupHold(
    Func<long?> localPosition, ClusterMembership membership, IPeerTransport peers, IPeerCalls calls, TimeProvider clock,
    ILog log)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestStall = TimeSpan.FromMinutes(1);

    private (long Position, long Since)? _stall;
    private long? _abandoned;

    /// <summary>Returns how far the cluster may compact toward a revision. Calls must not overlap.</summary>
    /// <param name="revision">The revision to compact to.</param>
    /// <param name="isFull">Whether the cluster rejects writes. A stalled backup may cause that for a minute.</param>
    /// <param name="cancellation">Cancels the calls to the other members.</param>
    public async Task<long> LimitAsync(long revision, bool isFull, CancellationToken cancellation)
    {
        long?[] others = await Task.WhenAll(membership.View.Members
            .Where(member => member.Id != membership.LocalId && peers.ActiveSince(member.Id) is not null)
            .Select(member => AskAsync(member, cancellation)));
        long?[] positions = [.. others, localPosition()];
        _abandoned = positions.Contains(_abandoned) ? _abandoned : null;
        long limit = Math.Min(revision, positions.Where(position => !(position <= _abandoned)).Min() ?? revision);
        if (limit == revision || !isFull)
        {
            _stall = null;
        }
        else if (_stall is not { } stall || stall.Position != limit)
        {
            _stall = (limit, clock.GetTimestamp());
            log.Warn($"early compaction is waiting for {Describe(limit)}");
        }
        else if (clock.GetElapsedTime(stall.Since) >= LongestStall)
        {
            _abandoned = limit;
            log.Warn($"early compaction no longer waits for {Describe(limit)}", [("waited", LongestStall)]);
            return revision;
        }

        return limit;
    }

    private static string Describe(long position) =>
        position > 0 ? "etcdctl backup to receive the history" : "a member to report whether a backup needs history";

    // A connected member that does not respond may serve a backup at any position.
    private async Task<long?> AskAsync(Member member, CancellationToken cancellation)
    {
        foreach (string url in member.PeerUrls)
        {
            if (await calls.GetMembersAsync(url, CallTimeout, cancellation) is { Succeeded: true } response)
            {
                return response.Value!.BackupPosition;
            }
        }

        return 0;
    }
}
