using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives.GoText;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// Runs in a member that has its database. After damage is found, the member serves what is intact until
/// <see cref="RepairPolicy"/> sees no obstacle to a repair.
/// </summary>
internal sealed class DamageResponse(
    MemberOptions options, MvccStore store, Func<bool> hasOtherVoters, RaftLoop raft, MemberState state, IWorld world,
    ILog log)
{
    private const int MaxNamedKeys = 100;
    private const int MaxKeyBytes = 256;
    private const int MaxDoublings = 5;

    /// <summary>The policy and its helpers.</summary>
    public required RepairContext Context { get; init; }

    private bool CanBeRepaired => options.RepairsDatabase && hasOtherVoters() && !state.Rules.KeepsOwnData;

    /// <summary>Waits for damage and deals with it.</summary>
    /// <returns>The reason why the member must now be restarted.</returns>
    public async Task<Exception> RunAsync(CancellationToken cancellation)
    {
        await store.Backend.Damage.First.WaitOrCancelAsync(cancellation);
        string cause = await store.Backend.Damage.First;
        log.Error("the database is damaged, and the damaged data is not used; check the disk", [("error", cause)]);

        // Without a saved index, a restart could not tell which keys the damaged pages held.
        store.RequestCheckpoint();
        long began = world.Clock.GetTimestamp();
        bool hasNamedKeys = false;
        int failures = 0;
        while (true)
        {
            await world.Clock.DelayAsync(options.HeartbeatInterval, cancellation);
            RepairObstacle? obstacle = FindObstacle(CanBeRepaired && raft.HasIntactLeader);
            if (store.IsSavingCheckpoint)
            {
                continue;
            }

            if (obstacle is null)
            {
                obstacle = await VerifyLeaderAsync(cancellation);
                cancellation.ThrowIfCancellationRequested();
                if (obstacle is null)
                {
                    return Context.Policy.GiveUp(cause);
                }

                // Each attempt makes the leader read its whole database.
                TimeSpan pause = options.ElectionTimeout * (1 << Math.Min(failures++, MaxDoublings));
                await world.Clock.DelayAsync(pause, cancellation);
            }

            // An election or a transfer of leadership is not worth a report.
            bool isStuck = world.Clock.GetElapsedTime(began) > 3 * options.ElectionTimeout;
            if (isStuck && CanBeRepaired)
            {
                Context.Status.Report(obstacle, "serving what is intact until the database can be repaired", cause);
            }

            if (!hasNamedKeys && (!CanBeRepaired || (isStuck && obstacle.MissingBytes == 0)))
            {
                hasNamedKeys = true;
                await ReportKeysAsync();
            }
        }
    }

    private RepairObstacle? FindObstacle(bool hasSource) => Context.Policy.FindObstacle(hasSource, store.Backend.Size);

    /// <summary>A leader may have damage that it has not noticed yet, or wrong keys under valid checksums.</summary>
    private async Task<RepairObstacle?> VerifyLeaderAsync(CancellationToken cancellation)
    {
        ulong leader = raft.View.Leader;
        SourceVerdict verdict = await Context.Sources.RunAsync(leader, store.Backend.Size, cancellation);
        return verdict == SourceVerdict.Contradicted
            ? new RepairObstacle(
                "the other members to have the same keys: compare them with `etcdctl endpoint hashkv --cluster`, and "
                + "replace the one that is wrong")
            : FindObstacle(verdict == SourceVerdict.Trusted && raft.View.Leader == leader && raft.HasIntactLeader);
    }

    private async Task ReportKeysAsync()
    {
        List<byte[]> keys = await world.RunAsync("find damaged keys", () => store.FindDamagedKeys(MaxNamedKeys + 1));
        IEnumerable<string> names = keys.Take(MaxNamedKeys)
            .Select(static key => GoQuote.Quote(key.AsSpan(0, Math.Min(key.Length, MaxKeyBytes))));
        log.Error(
            "no other member can repair the database, so requests that need damaged data fail; restore a backup"
            + (CanBeRepaired ? " unless an intact member returns" : ""),
            [
                ("affected-keys", keys.Count == 0
                    ? "no current value; only the history or other records"
                    : string.Join(", ", names) + (keys.Count > MaxNamedKeys ? " and more" : "")),
                ("restore-command", RecoveryAdvice.RestoreCommand(options)),
            ]);
    }
}
