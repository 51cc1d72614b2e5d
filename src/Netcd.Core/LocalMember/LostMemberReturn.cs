using Netcd.Core.Bootstrap;
using Netcd.Core.Consensus;
using Netcd.Core.Peers;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.LocalMember;

/// <summary>
/// With <c>--auto-join</c>, restarts a member that a takeover has removed, so that it joins again. A member that an
/// operator has removed stops instead. Thread-safe.
/// </summary>
internal sealed class LostMemberReturn(MemberEnvironment environment, SelfRemoval removal, Action<Exception> stop)
{
    private int _isAsking;

    /// <summary>Canceled when the member stops.</summary>
    public required CancellationToken Stopping { get; init; }

    /// <summary>Takes the report of another member that this one was removed.</summary>
    public void OnReported(ulong by)
    {
        if (!environment.Options.AutoJoin)
        {
            removal.OnReported(by);
        }
        else if (Interlocked.Exchange(ref _isAsking, 1) == 0)
        {
            _ = AskAsync(by);
        }
    }

    private async Task AskAsync(ulong by)
    {
        (MemberOptions options, _, BootstrappedMember files, _, IPeerCalls calls, _, ILog log) = environment;
        try
        {
            var others = files.Membership.View.Members.RemoveAll(member => member.Id == files.MemberId);
            PeerMembers?[] lists = await new PeerSurvey(calls, NullLog.Instance)
                .MembersAsync(others, options.ElectionTimeout, Stopping);
            if (lists.Any(list => list?.Takeover?.Lost.Contains(files.MemberId) == true))
            {
                new RemovedData(environment.World.Disk, options, log).Mark(files.Wal.Metadata, others);
                stop(new RepairRestartException("the other members have taken over, so this one joins them anew"));
                return;
            }

            removal.OnReported(by);
            Volatile.Write(ref _isAsking, 0);
        }
        catch (Exception e)
        {
            if (!Stopping.IsCancellationRequested)
            {
                stop(e);
            }
        }
    }
}
