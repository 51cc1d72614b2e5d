using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Recovery;

/// <summary>Takes a restored cluster past the revisions of earlier restores, before any member serves.</summary>
/// <remarks>
/// The members are restored at different times, so the restore itself cannot use the <see cref="RevisionClock"/>. The
/// leader proposes its reading instead. The others wait for that entry, or until any member has published its
/// attributes, which shows that the leader has decided against it or runs another program.
/// </remarks>
internal sealed class RestoreCompletion(
    MemberEnvironment environment, RaftLoop raft, Proposer proposer, PeerReleases peers, MvccStore store)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly RestoreRecord _restore = RestoreRecord.Read(environment.Files.Backend) ?? default;

    private MembershipView View => environment.Files.Membership.View;

    private bool IsPending => _restore.MustPass > 0 && store.CurrentRevision == _restore.Revision
        && !View.Members.Any(FirstStartRule.HasPublished);

    /// <summary>Completes when this member may publish its attributes.</summary>
    public async Task WaitAsync(CancellationToken cancellation)
    {
        while (IsPending)
        {
            // The read barrier applies what an earlier leader has done.
            if (raft.View.IsLeader && await raft.Reads.WaitAsync() == EtcdError.None && IsPending)
            {
                if (View.Members.FirstOrDefault(member => peers.AppliesRaises(member.Id) == false) is { } other)
                {
                    environment.Log.Warn(
                        "a member runs etcd or an earlier release, so the revision is raised only by the restore "
                        + "itself. If this data was restored before, restore it again with a --bump-revision that "
                        + "exceeds all revisions that clients have seen",
                        [("remote-peer-id", MemberIds.ToText(other.Id)), ("revision", _restore.Revision)]);
                    return;
                }

                long reading = RevisionRaise.ReadClock(environment.Clock, environment.Log);
                long revision = RevisionClock.After(_restore.MustPass, reading);
                await proposer.ProposeAsync(InternalRequestKind.LeaseCheckpoint, RaiseEntry.Encode(revision));
            }

            await (IsPending ? environment.Clock.DelayAsync(Pause, cancellation) : Task.CompletedTask);
        }
    }
}
