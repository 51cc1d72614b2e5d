using Netcd.Core.Runtime.World;
using Netcd.Primitives;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>
/// Divides a long read or copy into slices, and pauses between them as <see cref="MaintenancePace"/> says. Not
/// thread-safe.
/// </summary>
/// <param name="pace">The member's pace, or null to never pause.</param>
/// <param name="world">Provides the clock and the memory limit.</param>
internal sealed class PacedTransfer(MaintenancePace? pace, IWorld world)
{
    private const int SliceBytes = 1 << 20;
    private const long MaxHeldLogBytes = 256 << 20;

    private readonly long _loggedBefore = pace?.LoggedBytes ?? 0;
    private long _sliceStart = world.Clock.GetTimestamp();
    private long _bytes;

    /// <summary>
    /// Whether the member keeps its Raft log in memory until the transfer ends. The transfer then stops yielding well
    /// before that log would be dropped, because its receiver would need another snapshot.
    /// </summary>
    public bool HoldsLog { get; set; }

    /// <summary>Counts bytes that were processed, and pauses if they complete a slice on a busy member.</summary>
    public async ValueTask AdvanceAsync(long bytes, CancellationToken cancellation)
    {
        if (PauseAfter(bytes) is { } pause)
        {
            await world.Clock.DelayAsync(pause, cancellation);
            _sliceStart = world.Clock.GetTimestamp();
        }
    }

    /// <summary>Like <see cref="AdvanceAsync"/>, but for work in <see cref="IWorld.RunInBackground"/>.</summary>
    public void Advance(long bytes)
    {
        if (PauseAfter(bytes) is { } pause)
        {
            world.PauseBackground(pause);
            _sliceStart = world.Clock.GetTimestamp();
        }
    }

    /// <returns>Null inside a slice.</returns>
    private TimeSpan? PauseAfter(long bytes)
    {
        _bytes += bytes;
        if (pace is null || _bytes < SliceBytes)
        {
            return null;
        }

        _bytes = 0;
        long limit = Math.Min(world.BytesOf(MemoryPlan.CatchUpEntries) / 8, MaxHeldLogBytes);
        bool isUrgent = HoldsLog && pace.LoggedBytes - _loggedBefore > limit;
        return isUrgent ? TimeSpan.Zero : pace.PauseAfter(world.Clock.GetElapsedTime(_sliceStart));
    }
}
