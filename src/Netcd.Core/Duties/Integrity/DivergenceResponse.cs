using Netcd.Core.Bootstrap;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// Preserves the database of a member that refuses its keys, and has it repaired if a majority contradicts it.
/// </summary>
/// <remarks>
/// That database may have the only copy of some writes, and the others' writes and compactions would destroy them. A
/// repair therefore begins immediately, even if it must then wait for room or for a source, because a member without
/// its database applies nothing. A member that is not repaired keeps running, and so needs a copy.
/// </remarks>
internal sealed class DivergenceResponse(
    MemberOptions options, BackendStore backend, AgreementOutcome outcome, MemberState state, IWorld world, ILog log)
{
    private static readonly TimeSpan CopyRetryInterval = TimeSpan.FromMinutes(1);

    private readonly DivergenceRepairLimit _limit = new(world.Disk, options.DataDirectory, world.Clock);
    private ulong _deniedIndex;
    private ulong _copiedIndex;
    private long? _copyFailedAt;

    /// <summary>Decides whether the member runs with its database.</summary>
    public required RepairPolicy Policy { get; init; }

    /// <summary>Is called after a copy was made.</summary>
    public required Action OnCopied { get; init; }

    /// <summary>Waits for evidence against this member, and acts on it.</summary>
    /// <returns>The reason why the member must now be restarted.</returns>
    /// <exception cref="IOException">The disk failed.</exception>
    public async Task<Exception> RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            await outcome.NextDifference.WaitOrCancelAsync(cancellation);
            if (state.Status != MemberStatus.Divergent || outcome.Verdict.Cause is not { } cause)
            {
                continue;
            }

            // A stored verdict is not enough, because the majority that gave it may be gone.
            if (cause.IsOutvoted && outcome.Compared.Count > 0 && await MayRepairAsync(cause))
            {
                await backend.ForceCommitAsync();
                return await world.RunAsync("begin repair", BeginRepair);
            }

            bool isPaused = _copyFailedAt is { } at && world.Clock.GetElapsedTime(at) < CopyRetryInterval;
            if (cause.Index != _copiedIndex && !isPaused)
            {
                await CopyAsync(cause.Index, cancellation);
            }
        }
    }

    private async Task<bool> MayRepairAsync(Difference cause)
    {
        if (!options.RepairsDatabase || cause.Index == _deniedIndex)
        {
            return false;
        }

        if (await world.RunAsync("check earlier repairs", () => _limit.Allows(cause.Index)))
        {
            return true;
        }

        _deniedIndex = cause.Index;
        log.Error(
            "this member differs again within a day of its repair, so it stays out; check its memory and its disk, and "
            + "run `etcdctl doctor` for the next steps",
            [("to-repair-it-again", $"delete {_limit.Path}, and restart the member")]);
        return false;
    }

    private Exception BeginRepair()
    {
        // In this order, a crash in between allows one repair too many instead of preventing this one.
        MemberRestartException restart = Policy.GiveUpDivergent();
        _limit.OnRepair();
        return restart;
    }

    private async Task CopyAsync(ulong index, CancellationToken cancellation)
    {
        var copies = new DivergentCopies(world.Disk, options.DataDirectory);
        try
        {
            using BackendImage image = await backend.OpenImageAsync();
            if (await world.RunAsync("copy database", () => copies.Save(image, index, cancellation)) is { } path)
            {
                log.Warn("kept a copy of the database, because it may have writes that others lack", [("path", path)]);
                OnCopied();
            }

            _copiedIndex = index;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _copyFailedAt = world.Clock.GetTimestamp();
            log.Error(
                "failed to keep a copy of the database; save one now with `etcdctl snapshot save --consistency=s`, "
                + "because later writes and compactions can destroy the writes that only this member has",
                [("error", e.Message)]);
        }
    }
}
