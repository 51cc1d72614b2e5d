using Netcd.Core.Membership;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Duties.Versions;

/// <summary>
/// The two forms in which members write about themselves into the log. Members of 3.4 stop for good at the v3 form, those of 3.7 at the older v2 form.
/// Thread-safe.
/// </summary>
/// <param name="membership">The cluster.</param>
/// <param name="releases">Which releases the others run.</param>
/// <param name="applied">How far the log is applied.</param>
/// <param name="known">Index up to which the log was committed before this start: the cluster is not known before that is applied.</param>
/// <param name="clock">Time.</param>
internal sealed class AnnouncementForm(ClusterMembership membership, PeerReleases releases, AppliedIndex applied, ulong known, TimeProvider clock)
{
    private static readonly EtcdVersion FirstThatReadsV3 = EtcdVersion.Cluster(3, 5);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Whether the v3 form is right: every member reads it. While the cluster is young and one of its members was never heard of, this takes up to
    /// three seconds; it is decided by this member's own release then.
    /// </summary>
    public async ValueTask<bool> IsV3Async(CancellationToken cancellation)
    {
        var replayed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        applied.WhenReached(known, replayed.SetResult);
        await replayed.Task.WaitOrCancelAsync(cancellation);
        for (long started = clock.GetTimestamp(); ;)
        {
            // A cluster whose first leader did not hear of all members stands at the oldest version there is.
            if (membership.View.ClusterVersion is { } version && version > EtcdVersion.MinCluster)
            {
                return version >= FirstThatReadsV3;
            }

            await releases.WhenAskedAsync();
            if (releases.AllSince(FirstThatReadsV3, out bool isAnyOlder) || isAnyOlder)
            {
                return !isAnyOlder;
            }

            bool isPastV35 = membership.Release.HasStorageVersion || releases.AnySince(EtcdRelease.V36.Line);
            if (isPastV35 || clock.GetElapsedTime(started) >= Patience)
            {
                return isPastV35;
            }

            await Task.Delay(Pause, clock, cancellation);
            releases.ForgetSilent();
        }
    }
}
