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

    private ulong _deniedIndex;
    private ulong _committedIndex;
    private ulong _copiedIndex;
    private volatile Exception? _restart;
    private long? _copyFailedAt;

    /// <summary>Decides whether the member runs with its database.</summary>
    public required RepairPolicy Policy { get; init; }

    /// <summary>Decides whether the member may be repaired again.</summary>
    public required DivergenceRepairLimit Limit { get; init; }

    /// <summary>Is called after a copy was made.</summary>
    public required Action OnCopied { get; init; }

    /// <summary>The reason why the member must be restarted or stopped, or null if there is none yet.</summary>
    public Exception? Restart => _restart;

    private Difference? Cause => state.Status == MemberStatus.Divergent ? outcome.Verdict.Cause : null;

    /// <summary>
    /// Makes the member's writes durable, and begins the repair if it is due. This precedes the storing of the verdict,
    /// so that a start which finds that verdict does not apply further entries to the database. Never throws.
    /// </summary>
    public async Task SecureAsync(Difference cause)
    {
        try
        {
            // A stored verdict is not enough, because the majority that gave it may be gone.
            bool repairs = _restart is null && cause.IsOutvoted && outcome.Compared.Count > 0
                && await MayRepairAsync(cause);
            if (repairs || cause.Index != _committedIndex)
            {
                await backend.ForceCommitAsync();
                _committedIndex = cause.Index;
            }

            if (repairs)
            {
                _restart = await world.RunAsync("begin repair", BeginRepair);
            }
        }
        catch (Exception e)
        {
            _restart ??= e;
        }
    }

    /// <summary>Copies the database of a member that is not repaired.</summary>
    /// <returns>The reason why the member must now be restarted or stopped.</returns>
    /// <exception cref="IOException">The disk failed.</exception>
    public async Task<Exception> RunAsync(CancellationToken cancellation)
    {
        // A crash may have come between the verdict and the copy, and the leader's entries are about to arrive.
        if (_restart is null && Cause is { } stored && Limit.HasDenied(stored.Index))
        {
            await CopyAsync(stored.Index, cancellation);
        }

        while (true)
        {
            Task next = outcome.NextDifference;
            if (_restart is null)
            {
                await next.WaitOrCancelAsync(cancellation);
            }

            if (_restart is { } restart)
            {
                return restart;
            }

            bool isPaused = _copyFailedAt is { } at && world.Clock.GetElapsedTime(at) < CopyRetryInterval;
            if (Cause is { } cause && cause.Index != _copiedIndex && !isPaused)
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

        if (await world.RunAsync("check earlier repairs", () => Limit.Allows(cause.Index)))
        {
            return true;
        }

        _deniedIndex = cause.Index;
        log.Error(
            "this member's keys differ again within a day of its repair, so it serves no keys; check its memory and "
            + "its disk, and run `etcdctl doctor` for the next steps",
            [("to-repair-it-again", $"delete {Limit.Path}, and restart the member")]);
        return false;
    }

    private Exception BeginRepair()
    {
        // In this order, a crash in between allows one repair too many instead of preventing this one.
        MemberRestartException restart = Policy.GiveUpDivergent();
        Limit.OnRepair();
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
