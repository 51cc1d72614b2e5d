using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Space.AutoCompaction;

/// <summary>Creates the compactors that a member's options ask for.</summary>
internal static class CompactorFactory
{
    /// <summary>Running compactors; none when automatic compaction is off.</summary>
    public static AutoCompactor[] Start(
        MemberOptions options, Markers markers, MvccStore store, Proposer proposer, MemberTasks tasks, IWorld world,
        ILog log)
    {
        TimeProvider clock = world.ExpiryClock;
        AutoCompactor? byRetention = options switch
        {
            { AutoCompactByRevision: true, AutoCompactionRevisions: > 0 } => new RevisionCompactor(options.AutoCompactionRevisions, clock, CurrentRevision, CompactAsync, log) { Tasks = tasks },
            { AutoCompactByRevision: false } when options.AutoCompactionPeriod > TimeSpan.Zero => new PeriodicCompactor(options.AutoCompactionPeriod, clock, CurrentRevision, CompactAsync, log) { Tasks = tasks },
            _ => null,
        };
        AutoCompactor? resumed = byRetention is PeriodicCompactor
            ? new ResumedCompactor(
                options.AutoCompactionPeriod, markers, clock,
                () => (store.CompactedRevision, store.CurrentRevision), CompactAsync, log)
            {
                Tasks = tasks,
            }
            : null;
        AutoCompactor[] compactors = [.. new[] { byRetention, resumed }.OfType<AutoCompactor>()];
        foreach (AutoCompactor compactor in compactors)
        {
            tasks.Own(compactor);
            compactor.Start();
        }

        return compactors;

        long CurrentRevision() => store.CurrentRevision;

        async ValueTask<EtcdError> CompactAsync(long revision, CancellationToken cancellation) =>
            (await proposer.ProposeAsync(InternalRequestKind.Compaction, new CompactionRequest { Revision = revision }))
            .Error;
    }
}
