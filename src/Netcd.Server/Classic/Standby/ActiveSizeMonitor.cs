using Netcd.Core.Api;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Protocol.Errors;
using Netcd.Server.Standby;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Classic.Standby;

/// <summary>
/// Keeps the cluster at its active size while this member leads. It removes a random member if there are too many, and
/// any member that was silent for too long. If the cluster has no size configuration, it stores the one from the flags,
/// and without either it does nothing. Neither does it while v3 authentication is enabled, because the configuration is
/// a v2 key that needs no v3 user, and a removed member could not join again.
/// </summary>
internal sealed class ActiveSizeMonitor(
    ClusterApi cluster, V2Api v2, AuthApi auth, SizeConfig? wanted, TimeProvider clock, ILog log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ulong, DateTimeOffset> _lastSeen = [];

    // A change that waits for the cluster must not delay a stop.
    public void Start(MemberTasks tasks) =>
        tasks.Every("active size monitor", Interval, clock, stopping => CheckAsync().WaitAsync(stopping));

    private async Task CheckAsync()
    {
        if (!cluster.Raft.IsLeader || auth.View.IsEnabled)
        {
            // Only a leader hears from all members, so a new leader restarts their delays.
            _lastSeen.Clear();
            return;
        }

        V2Store store = v2.Store;
        if (store.View.ValueOf(SizeConfig.Key) is null)
        {
            if (wanted is not null)
            {
                await v2.ProposeAsync(new V2Request { Method = V2Request.Put, Path = SizeConfig.Key, Value = wanted.ToJson(), PrevExist = false }, origin: default);
            }

            return;
        }

        SizeConfig config = SizeAdminEndpoint.ConfigOf(store);
        Member[] others = [.. cluster.Membership.Voters().Select(id => cluster.Membership.Find(id)).OfType<Member>().Where(m => m.Id != cluster.MemberId)];
        if (others.Length + 1 > config.ActiveSize)
        {
            await RemoveAsync(others[Random.Shared.Next(others.Length)], "the cluster has more members than its active size");
            return;
        }

        DateTimeOffset now = clock.GetUtcNow();
        foreach (Member other in others)
        {
            if (cluster.IsConnected(other.Id) || !_lastSeen.TryGetValue(other.Id, out DateTimeOffset seen))
            {
                _lastSeen[other.Id] = now;
            }
            else if ((now - seen).TotalSeconds > config.RemoveDelay)
            {
                await RemoveAsync(other, "the member was inactive for longer than the remove delay");
                _lastSeen.Remove(other.Id);
            }
        }
    }

    private async Task RemoveAsync(Member other, string reason)
    {
        (EtcdError error, _) = await cluster.ProposeRemovalAsync(other.Id);
        log.Warn(error == EtcdError.None ? "removed a member" : "failed to remove a member", [("name", other.Name), ("peer-urls", other.PeerUrls), ("reason", reason), ("error", error == EtcdError.None ? "" : error.Message())]);
    }
}
