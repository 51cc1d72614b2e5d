using Netcd.Core.Bootstrap;
using Netcd.Core.Consensus;
using Netcd.Core.Membership;
using Netcd.Core.Mvcc;
using Netcd.Core.World;
using Netcd.Primitives.GoText;
using Netcd.Storage;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Integrity;

/// <summary>Decides what a running member does when its database turns out to be damaged. Thread-safe.</summary>
/// <remarks>
/// The member gives up its database only when a member with an intact one leads, because that one can send a
/// replacement. Until then it serves what is intact, so a cluster whose members are all damaged stays available.
/// </remarks>
internal sealed class DamageResponse(
    MemberOptions options, MvccStore store, ClusterMembership membership, RaftLoop raft, IWorld world, ILog log)
{
    private const int MaxNamedKeys = 100;
    private const int MaxKeyBytes = 256;

    private readonly RepairRecord _record = new(world.Disk, options, log);

    private bool CanBeRepaired => options.RepairsDatabase && membership.HasOtherVoters;

    /// <summary>Waits for damage and deals with it.</summary>
    /// <returns>The reason why the member must now be restarted.</returns>
    public async Task<Exception> RunAsync(CancellationToken cancellation)
    {
        await store.Backend.Damage.First.WaitOrCancelAsync(cancellation);
        string cause = await store.Backend.Damage.First;
        log.Error("the database is damaged, and the damaged data is not used; check the disk", [("error", cause)]);
        if (!CanBeRepaired)
        {
            await ReportKeysAsync();
        }

        while (!CanBeRepaired || !raft.HasIntactLeader)
        {
            raft.HandOverToBetterDatabase();
            await world.Clock.DelayAsync(options.HeartbeatInterval, cancellation);
        }

        return _record.Begin(cause);
    }

    /// <summary>Turns the failure of a loop that needed damaged data into a repair, or adds advice to it.</summary>
    public Exception Explain(Exception reason)
    {
        if ((reason as InvalidDatabaseException ?? reason.InnerException as InvalidDatabaseException) is not { } damage)
        {
            return reason;
        }

        try
        {
            return CanBeRepaired ? _record.Begin(damage.Message) : RecoveryAdvice.ForDamage(damage, options);
        }
        catch (IOException e)
        {
            return new IOException($"{damage.Message}, and the repair cannot begin: {e.Message}", reason);
        }
    }

    private async Task ReportKeysAsync()
    {
        // Without a saved index, a restart could not tell which keys the damaged pages held.
        store.RequestCheckpoint();
        List<byte[]> keys = await world.RunAsync("find damaged keys", () => store.FindDamagedKeys(MaxNamedKeys + 1));
        IEnumerable<string> names = keys.Take(MaxNamedKeys)
            .Select(static key => GoQuote.Quote(key.AsSpan(0, Math.Min(key.Length, MaxKeyBytes))));
        log.Error(
            "no other member can repair the database, so requests that need damaged data fail; restore a backup",
            [
                ("affected-keys", keys.Count == 0
                    ? "no current value; only the history or other records"
                    : string.Join(", ", names) + (keys.Count > MaxNamedKeys ? " and more" : "")),
                ("restore-command", RecoveryAdvice.RestoreCommand(options)),
            ]);
    }
}
